#pragma once

#include "actors/messages/node_context.hpp"
#include "actors/workers/on_worker.hpp"
#include "caucus/http.hpp"

#include <variant>

namespace caucus {

/// What can be changed of a group over HTTP.
using group_change = std::variant<transfer_leadership, step_down, take_snapshot, change_members>;

/// Somebody wants it, and gets an answer.
struct steering_change {
  http::exchange_ptr x;
  group_actor group;
  group_change what;
};

/// A command or a query for a group's machine.
struct steering_call {
  http::exchange_ptr x;
  group_actor group;
  std::variant<command, query> what;
  std::function<std::string(std::string_view reply)> to_json;
};

/// A backup on its way to whoever has asked for it.
struct sent_backup {
  http::exchange_ptr x;
  group_actor group;
  std::string name{};            ///< Of the group.
  uint64_t index = 0;            ///< Of the snapshot that is sent.
  uint64_t offset = 0;           ///< In its file: what comes next.
  bool is_waiting = false;       ///< For the client to take what was written, or a busy group.
  long refusals = 0;             ///< Of the group, one after the other, because it is busy.
  std::shared_ptr<void> place{}; ///< Among those that are sent at the same time.
};

struct steering_backup {
  std::shared_ptr<sent_backup> what;
};
/// The client has taken all that was written, or has gone; or a busy group can be asked again.
struct steering_taken {
  std::shared_ptr<sent_backup> what;
};

using steering_actor =
  one_way_actor<steering_change, steering_call, steering_backup, steering_taken>;

/// Asks the node's replicas for what came over HTTP, whose thread mustn't wait, and answers when
/// they have. No request waits for ever. Of a backup no more than a mebibyte is in memory.
class steering_desk final : public on_worker<steering_actor::base> {
public:
  steering_desk(caf::actor_config& cfg, spelling::run_queue* home, node_context_ptr node);

  steering_actor::behavior_type make_behavior() override;
  const char* name() const override { return "steering"; }

private:
  using backup_ptr = std::shared_ptr<sent_backup>;

  template <class Change>
  void ask(const steering_change& asked, const Change& what);
  void call(const steering_call& asked);
  [[nodiscard]] std::chrono::milliseconds patience() const;

  void begin(const backup_ptr& x);
  void make_snapshot(const backup_ptr& x);
  void send_next(const backup_ptr& x);

  node_context_ptr node_;
  std::shared_ptr<void> backups_ = std::make_shared<int>(); ///< Each that is sent has a copy.
};

} // namespace caucus

CAUCUS_BEGIN_LOCAL_MESSAGES(caucus_steering, 485)
CAUCUS_LOCAL_MESSAGE(caucus_steering, caucus::steering_change)
CAUCUS_LOCAL_MESSAGE(caucus_steering, caucus::steering_backup)
CAUCUS_LOCAL_MESSAGE(caucus_steering, caucus::steering_taken)
CAUCUS_LOCAL_MESSAGE(caucus_steering, caucus::steering_call)
CAUCUS_END_LOCAL_MESSAGES(caucus_steering)
