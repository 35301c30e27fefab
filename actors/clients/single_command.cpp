#include "actors/clients/single_command.hpp"

#include "actors/clients/client_codec.hpp"

#include <future>
#include <mutex>

namespace caucus {

namespace {

class single_command_listener final : public transport::client_listener {
public:
  bool on_body(std::span<const std::byte> body, const std::shared_ptr<const void>&) override {
    const auto decoded = decode_client_answer(body);
    if (!decoded)
      return false;
    if (const auto* refused = std::get_if<client_refusal>(&decoded->content))
      finish(error{refused->code, refused->reason});
    if (const auto* batch = std::get_if<batch_outcomes>(&decoded->content))
      for (const auto& ended : batch->outcomes)
        finish(ended.kind == outcome_kind::committed ? result{ended.reply}
                                                     : error{ended.reason, ended.detail});
    return true;
  }
  void on_end(const error& failure) override { finish(error{errc::unreachable, failure.what}); }

  void begin(const transport::client_link_ptr& link, transport::frame request) {
    const std::lock_guard guard{mutex_};
    link_ = link;
    if (is_finished_)
      disconnect();
    else
      link->send(std::move(request));
  }
  /// Sets the result and closes the connection. Only the first call sets the result.
  void finish(result<shared_bytes> reply) {
    const std::lock_guard guard{mutex_};
    if (!std::exchange(is_finished_, true))
      answer.set_value(std::move(reply));
    disconnect();
  }

  std::promise<result<shared_bytes>> answer;

private:
  void disconnect() {
    if (const auto link = std::exchange(link_, nullptr))
      link->close({errc::cancelled, "the program has no more use for it"});
  }

  /// Recursive, because a link may call `on_end` from within `send` or `close`.
  std::recursive_mutex mutex_;
  transport::client_link_ptr link_;
  bool is_finished_ = false;
};

} // namespace

result<shared_bytes> send_single_command(const transport::destination& to, std::string_view group,
                                         const shared_bytes& payload) {
  const auto dialler = transport::client_dialler::shared();
  const auto listener = std::make_shared<single_command_listener>();
  auto answer = listener->answer.get_future();
  dialler->connect(
    to, listener,
    [listener, name = std::string{group}, payload](const result<transport::client_link_ptr>& link) {
      if (link)
        listener->begin(*link, encode({1, name}, command_batch{{command{.payload = payload}}}));
      else
        listener->finish(link.reason());
    });
  answer.wait_for(to.timeout);
  listener->on_end(
    {errc::unreachable, "no answer within " + std::to_string(to.timeout.count()) + " ms"});
  return answer.get();
}

} // namespace caucus
