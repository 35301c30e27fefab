#pragma once

#include "actors/context/node_context.hpp"
#include "actors/modules/common/agenda.hpp"
#include "actors/replicated/effects/effect_timers.hpp"
#include "actors/replicated/effects/receiver_link.hpp"
#include "actors/reports/group_time.hpp"
#include "actors/workers/on_worker.hpp"
#include "caucus/detail/handler_table.hpp"

#include <caf/typed_event_based_actor.hpp>

#include <map>

namespace caucus {

/// The replicated actor's machine here has new effects, and some were taken back.
struct effects_changed {
  std::vector<uint64_t> cancelled;
  bool has_late = false; ///< New ones have lower ids than some that were begun.
};
/// The machine has a new item on its agenda, or a line for the log.
struct machine_news {
  int64_t due_ns = messaging::never_ns;
  std::string warning{};
};
/// INTERNAL: the time of some effects has come.
struct effect_due {
  effect_timers::time at{};
  uint64_t reign = 0;
};
/// INTERNAL: tries again what could not be done.
struct runner_tick {};

using runner_actor = with_one_way<leader_listener, effects_changed, machine_news, state_digest,
                                  effect_due, runner_tick>;

/// Makes a replicated actor's effects happen while its group's leader is on this node, and has the
/// group remember what is done: whoever leads next goes on from there. One per replica.
class effect_runner final : public on_worker<runner_actor::base> {
public:
  struct setup {
    group_actor group;
    node_context_ptr node;
    std::string name; ///< Of the replicated actor.
    std::shared_ptr<const group_time> time;
  };

  effect_runner(caf::actor_config& cfg, spelling::run_queue* home, setup how);

  runner_actor::behavior_type make_behavior() override;
  const char* name() const override { return "effect_runner"; }
  void on_exit() override;

private:
  void on_leader(const leader_changed& now);
  /// Forgets all that is under way, and begins with the first effect.
  void restart();
  void on_cancelled(const std::vector<uint64_t>& ids);
  /// Asks the machine for the effects after those that were begun.
  void fetch();
  void begin(effect x);
  void forget_idle(const std::string& next);
  void wait_for_timers();
  /// By the log: its commands have asked for timers by that.
  [[nodiscard]] effect_timers::time log_time() {
    return effect_timers::time{how_.time->at(how_.node->now(clock().now()))};
  }
  void reach(const std::string& to, receiver_link& link);
  void on_connected(const std::string& to, const caf::strong_actor_ptr& who);
  /// Who watches an actor means the one that was found first, whoever led then.
  void compare_watched(const std::string& to, receiver_link& link);
  void tell_gone(receiver_link& link);
  void on_lost(const std::string& to);
  void on_down(const caf::down_msg& who);
  void send_waiting(const std::string& to, receiver_link& link);
  [[nodiscard]] bool is_stuck(const std::string& to, const caf::error& x);
  void on_error(const std::string& to, uint64_t id, const std::string& message,
                const caf::error& x);
  /// `is_done`: else it is to be sent again. `failure`: why it is given up, if it is.
  void on_answer(const std::string& to, uint64_t id, bool is_done, const char* failure = nullptr);
  /// Of a link that doesn't stand: what it has waited for long enough.
  void give_up(const std::string& to, receiver_link& link);
  /// Its vote, in the log.
  void vote(const state_digest& own);
  void tell_arrived();
  void tell_due(uint64_t id);
  /// Through the log, again and again while this node leads: twice does no harm.
  void propose(shared_bytes command, std::function<void()> then);
  void arm_timer();

  // effect_runner_agenda.cpp
  /// No effect has this id. In `timers_`, it stands for the next item of the machine's agenda.
  static constexpr uint64_t agenda_timer = 0;
  void on_news(const machine_news& x);
  void plan_agenda(int64_t due_ns);
  void read_agenda();
  void propose_agenda(const agenda& due);
  void retry_agenda();

  setup how_;
  bool is_leading_ = false;
  uint64_t term_ = 0;
  uint64_t reign_ = 0; ///< Answers to what an earlier one asked are void.
  uint64_t begun_ = 0; ///< Effects up to here were begun.
  bool is_fetching_ = false;
  bool has_more_ = false; ///< There may be newer ones.
  std::map<std::string, receiver_link> links_;
  effect_timers timers_;
  /// Finished messages that the group isn't told of yet, each with its failure or null.
  std::vector<std::pair<uint64_t, const char*>> arrived_;
  int64_t agenda_due_ns_ = messaging::never_ns;
  size_t agenda_batch_size_ = agenda_query::commands_limit;
  bool is_working_on_agenda_ = false;
  bool has_caught_up_ = false;      ///< The machine has executed what earlier leaders committed.
  bool keeps_dead_letters_ = false; ///< The group takes the command `abandon`.
  bool is_telling_ = false;
  std::vector<std::function<void()>> again_; ///< What was refused for now.
  bool has_timer_ = false;
  bool is_blind_ = false; ///< The program can't look for actors elsewhere.
  caf::actor connector_;  ///< Once an actor in another process is wanted.
};

} // namespace caucus

CAUCUS_BEGIN_LOCAL_MESSAGES(caucus_effects, 480)
CAUCUS_LOCAL_MESSAGE(caucus_effects, caucus::effects_changed)
CAUCUS_LOCAL_MESSAGE(caucus_effects, caucus::state_digest)
CAUCUS_LOCAL_MESSAGE(caucus_effects, caucus::effect_due)
CAUCUS_LOCAL_MESSAGE(caucus_effects, caucus::runner_tick)
CAUCUS_LOCAL_MESSAGE(caucus_effects, caucus::machine_news)
CAUCUS_END_LOCAL_MESSAGES(caucus_effects)
