#pragma once

#include "actors/message_state/call_table.hpp"
#include "actors/message_state/outgoing_queues.hpp"
#include "actors/message_state/paused_actors.hpp"
#include "actors/message_state/timer_table.hpp"
#include "actors/shards/shard_names.hpp"

namespace caucus::messaging {

/// Why no receiver could ever get this message; empty if one could.
std::string objection_to(const handlers::addressed_message& x);

/// What a receiver has made of one message.
struct execution {
  std::string result{};               ///< The value that the handler returned, as bytes.
  std::optional<std::string> error{}; ///< The handler's, or why it didn't run.
  bool is_deferred = false;           ///< The receiver will send the answer itself.
};

/// A group's part of the messages between replicated actors: what it has sent, how far it has
/// executed each stream, its dead letters, timers and paused actors, and the holds of backups.
/// Replicated and deterministic.
class message_state {
public:
  /// Executes the message at this position of its entry, counted from 1.
  using executor = std::function<execution(const envelope&, uint64_t position)>;

  message_state(std::shared_ptr<scratch_space> space, std::string_view group)
    : table_{std::move(space), !parse_shard_name(group)},
      outgoing_{table_, group},
      calls_{table_, group} {}

  /// A shard keeps its actors here, too.
  [[nodiscard]] tables::record_table& table() noexcept { return table_; }
  [[nodiscard]] const tables::record_table& table() const noexcept { return table_; }
  [[nodiscard]] const outgoing_queues& outgoing() const noexcept { return outgoing_; }
  [[nodiscard]] timer_table& timers() noexcept { return timers_; }
  [[nodiscard]] const timer_table& timers() const noexcept { return timers_; }
  [[nodiscard]] paused_actors& paused() noexcept { return paused_; }
  [[nodiscard]] const paused_actors& paused() const noexcept { return paused_; }
  [[nodiscard]] call_table& calls() noexcept { return calls_; }
  void set_opens_lanes(bool opens) noexcept { outgoing_.set_opens_lanes(opens); }

  /// `is_in_doubt`: an outside call may have been executed before.
  void send(const apply_context& now, envelope x, bool is_in_doubt = false);
  /// Executes or parks the continuations of the calls that have finished, and claims further calls.
  claimed_calls step_calls(const apply_context& now, const call_step& step,
                           const executor& execute);
  /// Sends the answer, if the sender has asked for this one.
  void conclude(const apply_context& now, envelope x, const execution& outcome);
  /// Executes or parks those messages that are the next ones of their stream. Refused during a
  /// hold.
  result<receipt> deliver(const apply_context& now, const delivery& x, const executor& execute);
  /// Refused during a hold.
  result<void> settle(const apply_context& now, const settlement& receipts);
  void resolve(const apply_context& now, const resolution& x);
  [[nodiscard]] bool change_hold(const apply_context& now, const hold& x);
  [[nodiscard]] bool is_held(const apply_context& now) const;
  void add_dead_letter(const apply_context& now, envelope x, std::string reason, bool is_in_doubt);
  /// @returns the number of dead letters that it has concerned. `resend` retries the letters for
  /// ordinary actors, and returns false if it has no room.
  uint64_t change_dead_letters(const apply_context& now, const dead_letter_order& x,
                               const std::function<bool(const envelope&)>& resend);
  /// The id of the newest dead letter since the last call, or 0. It isn't replicated.
  uint64_t take_new_dead_letter() noexcept { return std::exchange(new_dead_letter_, 0); }
  [[nodiscard]] dead_letter read_dead_letter(std::string_view stored) const;
  [[nodiscard]] std::optional<dead_letter> find_dead_letter(uint64_t id) const;

  [[nodiscard]] outgoing_page read_outgoing(const apply_context& now,
                                            const outgoing_query& cursors) const;
  /// One page of those from this id on.
  [[nodiscard]] std::vector<dead_letter> read_dead_letters(uint64_t first) const;
  [[nodiscard]] uint64_t dead_letters() const noexcept { return dead_letters_; }

  /// True if it has never sent or received, and has no hold, record or paused actor: it needn't be
  /// stored then.
  [[nodiscard]] bool is_blank() const {
    return holds_.empty() && !has_received_ && last_dead_letter_ == 0 && !outgoing_.was_used()
           && table_.size() == 0 && paused_.all().empty() && !calls_.was_used();
  }
  /// Whether a relay has worked with this group.
  [[nodiscard]] bool is_delivering() const { return has_received_ || outgoing_.has_routes(); }

  [[nodiscard]] uint64_t digest() const;
  [[nodiscard]] std::unique_ptr<snapshot_view> take_view() const;
  /// Reads what such a view has written, and no more.
  result<void> restore(snapshot_source& from,
                       const tables::record_table::record_visitor& visit = {});

private:
  /// Refuses during a hold. Otherwise it forgets the expired holds, whose backups then fail.
  result<void> pass_holds(const apply_context& now);
  void execute_or_park(const apply_context& now, const envelope& x, uint64_t position,
                       const executor& execute);
  void add_call(const apply_context& now, envelope call, bool is_in_doubt);
  /// Returns the message for the call's continuation. A failure without one becomes a dead letter.
  std::optional<envelope> conclude_call(const apply_context& now, envelope call,
                                        const attempt_report& report);
  [[nodiscard]] std::string save() const;

  tables::record_table table_;
  outgoing_queues outgoing_;
  call_table calls_;
  timer_table timers_{table_};
  paused_actors paused_{table_};
  std::map<uint64_t, int64_t> holds_; ///< By id: until when, by the log's time.
  uint64_t last_dead_letter_ = 0;
  uint64_t dead_letters_ = 0;
  uint64_t new_dead_letter_ = 0;
  bool has_received_ = false;
};

/// Writes bytes behind their length, as a part of a snapshot.
result<void> write_section(snapshot_sink& into, std::string_view bytes);
result<std::string> read_section(snapshot_source& from);
/// Reads piece by piece, because the size may be a lie.
result<std::string> read_bytes(snapshot_source& from, uint64_t size);

} // namespace caucus::messaging
