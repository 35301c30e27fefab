#include "testing/determinism_check.hpp"

#include "testing/shifted_clocks.hpp"

namespace caucus::testing {

namespace {

class node_probe final : public handler_probe {
public:
  node_probe(determinism_check& check, std::chrono::seconds shift) : check_{check}, shift_{shift} {}

  void enter() noexcept override { clock_shift = shift_; }
  void leave() noexcept override { clock_shift = {}; }
  void record(const execution& x) override { check_.compare(x); }

private:
  determinism_check& check_;
  std::chrono::seconds shift_;
};

} // namespace

std::shared_ptr<handler_probe> determinism_check::make_probe() {
  using namespace std::chrono_literals;
  // It changes each part of a date. Backwards, so that a handler's wait until some time still ends.
  constexpr auto step = -(std::chrono::days{397} + 7h + 11min + 13s);
  constexpr int64_t steps_max = 31;
  return std::make_shared<node_probe>(*this, step * (probes_++ % steps_max));
}

void determinism_check::compare(const handler_probe::execution& x) {
  constexpr size_t remembered_max = 200'000;
  if (newer_.size() >= remembered_max)
    older_ = std::exchange(newer_, {});
  groups_.emplace(x.group);
  const auto known = older_.find(x.input);
  const auto& first =
    known != older_.end()
      ? known->second
      : newer_.try_emplace(x.input, outputs{x.state, x.effects, x.result, x.is_replay})
          .first->second;
  const std::string part = first.state != x.state                                       ? "states"
                           : first.effects != x.effects                                 ? "effects"
                           : first.result != x.result && first.is_replay == x.is_replay ? "results"
                                                                                        : "";
  if (part.empty() || std::exchange(has_found_, true))
    return;
  finding_ = "the handler of " + std::string{x.message} + " isn't deterministic: one command for '"
             + std::string{x.actor.empty() ? x.group : x.actor}
             + (x.actor.empty() ? "" : "' in '" + std::string{x.group}) + "' has had different "
             + part
             + " when it was executed twice; use context.time() and context.random() in place of "
               "clocks and rand(), and no global that changes";
}

} // namespace caucus::testing
