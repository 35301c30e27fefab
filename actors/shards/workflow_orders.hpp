#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

namespace caucus::workflows {

// The signatures of the messages by which operators reach a workflow.
inline constexpr char order_message[] = "@order"; ///< Takes an `order`.
inline constexpr char report_message[] =
  "@report"; ///< Takes a position in the journal, and returns JSON.

inline constexpr std::array<std::string_view, 7> statuses{
  "running", "paused", "compensating", "completed", "failed", "cancelled", "compensation_failed"};

/// It is in logs, so it is append only.
enum class order_action : uint8_t { cancel, resume, dismiss, retry, fail, succeed };
inline constexpr std::array<std::string_view, 6> action_names{"cancel", "resume", "dismiss",
                                                              "retry",  "fail",   "succeed"};

struct order {
  order_action action = order_action::cancel;
  uint32_t step = 0;
  bool is_forced = false; ///< Also for a step that is under way.
  std::string result{};   ///< As JSON.

  [[nodiscard]] bool concerns_step() const noexcept { return action >= order_action::retry; }
};

template <class F>
auto inspect(F& f, order& x) {
  return f(x.action, x.step, x.is_forced, x.result);
}

} // namespace caucus::workflows
