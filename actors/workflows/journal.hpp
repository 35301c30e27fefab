#pragma once

// What logs and snapshots have of workflows (docs/internals/typed-values.md). Enumerations are
// append only.

#include "actors/messaging/call_formats.hpp"
#include "caucus/effects.hpp"
#include "caucus/workflow.hpp"

namespace caucus::workflows {

inline constexpr uint32_t steps_max = 50'000;
inline constexpr size_t open_steps_max = 1000;
/// Of the arguments, a signal, a step, its outcome, or the result.
inline constexpr size_t payload_bytes_max = size_t{128} << 10;
inline constexpr uint64_t journal_bytes_max = uint64_t{64} << 20;

enum class event_type : uint8_t {
  // Inputs of the function.
  started, ///< The payload has the arguments.
  signal,  ///< The label is its signature, and the payload its value.
  cancel_requested,
  succeeded, ///< The step's result in the bytes of the log.
  answered,  ///< The step's result as JSON.
  failed,    ///< See `encode_failure`.
  timed_out, ///< A sleep is over, or a signal hasn't come.
  // Decisions of the leader.
  began,     ///< A `step_record`.
  withdrawn, ///< Nothing needs this wait any longer.
  completed, ///< The function's result.
  aborted,   ///< The function's failure. Compensations follow.
  cancelled, ///< Likewise.
  compensation_failed,
  compensated, ///< The last compensation has ended.
  // Only for operators. The label is the text.
  note,
};

/// The `step` of a `started` event if a restore can give the workflow's id again. Its keys then
/// have to cover the requests' bytes.
inline constexpr uint32_t repeatable_id_mark = 1;

struct event {
  event_type type = event_type::note;
  uint32_t step = 0; ///< Steps count from 1.
  std::string label{};
  std::string payload{};
  int64_t time_ns = 0; ///< By the log's time.

  [[nodiscard]] call::time_point time() const {
    return handlers::due_time({}, std::chrono::nanoseconds{time_ns});
  }
  [[nodiscard]] bool is_input() const noexcept { return type < event_type::began; }
  [[nodiscard]] size_t bytes() const noexcept { return 24 + label.size() + payload.size(); }

  static void define(fields<event>& all) {
    all.name("caucus::workflow_event").field<&event::type>("type").field<&event::step>("step");
    all.field<&event::label>("label").field<&event::payload>("payload");
    all.field<&event::time_ns>("time_ns");
  }
};

template <class F>
auto inspect(F& f, event& x) {
  return f(x.type, x.step, x.label, x.payload);
}

enum class step_type : uint8_t { ask, child, request, sleep, signal };

/// Whether the step has an effect elsewhere, so that its outcome matters to a compensation.
constexpr bool is_call(step_type type) { return type < step_type::sleep; }

/// All that a replica needs to begin a step, and that a replay needs to recognize it.
struct step_record {
  step_type type = step_type::sleep;
  int64_t due_ns = messaging::never_ns;
  bool is_delay = false; ///< `due_ns` counts from the step's event, and not from 1970.
  handlers::addressed_message message{};
  uint64_t fingerprint = 0;
  type_versions versions{}; ///< Of the arguments, when their fingerprint was taken.
  bool has_undo = false;

  [[nodiscard]] call::time_point due_time(call::time_point began) const {
    return handlers::due_time(is_delay ? began : call::time_point{},
                              std::chrono::nanoseconds{due_ns});
  }
};

template <class F>
auto inspect(F& f, step_record& x) {
  return f(x.type, x.due_ns, x.is_delay, x.message, x.fingerprint, x.versions, x.has_undo);
}

// A workflow that ends with one of these codes may have left effects.
inline constexpr char compensation_failed_code[] = "compensation_failed";
inline constexpr char erased_code[] = "workflow_erased";

inline std::string describe_step(uint32_t number, const std::string& label) {
  return "step " + std::to_string(number) + " (" + label + ")";
}

/// Cuts a text for people to a bounded length.
inline std::string shortened(std::string_view text) {
  return std::string{text.substr(0, messaging::failure_text_bytes_max)};
}

inline std::string encode_failure(const refusal& reason, const call_failure& request = {}) {
  constexpr size_t code_bytes_max = 200;
  return classes::encode_element(std::pair{
    refusal{reason.code.substr(0, code_bytes_max), shortened(reason.message), reason.http_status()},
    request});
}

inline step_failure decode_failure(std::string_view payload) {
  step_failure failure;
  std::tie(static_cast<refusal&>(failure), failure.request) =
    classes::decode_element<std::pair<refusal, call_failure>>(payload);
  return failure;
}

inline std::string describe_oversize(const std::string& what, size_t bytes,
                                     size_t bytes_max = payload_bytes_max) {
  return what + " has " + std::to_string(bytes) + " bytes, and a workflow takes at most "
         + std::to_string(bytes_max);
}

enum class pause_cause : uint8_t {
  none,
  code,  ///< The leader's program can't go on. Each new leader and version tries again.
  fault, ///< Only an operator can end it.
};

struct pause_state {
  pause_cause cause = pause_cause::none;
  std::string reason{};
  uint64_t unreadable_event = 0; ///< The position of a call's result that is the reason, or 0.
  uint64_t leader_stamp =
    0; ///< A hash of the term and the version in which the leader has found it.

  [[nodiscard]] bool is_on() const noexcept { return cause != pause_cause::none; }

  static void define(fields<pause_state>& all) {
    all.name("caucus::workflow_pause").field<&pause_state::cause>("cause");
    all.field<&pause_state::reason>("reason").field<&pause_state::unreadable_event>(
      "unreadable_event");
    all.field<&pause_state::leader_stamp>("leader_stamp");
  }
};

template <class F>
auto inspect(F& f, pause_state& x) {
  return f(x.cause, x.reason, x.unreadable_event, x.leader_stamp);
}

/// What the leader's code has made of a journal.
struct decision {
  uint64_t id = 0; ///< Of the workflow.
  uint64_t events_read = 0;
  std::vector<event> events{};
  bool has_more = false; ///< Another decision has to follow.
  pause_state pause{};
  int64_t retention_ns = 0;
};

template <class F>
auto inspect(F& f, decision& x) {
  return f(x.id, x.events_read, x.events, x.has_more, x.pause, x.retention_ns);
}

/// The body of `commands::decide`: names of workflows, each with an encoded `decision`.
using decision_list = std::vector<std::pair<std::string, std::string>>;

} // namespace caucus::workflows
