#pragma once

#include "caucus/error.hpp"
#include "caucus/messages.hpp"

#include <chrono>
#include <deque>
#include <functional>
#include <map>
#include <string>
#include <vector>

namespace caucus {

/// A client's operations in the order of their sequences, from the first whose fate isn't known:
/// decides what to send, again and again under the same session and sequence, and what may be told.
/// Knows no actors and no time of its own.
///
/// The rules it keeps (raft/sessions.hpp):
/// - An operation is `rejected` only if no attempt of it can be in any log. Once one attempt was
///   lost, a later attempt's `session_gap` proves nothing: the first may still arrive.
/// - A session is FIFO, so an operation of unknown fate is sent on and on, though its caller was
///   told `unknown` long ago: else nothing behind it would ever execute.
/// - A `session_gap` for a command that had its answer before ends the session, as
///   `session_expired` does: the nodes went back to an older state, as from a backup.
/// - What is refused with `invalid_proposal` is never taken: it isn't sent again.
/// - An operation that certainly never executes gives its sequence away: to those behind it if
///   none of them is under way, else to a filler, which nobody waits for.
/// - A call that a shard defers was not executed. It is repeated under a new sequence until its
///   deadline, and the later calls for its actor stay behind it.
class session_queue {
public:
  using clock = std::chrono::steady_clock;

  /// What became of an operation.
  struct answer {
    enum class kind : uint8_t {
      ok,
      rejected, ///< Certainly not executed, now or ever.
      unknown,
    };

    enum kind kind = kind::unknown;
    shared_bytes value;     ///< ok: the machine's reply.
    errc code = errc::none; ///< Why not.
    std::string reason;     ///< More than the code says, for people; may be empty.
    uint64_t term = 0;      ///< ok
    uint64_t index = 0;     ///< ok
  };

  /// One operation and who waits for it.
  struct operation {
    shared_bytes payload;
    clock::time_point deadline;
    std::function<void(answer)> done;
  };

  /// One message to a node. `via` is the node it goes to.
  struct attempt {
    uint64_t id = 0;
    uint64_t epoch = 0; ///< Which of this client's sessions it belongs to.
    command body;
  };

  /// `filler`: a command without effect. `retry_after`: how long to wait after a refusal.
  /// `asks_one_node`: all attempts go to the same, so that its `not_member` is the last word.
  session_queue(shared_bytes filler, clock::duration retry_after, bool asks_one_node = false)
    : filler_{std::move(filler)}, retry_after_{retry_after}, asks_one_node_{asks_one_node} {}

  [[nodiscard]] bool is_empty() const noexcept { return slots_.empty() && waiting_.empty(); }
  /// 0: none is open.
  [[nodiscard]] uint64_t session() const noexcept { return session_; }
  [[nodiscard]] bool needs_session() const noexcept { return session_ == 0 && !slots_.empty(); }

  /// Whether a shard has deferred a call, which may then stay unanswered for long.
  [[nodiscard]] bool has_waiting_calls() const noexcept { return !waiting_.empty(); }
  /// Whether a call for the same actor as `request` is unanswered, and has no later deadline.
  [[nodiscard]] bool has_call_before(const shared_bytes& request, clock::time_point deadline) const;

  void add(operation what);
  void opened(uint64_t session);

  /// Everything that may be sent now, in order; it is in flight from here on.
  std::vector<attempt> take_sendable(clock::time_point now, size_t via);
  /// A node's answer to an attempt, however late.
  void on_outcome(const attempt& which, const outcome& told, clock::time_point now);
  /// No answer came in time.
  void on_silence(const attempt& which);
  /// The node is gone, and with it all answers that were to come from it.
  void on_node_lost(size_t via);
  /// Answers those whose deadline has passed. `obstacle`: why nothing could be sent lately; with
  /// `stopping` it is told to those of unknown fate, too.
  void expire(clock::time_point now, const error& obstacle);
  /// Nothing can be sent any more, for this reason: only what is in flight is still waited for.
  void abandon(const error& why);

private:
  /// Sent and unanswered at a time; the nodes' own bound is 256.
  static constexpr size_t window = 240;

  struct slot {
    operation what;
    clock::time_point send_at{};  ///< Not before.
    uint64_t attempt = 0;         ///< In flight; 0: none.
    size_t via = 0;               ///< Where that went.
    bool may_be_executed = false; ///< An attempt's fate is unknown.
    bool is_settled = false;      ///< Its fate is known; only the front's leave the queue.
    bool is_dropped = false;      ///< It never got a sequence that anybody knows, and leaves now.
    bool is_deferred = false;     ///< It moves to `waiting_` with the other calls for its actor.
    error obstacle;               ///< Why the last attempt failed.
  };
  /// The calls for an actor that has deferred one. Only the first is repeated.
  struct waiting_calls {
    std::deque<operation> calls;
    error reason;
    clock::time_point look_at{};
    clock::duration pause{};
    bool is_probing = false; ///< The first has got a slot again.
  };

  [[nodiscard]] static bool may_run(const slot& x) noexcept {
    return x.attempt != 0 || x.may_be_executed || x.is_settled || x.is_deferred;
  }
  slot* find(const attempt& which);
  void lose(slot& x);
  void settle(slot& x, answer result);
  void refuse(slot& x, const outcome& told, clock::time_point now, bool is_session_lost);
  void forget_settled_front();
  void leave_session();
  void give_up(size_t position, bool runs_behind, const error& obstacle);

  // session_queue_deferrals.cpp
  void defer(slot& x, const outcome& told);
  void take_out_of_slots(std::string_view actor, waiting_calls& into);
  /// Repeats the first call, or all once that has passed. Returns whether any is still waiting.
  bool advance(std::string_view actor, waiting_calls& waiting, clock::time_point now);
  void advance_waiting(clock::time_point now);
  void expire_waiting(clock::time_point now);

  shared_bytes filler_;
  clock::duration retry_after_;
  bool asks_one_node_;
  std::deque<slot> slots_;                                    ///< Sequences first_, first_ + 1, …
  std::map<std::string, waiting_calls, std::less<>> waiting_; ///< By actor.
  uint64_t first_ = 1;
  uint64_t sent_below_ = 0; ///< Each sequence below it is under way or settled.
  uint64_t session_ = 0;
  uint64_t epoch_ = 1;
  uint64_t last_attempt_ = 0;
  bool is_expired_ = false; ///< The session is no more; it is left once nothing is in flight.
};

} // namespace caucus
