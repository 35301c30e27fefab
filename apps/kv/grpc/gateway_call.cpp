#include "apps/kv/grpc/gateway_call.hpp"

#include "apps/kv/grpc/etcd_service.hpp"
#include "apps/kv/grpc/json_mapping.hpp"

#include <atomic>
#include <mutex>

namespace kv {

namespace {

/// The most leases that one keep-alive request may renew.
constexpr size_t renewals_max = 10'000;

/// Released versions have sent a member's `clientURLs` even while that list is empty.
std::string with_empty_client_urls(const std::string& member_list) {
  auto list = json::parse(member_list);
  if (const auto members = list.find("members"); members != list.end())
    for (auto& member : *members)
      member.emplace("clientURLs", json::array());
  return to_json_text(list);
}

class gateway_call final : public rpc::call {
public:
  gateway_call(caucus::http::exchange_ptr exchange, const etcd_service::method& called,
               std::vector<std::string> requests)
    : exchange_{std::move(exchange)}, called_{called}, requests_{std::move(requests)} {}

  [[nodiscard]] const std::string& method() const noexcept override { return called_.name; }
  [[nodiscard]] std::string metadata(const std::string& name) const override {
    return std::string{exchange_->header("Grpc-Metadata-" + name)};
  }
  [[nodiscard]] bool is_from_gateway() const noexcept override { return true; }

  /// A reader may ask for the next request at once. The loop serves it, so the stack doesn't grow.
  void read(reader on_message) override {
    std::unique_lock guard{mutex_};
    reader_ = std::move(on_message);
    if (std::exchange(is_reading_, true))
      return;
    while (const auto pass_on = std::exchange(reader_, nullptr)) {
      auto request =
        next_ < requests_.size() ? std::optional{std::move(requests_[next_++])} : std::nullopt;
      guard.unlock();
      pass_on(std::move(request));
      guard.lock();
    }
    is_reading_ = false;
  }
  size_t write(std::string message) override {
    has_begun_ = true;
    return exchange_->write(to_json(message, R"({"result":)") + "}\n");
  }
  [[nodiscard]] size_t unsent_bytes() const override { return exchange_->waiting_bytes(); }
  void cancel() override { exchange_->abort(); }
  void answer(std::string message) override {
    if (called_.type == etcd_service::call_type::unary)
      return exchange_->answer({.body = to_json(message, {})});
    write(std::move(message));
    exchange_->end();
  }
  void finish(int code, std::string_view text) override {
    const api_error error{code, text};
    if (code != 0 && !has_begun_)
      return exchange_->answer(error_response(error));
    if (code != 0)
      exchange_->write(error_stream_line(error));
    exchange_->end();
  }
  void on_progress(std::function<void()> callback) override {
    // The exchange owns the callback, and has to outlive this call until its answer is sent.
    exchange_->on_progress([exchange = exchange_, callback = std::move(callback)] { callback(); });
  }
  [[nodiscard]] bool is_over() const override { return exchange_->is_over(); }

private:
  [[nodiscard]] std::string to_json(const std::string& message, std::string_view prefix) const {
    constexpr size_t names_bytes = 256;
    std::string text;
    text.reserve(message.size() / 2 * 3 + names_bytes);
    text += prefix;
    append_as_json(text, message, *called_.response);
    if (called_.path == "cluster/member/list")
      return with_empty_client_urls(text);
    return text;
  }

  const caucus::http::exchange_ptr exchange_;
  const etcd_service::method& called_;
  std::atomic<bool> has_begun_{false};
  std::mutex mutex_; ///< Guards the members below.
  std::vector<std::string> requests_;
  size_t next_ = 0;
  reader reader_;
  bool is_reading_ = false;
};

/// A call with a stream of requests has one for each JSON object in the body.
std::vector<std::string> read_requests(const std::string& body, const etcd_service::method& called,
                                       std::string& error) {
  std::vector<std::string> requests;
  if (called.type != etcd_service::call_type::bidi_stream)
    requests.push_back(json_to_message(parse_first_json(body, error), *called.request, error));
  else
    for (const auto& object : parse_json_sequence(body, error))
      requests.push_back(json_to_message(object, *called.request, error));
  if (called.path == "lease/keepalive" && requests.size() > renewals_max)
    error = too_large.text;
  return requests;
}

} // namespace

std::optional<std::string_view> gateway_path(std::string_view path) {
  for (const std::string_view prefix : {"/v3/", "/v3beta/", "/v3alpha/"})
    if (path.starts_with(prefix))
      return path.substr(prefix.size());
  return std::nullopt;
}

rpc::call_ptr make_gateway_call(const caucus::http::exchange_ptr& exchange, std::string_view path) {
  const auto& request = exchange->asked();
  const auto* called = etcd_service::find_gateway_method(path);
  if (called == nullptr) {
    answer_not_found(exchange);
  } else if (request.method == "OPTIONS") {
    exchange->answer({.type = ""});
  } else if (request.method != "POST") {
    exchange->answer({.status = 405, .type = "", .headers = {{"Allow", "POST"}}});
  } else {
    std::string error;
    auto requests = read_requests(request.body, *called, error);
    if (error.empty())
      return std::make_shared<gateway_call>(exchange, *called, std::move(requests));
    exchange->answer(error_response({malformed_request.code, error}));
  }
  return nullptr;
}

void answer_not_found(const caucus::http::exchange_ptr& exchange) {
  exchange->answer({.status = 404, .type = "text/plain", .body = "Not Found\n"});
}

} // namespace kv
