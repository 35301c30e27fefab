#include "apps/bench/harness/paced_client.hpp"

namespace caucus::bench {

paced_client::paced_client(caf::actor_config& cfg, std::shared_ptr<load_run> run, uint64_t seed)
  : caf::event_based_actor{cfg}, run_{std::move(run)}, random_{seed} {}

caf::behavior paced_client::make_behavior() {
  due_ = std::chrono::steady_clock::now();
  if (run_->pace().count() > 0) // Not all at once.
    due_ += std::chrono::nanoseconds{random_.below(static_cast<uint64_t>(run_->pace().count()))};
  ask_next();
  return {[this](caf::tick_atom) {
    asked_ = std::chrono::steady_clock::now();
    ask();
  }};
}

void paced_client::ask_next() {
  const auto now = std::chrono::steady_clock::now();
  if (now < due_) {
    delayed_send(this, due_ - now, caf::tick_atom{});
    return;
  }
  asked_ = run_->pace().count() > 0 ? due_ : now;
  ask();
}

void paced_client::ask() {
  if (run_->is_stopping()) {
    run_->leave();
    quit();
    return;
  }
  send_command();
}

void paced_client::on_answer() {
  auto now = std::chrono::steady_clock::now();
  run_->count_reply(static_cast<uint64_t>(std::chrono::nanoseconds{now - asked_}.count()));
  due_ += run_->pace();
  ask_next();
}

void paced_client::on_failure(const std::string& what) {
  run_->count_error(what);
  // A refusal comes at once: asking again at once would only measure refusals.
  delayed_send(this, std::chrono::milliseconds(1), caf::tick_atom{});
}

} // namespace caucus::bench
