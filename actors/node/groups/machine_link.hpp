#pragma once

#include "actors/replicated/effects/effect_runner.hpp"

#include <caf/send.hpp>
#include <mutex>

namespace caucus {

/// What a replicated actor's machine shares with the node. It passes messages to the runner of the
/// machine's effects, which starts later than the machine.
class machine_link {
public:
  void attach(const runner_actor& runner) {
    const std::lock_guard guard{mutex_};
    runner_ = caf::actor_cast<caf::weak_actor_ptr>(runner);
    caf::anon_send(runner, effects_changed{}); // There may be some already.
  }
  template <class Message>
  void tell(Message x) {
    const std::lock_guard guard{mutex_};
    if (auto runner = caf::actor_cast<runner_actor>(runner_))
      caf::anon_send(runner, std::move(x));
  }

  std::shared_ptr<upgrades::group_version> version; ///< Null: the actor has none.
  std::atomic<uint64_t> compare_entries{0};

private:
  std::mutex mutex_;
  caf::weak_actor_ptr runner_; ///< Null before `attach`, which makes up for lost messages.
};

} // namespace caucus
