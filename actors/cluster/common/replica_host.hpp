#pragma once

#include "caucus/detail/handler_table.hpp"
#include "caucus/messages.hpp"
#include "caucus/options.hpp"
#include "persistence/log/wal_recovery.hpp"

namespace caucus::cluster {

/// What the cluster needs of the node's runtime, which alone spawns actors. Thread-safe.
class replica_host {
public:
  struct opening {
    handler_table table;
    node_options options; ///< With the group's settings.
    bool is_new = false;  ///< The log doesn't have the descriptor yet.
    bool leads_first = false;
    bool is_founder = false; ///< It may vote with an empty log.
  };
  struct handles {
    caf::strong_actor_ptr group{};
    caf::strong_actor_ptr typed{}; ///< Null: the group isn't a replicated actor.
  };

  virtual ~replica_host() = default;

  /// Blocks: it reads the snapshot.
  virtual result<void> open_replica(persistence::recovered_group& stored, const opening& how) = 0;
  /// `done` is called on any thread once the replica has ended, unless the node stops.
  virtual void close_replica(const std::string& name, std::function<void()> done) = 0;
  /// Gives an open replica the options that have the group's new settings.
  virtual void reconfigure_replica(const std::string& name, const node_options& options) = 0;
  /// The open replica of any generation.
  [[nodiscard]] virtual result<group_actor> find_group(const std::string& name) const = 0;
  /// Null if this generation isn't open here.
  [[nodiscard]] virtual handles find_replica(const std::string& name,
                                             uint64_t generation) const = 0;
  /// The groups whose state machines are running, each with the number of the current call.
  [[nodiscard]] virtual std::map<std::string, uint64_t> busy_machines() const = 0;
  /// The index of the entry that the group's machine is executing, or 0.
  [[nodiscard]] virtual uint64_t running_entry(const std::string& group) const = 0;
};

} // namespace caucus::cluster
