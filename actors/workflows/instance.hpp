#pragma once

#include "actors/workflows/journal.hpp"

namespace caucus::workflows {

/// In the order of `statuses`.
enum class status_code : uint8_t {
  running,
  paused,
  compensating,
  completed,
  failed,
  cancelled,
  compensation_failed
};

struct open_step {
  uint32_t number = 0;
  step_type type = step_type::sleep;
  uint64_t began_event = 0; ///< A position in the journal.
  uint64_t timer = 0;
  /// The position of the note that says why its outcome is unknown, or 0.
  uint64_t unknown_event = 0;
  bool was_unknown = false;                    ///< Then a later failure proves nothing.
  std::pair<std::string, std::string> child{}; ///< The kind and name of an awaited workflow.

  static void define(fields<open_step>& all);
};

/// The state of one workflow. It holds the program's values only as bytes, so all replicas write it
/// alike.
struct instance {
  // `summary` reads these three.
  status_code status = status_code::running;
  uint64_t queued_at = 0; ///< The index of the entry since which it waits for a decision, or 0.
  pause_state pause;

  status_code phase = status_code::running; ///< The status apart from pauses.
  uint64_t id = 0;                          ///< Tells it from earlier workflows with its name.
  uint32_t version = 0;
  std::string starter; ///< The subject.
  std::string user;    ///< An encoded `end_user`. Empty for a trusted starter.
  std::string parent;  ///< KIND/NAME of the actor that has started it.

  stored_list<event> journal;
  uint64_t journal_bytes = 0;
  uint32_t signals = 0;
  uint32_t revision = 0;       ///< Counts the events that operators have replaced.
  uint64_t replaced_event = 0; ///< The position of the last one, or 0.
  uint64_t inputs_end = 0;     ///< The position after the last input.
  uint64_t must_read = 0;      ///< A decision that has read fewer events is outdated.
  bool needs_decision = false;
  std::vector<open_step> open_steps;

  stored_list<std::string>
    waiters; ///< Encoded `addressed_message`s, with the continuations of asking actors.
  uint64_t outcome_event = 0; ///< The position of `completed`, `aborted` or `cancelled`, or 0.
  uint32_t failed_compensations = 0;
  bool is_cancel_requested = false;
  int64_t retention_ns = 0;

  [[nodiscard]] bool is_finished() const noexcept { return phase >= status_code::completed; }
  /// Null if all outcomes are known.
  [[nodiscard]] const open_step* find_unknown_step() const;
  [[nodiscard]] std::string status_name() const;
  [[nodiscard]] std::optional<std::string> known_starter() const;
  [[nodiscard]] std::string pause_reason() const;
  /// The bytes of the result, or the failure. Precondition: `is_finished`.
  [[nodiscard]] reply<std::string> result() const;

  static void define(kind<instance>& all);
};

/// What the shard has to know of each change.
struct summary {
  std::optional<status_code> status; ///< Nothing if there is no workflow.
  uint64_t queued_at = 0;
  pause_state pause;

  static summary of(const std::optional<std::string>& stored);
};

} // namespace caucus::workflows
