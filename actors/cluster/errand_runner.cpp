#include "actors/cluster/errand_runner.hpp"

#include "caucus/detail/spelling/caf_spelling.hpp"

namespace caucus::cluster {

caf::behavior errand_runner::make_behavior() {
  return {[](const errand& x) { x.run(); }, [this](const commands_executed&) { on_commands(); }};
}

void errand_runner::on_exit() {
  if (on_end)
    std::exchange(on_end, nullptr)();
}

void errand_runner::post(std::function<void()> run) {
  enqueue(spelling::element(nullptr, caf::make_message_id(), errand{std::move(run)}), nullptr);
}

void errand_runner::after(std::chrono::milliseconds pause, std::function<void()> run) {
  delayed_send(this, pause, errand{std::move(run)});
}

int64_t errand_runner::now_ns() {
  return std::chrono::nanoseconds{clock().now().time_since_epoch()}.count();
}

error errand_runner::from_caf(const caf::error& why) {
  const bool has_code = is_not_executed(why) || is_unknown(why);
  return {has_code ? static_cast<errc>(why.code()) : errc::leadership_lost, words_of(why)};
}

} // namespace caucus::cluster
