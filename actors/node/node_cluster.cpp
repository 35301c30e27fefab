#include "actors/group/group_handle.hpp"
#include "actors/node/node_runtime.hpp"

#include <caf/send.hpp>

namespace caucus {

// Another part of node_runtime: replicas that the cluster opens and closes.

result<cluster::service*> node_runtime::cluster_service() const {
  if (!cluster_)
    return error{errc::invalid_option,
                 "this node has no catalog of the cluster: its feature-level is below 3"};
  return cluster_.get();
}

result<void> node_runtime::open_replica(persistence::recovered_group& stored, const opening& how) {
  const auto& name = stored.descriptor.name;
  const auto key = is_placed(stored.descriptor.generation) ? cluster::kind_of(name) : "";
  auto machine = run_factory(name, replicated_factory(name, how.table, how.options, key));
  if (!machine)
    return machine.reason();
  auto begin = how.is_new ? group_beginning{}
                          : choose_beginning(stored, *context_->store, context_->options.id);
  if (!begin)
    return begin.reason();
  for (const auto& damaged : begin->damaged)
    context_->log().warning("group=" + name + " event=snapshot_damaged reason=\""
                            + to_string(damaged) + "\"");
  if (begin->lost.code == errc::none)
    stored.snapshots = begin->snapshots;
  const std::lock_guard guard{mutex_};
  if (is_stopped_)
    return error{errc::stopping, "the node is stopped"};
  if (groups_.contains(name) || being_made_.contains(name) || recovered_.contains(name))
    return error{errc::already_exists, "this node's program has a group of its own with this name"};
  constexpr uint64_t lives_max = uint64_t{1} << 24; // As many as the numbers of reads tell apart.
  const boot_count life{(rng::mix(recovery_.boot.value() ^ recovery_.directory.value()) + ++lives_)
                        % lives_max};
  auto* home = machine_home(how.table.has_own_thread);
  const auto opened = add_group({stored, *std::move(begin), *machine, home, how.options, life,
                                 how.is_new, how.leads_first, how.is_founder});
  if (!opened)
    return opened.reason();
  (*opened)->own_thread = how.table.has_own_thread ? home : nullptr;
  add_typed(name, how.table, how.options);
  return {};
}

void node_runtime::close_replica(const std::string& name, std::function<void()> done) {
  std::unique_lock guard{mutex_};
  if (is_stopped_)
    return;
  const auto group = std::move(groups_.extract(name).mapped());
  const auto typed = std::move(typed_.extract(name).mapped());
  lines_.erase(name);
  if (group.own_thread != nullptr)
    spare_threads_.push_back(group.own_thread);
  context_->routes.remove(group.group);
  guard.unlock();
  static_cast<typed_handle*>(typed.handle->get())
    ->cleanup(caf::exit_reason::user_shutdown, nullptr);
  caf::anon_send_exit(typed.runner, caf::exit_reason::user_shutdown);
  static_cast<group_handle*>(caf::actor_cast<caf::abstract_actor*>(group.handle))
    ->cleanup(caf::exit_reason::user_shutdown, nullptr);
  group.replica->attach_functor([room = group.room, done = std::move(done)] {
    room->abandon();
    done();
  });
  caf::anon_send(group.replica,
                 group_fault{{errc::node_stopped, "the group was closed on this node"}});
}

void node_runtime::reconfigure_replica(const std::string& name, const node_options& options) {
  const std::lock_guard guard{mutex_};
  const auto group = is_stopped_ ? groups_.end() : groups_.find(name);
  if (group == groups_.end())
    return;
  lines_.at(name)->compare_entries = compare_entries(options, typed_.at(name).table.state);
  caf::anon_send(group->second.replica,
                 group_reconfigured{std::make_shared<const node_options>(options),
                                    options_of_core(options, group->second.group, {}, {})});
}

cluster::replica_host::handles node_runtime::find_replica(const std::string& name,
                                                          uint64_t generation) const {
  const std::lock_guard guard{mutex_};
  const auto group = is_stopped_ ? groups_.end() : groups_.find(name);
  if (group == groups_.end() || group->second.generation != generation)
    return {};
  const auto typed = typed_.find(name);
  return {caf::actor_cast<caf::strong_actor_ptr>(group->second.handle),
          typed == typed_.end() ? nullptr : typed->second.handle};
}

} // namespace caucus
