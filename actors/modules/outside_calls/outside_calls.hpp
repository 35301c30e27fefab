#pragma once

#include "actors/modules/keys/kept_numbers.hpp"
#include "actors/modules/mail/mail.hpp"
#include "actors/modules/outside_calls/call_table.hpp"

namespace caucus::heads {

inline constexpr modules::head_id outside_calls{11};

} // namespace caucus::heads

namespace caucus::modules {

/// Durable HTTP requests, from a handler's `request` to its continuation (ADR 0066). The leader's
/// `call_runner` claims and sends them.
class outside_calls final : public machine_module, private outside_route {
public:
  outside_calls(machine_context& context, mail& messages, dead_letters& letters);

  void declare(command_table& own) override;
  void declare_copies(copy_table& own) override;
  [[nodiscard]] bool has_full_queue() const override { return table.has_full_queue(); }
  void publish(actor_gauge& gauge) override;
  void count_unexported(std::map<std::string, uint64_t>& counts) const override {
    for (const auto& [destination, queue] : table.queues())
      counts["outside_calls"] += queue.size;
  }
  void on_restore() override { letters_.doubt_calls_up_to(table.restored().last_dead_letter); }

  messaging::call_table table;

private:
  void add(messaging::envelope call, bool is_in_doubt) override;
  [[nodiscard]] bool is_full_for(const handlers::addressed_message& x) const override {
    return table.is_full_for(x);
  }
  /// All that the key of a call with a cause depends on, but for its number.
  [[nodiscard]] std::string hash_for_key(const messaging::envelope& call) const;
  /// Derives the key from the call's cause, unless it has one (ADR 0081).
  void give_key(messaging::envelope& call);
  /// Has the continuations of the finished calls received, and claims further calls.
  messaging::claimed_calls step(const messaging::call_step& x, handling how);
  /// Returns the message for the call's continuation. A failure without one becomes a dead letter.
  std::optional<messaging::envelope> conclude(messaging::envelope call,
                                              const messaging::attempt_report& report);
  /// Converts the JSON of a successful call to the last argument of its continuation.
  [[nodiscard]] result<std::string> read_answer(const std::string& continuation,
                                                std::string_view json) const;
  [[nodiscard]] std::vector<messaging::attempt_report>
  read_answers(messaging::raw_reports reports) const;

  machine_context& context_;
  mail& mail_;
  dead_letters& letters_;
  kept_numbers key_counts_{context_}; ///< How many calls have got a key, by `hash_for_key`.
};

} // namespace caucus::modules
