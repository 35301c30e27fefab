#include "apps/kv/members/peer_client.hpp"

#include "actors/clients/client_codec.hpp"
#include "apps/kv/server/store_options.hpp"

#include <nlohmann/json.hpp>

#include <future>

namespace kv {

namespace {

/// Sends one request over a connection of its own, and keeps the first answer or failure.
class single_peer_request final : public caucus::transport::client_listener {
public:
  explicit single_peer_request(caucus::transport::frame request) : request_{std::move(request)} {}

  void on_connected(const caucus::result<caucus::transport::client_link_ptr>& link) {
    const std::lock_guard guard{mutex_};
    if (!link)
      return finish(link.reason());
    link_ = *link;
    if (is_finished_)
      disconnect();
    else
      (*link)->send(std::move(request_));
  }
  bool on_body(std::span<const std::byte> body, const std::shared_ptr<const void>&) override {
    finish(caucus::decode_client_answer(body));
    return true;
  }
  void on_end(const caucus::error& failure) override { finish(failure); }

  caucus::result<caucus::client_answer> await(std::chrono::milliseconds timeout) {
    auto answer = answer_.get_future();
    answer.wait_for(timeout);
    finish(caucus::error{caucus::errc::timeout, "it doesn't answer in time"});
    return answer.get();
  }

private:
  void finish(caucus::result<caucus::client_answer> outcome) {
    const std::lock_guard guard{mutex_};
    if (!std::exchange(is_finished_, true))
      answer_.set_value(std::move(outcome));
    disconnect();
  }
  void disconnect() {
    if (const auto link = std::exchange(link_, nullptr))
      link->close({caucus::errc::cancelled, "the request is over"});
  }

  /// Recursive, because a link may call `on_end` from within `send` or `close`.
  std::recursive_mutex mutex_;
  caucus::transport::frame request_;
  caucus::transport::client_link_ptr link_;
  std::promise<caucus::result<caucus::client_answer>> answer_;
  bool is_finished_ = false;
};

caucus::result<caucus::client_answer>
send_peer_request(const caucus::transport::destination& destination,
                  caucus::transport::frame request) {
  const auto dialler = caucus::transport::client_dialler::shared();
  const auto pending = std::make_shared<single_peer_request>(std::move(request));
  dialler->connect(destination, pending,
                   [pending](const caucus::result<caucus::transport::client_link_ptr>& link) {
                     pending->on_connected(link);
                   });
  return pending->await(destination.timeout);
}

} // namespace

caucus::result<peer_client> peer_client::open(const caucus::node_options& node) {
  caucus::transport::destination any{.where = {}, .timeout = timeout, .by = node.peer_transport};
  if (!node.tls_cert.empty()) {
    auto own = caucus::tls::credentials::open(
      {node.tls_cert, node.tls_key, node.tls_ca, node.tls_requires_role}, node.tls_optional,
      [](const auto&) {}); // The node reports what is wrong with its certificate.
    if (!own)
      return std::move(own).reason();
    any.own = *std::move(own);
  }
  return peer_client{std::move(any)};
}

template <class Answer>
caucus::result<Answer> peer_client::ask(const caucus::endpoint& address,
                                        caucus::transport::frame request) const {
  auto destination = any_;
  destination.where = address;
  auto answer = send_peer_request(destination, std::move(request));
  if (!answer)
    return std::move(answer).reason();
  if (auto* wanted = std::get_if<Answer>(&answer->content))
    return std::move(*wanted);
  const auto* refusal = std::get_if<caucus::client_refusal>(&answer->content);
  return refusal != nullptr ? caucus::error{refusal->code, refusal->reason}
                            : caucus::error{caucus::errc::stopping, "its store has stopped"};
}

caucus::result<caucus::group_members>
peer_client::members_at(const caucus::endpoint& address) const {
  return ask<caucus::group_members>(address,
                                    caucus::encode({1, group_name}, caucus::members_request{}));
}

caucus::result<std::string> peer_client::cluster_name_at(const caucus::endpoint& address) const {
  const auto page = ask<caucus::page_response>(
    address, caucus::encode({1, {}}, caucus::page_request{.target = "/v1/status"}));
  if (!page)
    return page.reason();
  const auto status = nlohmann::json::parse(page->body.view(), nullptr, false);
  if (!status.is_object() || !status.contains("cluster") || !status["cluster"].is_string())
    return caucus::error{caucus::errc::malformed, "its status doesn't name its cluster"};
  return status["cluster"].get<std::string>();
}

} // namespace kv
