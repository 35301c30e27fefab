#pragma once

#include "actors/interfaces/caller.hpp"
#include "actors/replicated/handles/answered_commands.hpp"
#include "actors/replicated/handles/version_gate.hpp"
#include "actors/replicated/machine/batch_limit.hpp"
#include "actors/replicated/machine/handler_kinds.hpp"
#include "actors/workers/on_worker.hpp"
#include "actors/workers/wake_bundle.hpp"
#include "actors/workers/worker.hpp"
#include "caucus/detail/handler_table.hpp"
#include "caucus/local_messages.hpp"
#include "caucus/messages.hpp"
#include "caucus/reading.hpp"
#include "caucus/session_queue.hpp"

#include <caf/typed_event_based_actor.hpp>

#include <deque>
#include <optional>

namespace caucus {

/// Who asked a replicated actor for something, and what.
struct typed_request {
  const handler_row* row = nullptr;
  shared_bytes bytes;
  uint64_t sender = 0;         ///< Whose requests these are, for their order.
  std::shared_ptr<caller> who; ///< Shared because CAF wants messages to be copyable.
  reading_terms terms{};
};
/// INTERNAL: sends what has gathered.
struct client_flush {};
/// INTERNAL: sends again, and gives up, what is due.
struct client_tick {
  bool is_slow = false; ///< It only looks for requests whose time is over.
};
/// Nobody will ask any more: it ends once it has done what it was told to.
struct client_finish {};

using client_actor = one_way_actor<typed_request, client_flush, client_tick, client_finish>;

/// Speaks to a group for the senders of a replicated actor's handle: commands under sessions, so
/// that what is sent again is executed once and in its sender's order; many at a time. Waits while
/// there is no leader. One per replica or handle of a placed group, on a worker; or one per
/// `caucus::connect`, on the application's scheduler, in front of a `remote_group`.
class replicated_client final : public on_worker<client_actor::base> {
public:
  struct setup {
    group_actor group;
    std::chrono::milliseconds patience{}; ///< How long a request may take.
    /// The group is a `remote_group` and ends with this. Its nodes know which messages are
    /// commands; the rows don't.
    bool is_remote = false;
    /// As in `node_environment`: answers grow old while the machine is suspended.
    std::function<int64_t()> boot_clock_ns = {};
    version_gate gate{}; ///< Of a replica on this node.
    /// The `guest_queue` on which the client runs, if any. This keeps it alive.
    std::shared_ptr<spelling::run_queue> guest_home{};
  };

  replicated_client(caf::actor_config& cfg, spelling::run_queue* home, setup how);

  client_actor::behavior_type make_behavior() override;
  const char* name() const override { return "replicated_client"; }
  void on_exit() override;

private:
  using clock_time = session_queue::clock::time_point;

  /// What holds a command up that nobody has refused.
  static error not_reached() {
    return {errc::machine_busy, "this replica hasn't come to it: it still executes earlier "
                                "commands, or waits for their outcome"};
  }

  /// Commands of some senders, under one session.
  struct lane {
    session_queue queue;
    uint64_t asked = 0;         ///< Commands that it was given,
    answered_commands answered; ///< and those whose senders have their answer.
    uint64_t seen = 0;          ///< Index of the last that was executed.
    bool is_opening = false;
    clock_time open_at{};           ///< Not before.
    error obstacle = not_reached(); ///< Why it has no session, lately.
  };
  struct sent_command {
    lane* of = nullptr;
    session_queue::attempt what;
  };
  /// A query that is to be asked, perhaps again.
  struct question { // Of typed messages.
    typed_request what;
    uint64_t after = 0; ///< Its lane's commands up to this one come first: they were asked before.
    clock_time deadline;
    clock_time ask_at{}; ///< Not before.
    error obstacle{errc::no_leader, {}};
    uint64_t floor = 0; ///< Once it was deferred: any state from this index on will do.
  };

  /// While it lives, those who get answers are woken together, at its end.
  class answering {
  public:
    explicit answering(replicated_client& who);
    ~answering();
    answering(const answering&) = delete;
    answering& operator=(const answering&) = delete;

  private:
    replicated_client& who_;
    bool is_first_;
  };
  [[nodiscard]] spelling::run_queue* waker() { return wakes_ ? &*wakes_ : worker::answered(); }

  /// `has_learnt`: the nodes have told their messages since this request came.
  void take(typed_request& x, clock_time deadline, bool has_learnt = false);
  /// Asks which messages are commands. What came before the answer waits among the questions.
  void learn();
  /// Whether the node that was asked last has no handler for this message.
  [[nodiscard]] bool is_unknown_there(const handler_row& row) const;
  [[nodiscard]] bool is_command(const handler_row& row) const;
  /// Whether the group would only say so again. A remote one asks another node.
  [[nodiscard]] bool is_final(errc refusal) const;
  lane& lane_of(const typed_request& x) { return lanes_[x.sender % lanes_.size()]; }
  /// The group takes nothing on this node any more: who waits hears why.
  void give_up(const outcome& told);
  void flush();
  void open(lane& of);
  void on_opened(lane& of, const outcome& told);
  void send_commands(std::vector<sent_command> sendable);
  /// Whether an earlier command of its lane has to be answered first. Another actor's deferred one
  /// needn't.
  [[nodiscard]] bool follows_command(const question& x);
  /// Those that are due; the others stay in their order.
  void send_questions(clock_time now);
  /// Asks questions whose answers may be equally old, as one.
  void ask(std::vector<question> all, query_batch asked);
  /// Answers some of those of one message, and asks the others again.
  void on_answers(std::vector<question>& asked, std::vector<outcome>& told);
  void ask_again(question x, error why);
  /// Answers those that the group should have answered long ago.
  void expire_questions(clock_time now);
  /// How old the answer may be, in the group's terms.
  [[nodiscard]] std::pair<freshness, uint64_t> terms_of(const question& x) const;
  /// Something has failed, so the timer has to be quick for a while.
  void expect_retries();
  void arm_timer();
  [[nodiscard]] bool is_idle() const;
  /// For the age of answers; other times are of this process alone.
  [[nodiscard]] std::chrono::nanoseconds age_clock() const;

  setup how_;
  std::vector<lane> lanes_;
  std::deque<question> questions_; ///< Not under way.
  /// Since when, the oldest first; null: they have their answers. A timeout of CAF's for each would
  /// wake its clock's thread each time, which was a twentieth of a query's cost.
  std::deque<std::pair<clock_time, std::weak_ptr<std::vector<question>>>> under_way_;
  error obstacle_{errc::no_leader, {}};
  /// What a leader confirmed last: everything up to `index` was all there was at `asked_at`.
  struct {
    uint64_t index = 0;
    std::chrono::nanoseconds asked_at{}; ///< By `age_clock`.
  } confirmed_;
  std::optional<handler_kinds> kinds_; ///< Of a remote group, once it has told.
  std::optional<wake_bundle> wakes_;
  /// Requests of one message: all are answered once the last is.
  batch_limit limit_;
  clock_time retries_until_{};
  bool is_learning_ = false;
  bool is_flushing_ = false;
  bool is_finishing_ = false;
  bool has_timer_ = false;
  bool has_slow_timer_ = false;
};

} // namespace caucus

CAUCUS_BEGIN_LOCAL_MESSAGES(caucus_client, 500)
CAUCUS_LOCAL_MESSAGE(caucus_client, caucus::typed_request)
CAUCUS_LOCAL_MESSAGE(caucus_client, caucus::client_flush)
CAUCUS_LOCAL_MESSAGE(caucus_client, caucus::client_tick)
CAUCUS_LOCAL_MESSAGE(caucus_client, caucus::client_finish)
CAUCUS_END_LOCAL_MESSAGES(caucus_client)
