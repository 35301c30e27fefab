#include "actors/clients/lone_command.hpp"

#include "actors/clients/client_codec.hpp"

#include <future>
#include <mutex>

namespace caucus {

namespace {

class lone_listener final : public transport::client_listener {
public:
  bool on_body(std::span<const std::byte> body, const std::shared_ptr<const void>&) override {
    const auto told = decode_client_answer(body);
    if (!told)
      return false;
    if (const auto* refused = std::get_if<client_refusal>(&told->what))
      tell(error{refused->code, refused->reason});
    if (const auto* batch = std::get_if<batch_outcomes>(&told->what))
      for (const auto& x : batch->outcomes)
        tell(x.kind == outcome_kind::committed ? result{x.reply} : error{x.reason, x.detail});
    return true;
  }
  void on_end(const error& why) override { tell(error{errc::unreachable, why.what}); }

  void begin(const transport::client_link_ptr& link, transport::frame request) {
    const std::lock_guard guard{mutex_};
    link_ = link;
    if (has_told_)
      hang_up();
    else
      link->send(std::move(request));
  }
  /// Only the first call counts.
  void tell(result<shared_bytes> x) {
    const std::lock_guard guard{mutex_};
    if (!std::exchange(has_told_, true))
      answer.set_value(std::move(x));
    hang_up();
  }

  std::promise<result<shared_bytes>> answer;

private:
  void hang_up() {
    if (const auto link = std::exchange(link_, nullptr))
      link->close({errc::cancelled, "the program has no more use for it"});
  }

  std::recursive_mutex mutex_; ///< A link may tell of its end at once.
  transport::client_link_ptr link_;
  bool has_told_ = false;
};

} // namespace

result<shared_bytes> send_lone_command(const transport::destination& to, std::string_view group,
                                       const shared_bytes& payload) {
  const auto dialler = transport::client_dialler::shared();
  const auto listener = std::make_shared<lone_listener>();
  auto answer = listener->answer.get_future();
  dialler->connect(
    to, listener,
    [listener, name = std::string{group}, payload](const result<transport::client_link_ptr>& link) {
      if (link)
        listener->begin(*link, encode({1, name}, command_batch{{command{.payload = payload}}}));
      else
        listener->tell(link.reason());
    });
  answer.wait_for(to.timeout);
  listener->on_end(
    {errc::unreachable, "no answer within " + std::to_string(to.timeout.count()) + " ms"});
  return answer.get();
}

} // namespace caucus
