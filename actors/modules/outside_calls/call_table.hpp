#pragma once

#include "actors/modules/common/changed_keys.hpp"
#include "actors/modules/outside_calls/doubt_table.hpp"
#include "caucus/state_machine.hpp"

namespace caucus::key_spaces {

inline constexpr messaging::key_space call{'c'};
inline constexpr messaging::key_space call_by_time{'v'};

} // namespace caucus::key_spaces

namespace caucus::messaging {

struct running_attempt {
  int64_t deadline_ns = 0;
  call_progress progress{};
};

template <class F>
auto inspect(F& f, running_attempt& x) {
  return f(x.deadline_ns, x.progress);
}

/// A group's unfinished calls to one destination.
struct destination_queue {
  uint64_t size = 0;    ///< Including those that are running.
  uint64_t failing = 0; ///< Those of them with an unsuccessful attempt.
  /// No call is due earlier. Scans begin here, so that they skip the erased records of the past.
  int64_t next_due_ns = never_ns;
  std::map<uint64_t, running_attempt> running{}; ///< By the call's id.
  std::string last_failure{};
};

template <class F>
auto inspect(F& f, destination_queue& x) {
  return f(x.size, x.failing, x.next_due_ns, x.running, x.last_failure);
}

/// The group's lost history may have sent the calls and dead letters up to these ids.
struct restoration {
  uint64_t number = 0;
  uint64_t last_call = 0;
  uint64_t last_dead_letter = 0;
};

template <class F>
auto inspect(F& f, restoration& x) {
  return f(x.number, x.last_call, x.last_dead_letter);
}

/// A group's outside calls. The leader claims a call in the log before it sends it, so the group
/// knows of every attempt that may have reached the service. Replicated and deterministic.
class call_table {
public:
  static constexpr size_t destinations_max = 64;
  /// With so many calls waiting for one destination, commands from outside can't add more.
  static constexpr uint64_t full_queue_size = 1'000'000;

  struct finished_call {
    envelope content;
    bool is_in_doubt = false;
  };

  call_table(records::record_store& table, std::string_view group);

  [[nodiscard]] bool has_room_for(const std::string& destination) const {
    return queues_.size() < destinations_max || queues_.contains(destination);
  }
  [[nodiscard]] bool has_full_queue() const {
    return std::ranges::any_of(queues_,
                               [](const auto& x) { return x.second.size >= full_queue_size; });
  }
  [[nodiscard]] bool is_full_for(const handlers::addressed_message& x) const {
    return is_outside_call(x) && queues_.contains(x.name)
           && queues_.at(x.name).size >= full_queue_size;
  }
  /// If the number is new, all present calls and dead letters are in doubt from now on.
  void note_restoration(uint64_t number, uint64_t last_dead_letter);
  void add(const apply_context& now, envelope call, bool is_in_doubt);
  /// Comes before the step's reports, its restoration and its claims.
  void begin_step(const call_step& step) { doubts_.begin_step(step); }
  /// The reports of the step must have been taken.
  claimed_calls claim(const apply_context& now, const call_step& step);
  /// Returns nothing if the call goes on, or if the report is a repeated or outdated one.
  std::optional<finished_call> take_report(const apply_context& now, const attempt_report& report);

  [[nodiscard]] const auto& queues() const noexcept { return queues_; }
  [[nodiscard]] bool was_used() const noexcept { return last_id_ != 0 || restored_.number != 0; }
  [[nodiscard]] const restoration& restored() const noexcept { return restored_; }
  /// Whether the queues have changed since the last call. It isn't replicated.
  bool take_change() noexcept { return std::exchange(has_changed_, false); }

  /// What a draft has changed since the last call.
  [[nodiscard]] std::string take_changes();
  void copy(std::string_view changes);

  /// Empty unless the table was used.
  [[nodiscard]] std::string save() const;
  [[nodiscard]] bool load(std::string_view saved);

private:
  void schedule(const std::string& destination, uint64_t id, const call_progress& progress,
                int64_t due_ns);
  void retry(const std::string& destination, uint64_t id, int64_t due_ns,
             const std::string& reason);
  void retry_unreported(int64_t until_ns, const std::string& destination);
  void change_scheme(const std::string& destination, const key_scheme& scheme);
  void claim_due(const call_claim& wanted, claimed_calls& into);
  void add_doubt(const std::string& destination, uint64_t id, const call_progress& progress,
                 std::map<uint64_t, call_doubt>& into);

  records::record_store& table_;
  doubt_table doubts_{table_};
  uint64_t group_hash_;
  std::map<std::string, destination_queue> queues_;
  uint64_t last_id_ = 0;
  restoration restored_;
  bool has_changed_ = false;
  changed_keys<std::string> changed_queues_{table_};
  changed_keys<std::pair<std::string, uint64_t>> changed_attempts_{table_};
};

} // namespace caucus::messaging
