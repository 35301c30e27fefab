#pragma once

#include "actors/context/node_metrics.hpp"
#include "actors/interfaces/admission.hpp"
#include "actors/interfaces/interfaces.hpp"
#include "actors/workers/mailboxless_actor.hpp"

#include <optional>
#include <shared_mutex>

namespace caucus {

/// What users hold of a group: runs on the sender's thread, checks limits before anything is
/// queued, and passes the message on to the replica. The replica's answers carry this handle as
/// their sender, so that the replica itself is known to nobody outside the node. Thread-safe.
class group_handle final : public mailboxless_actor {
public:
  using signatures = group_actor::signatures;

  struct limits {
    uint64_t proposal_bytes_max;
    std::shared_ptr<admission> room;
    std::shared_ptr<node_metrics> metrics = std::make_shared<node_metrics>();
  };

  group_handle(caf::actor_config& cfg, limits bounds);

  /// Where messages go from now on.
  void attach(replica_actor replica);
  /// Drops the replica; commands are refused with `stopping` from now on.
  void close();
  /// What is known of the replica when it ends.
  void remember(group_status status, group_members members);
  /// The same for a replica that died: `told` says whose it was, and the reason.
  void quarantine(group_status told);

  using mailboxless_actor::attach;
  std::set<std::string> message_types() const override;
  const char* name() const override { return "group"; }

protected:
  void on_cleanup(const caf::error& reason) override;

private:
  /// What is left of a replica that has ended.
  struct last_word {
    std::optional<group_status> fault;
    group_status status;
    group_members members;
  };

  void handle(caf::mailbox_element_ptr element, spelling::run_queue* host) override;
  [[nodiscard]] replica_actor target() const;
  [[nodiscard]] outcome admit(uint64_t commands, uint64_t bytes, uint64_t largest);
  template <class Request>
  [[nodiscard]] outcome admit_all(const std::vector<Request>& asked);
  void refuse(caf::mailbox_element& asked, outcome why);
  [[nodiscard]] std::optional<group_status> fault() const;
  [[nodiscard]] last_word copy_last_word() const;
  /// Precondition: the mutex is held.
  last_word& change_last_word();
  void answer_without_replica(caf::mailbox_element_ptr& asked);

  limits bounds_;
  mutable std::shared_mutex mutex_;
  replica_actor replica_;
  std::unique_ptr<last_word> last_word_; ///< Null while it runs.
};

} // namespace caucus
