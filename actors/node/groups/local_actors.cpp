// The second part of local_groups: replicated actors in front of their groups.

#include "actors/cluster/service.hpp"
#include "actors/node/groups/local_groups.hpp"
#include "actors/replicated/machine/actor_machine.hpp"
#include "actors/workers/mailboxless_actor.hpp"

#include <algorithm>
#include <caf/event_based_actor.hpp>
#include <caf/scoped_actor.hpp>
#include <caf/send.hpp>
#include <cstring>

namespace caucus {

namespace {

/// Whether handles of the one could be handles of the other.
bool are_alike(const handler_table& one, const handler_table& other) {
  const auto is_same = [](const handler_row& x, const handler_row& y) {
    return x.id == y.id && x.is_command == y.is_command;
  };
  std::string outline;
  std::string wanted;
  return std::equal(one.rows.begin(), one.rows.end(), other.rows.begin(), other.rows.end(), is_same)
         && !one.state.outline(outline, nullptr) && !other.state.outline(wanted, nullptr)
         && outline == wanted;
}

} // namespace

uint64_t local_groups::compare_entries(const node_options& options, const state_operations& state) {
  if (state.applied_index) // Is ahead of the log at times, and perhaps larger than memory.
    return 0;
#ifdef CAUCUS_DEBUG_BUILD // Not NDEBUG: the release preset keeps its assertions.
  return options.compare_entries != 0 ? options.compare_entries : 1000;
#else
  return options.compare_entries;
#endif
}

caf::strong_actor_ptr local_groups::make_typed_handle(typed_handle::setup how) {
  return make_unscheduled<typed_handle>(threads_.system(), std::move(how));
}

machine_factory local_groups::replicated_factory(const std::string& name,
                                                 const handler_table& table,
                                                 const node_options& options,
                                                 const std::string& version_key) {
  std::unique_lock guard{mutex_};
  const auto link =
    machine_links_.try_emplace(name, std::make_shared<machine_link>()).first->second;
  if (!link->version && cluster_ && !is_stopped_)
    link->version = cluster_->programs().open(version_key, name);
  const auto version = link->version;
  guard.unlock();
  link->compare_entries = compare_entries(options, table.state);
  return make_machine(
    table,
    {.on_effects = [link](const auto& cancelled) { link->tell(effects_changed{cancelled}); },
     .on_digest = [link](const auto& found) { link->tell(found); },
     .compare_entries = &link->compare_entries,
     .services = machine_services_,
     .version = version,
     .on_agenda = [link](int64_t due_ns) { link->tell(machine_news{.due_ns = due_ns}); },
     .on_warning =
       [link](std::string line) { link->tell(machine_news{.warning = std::move(line)}); },
     .on_late_effects =
       [link] {
         link->tell(effects_changed{{}, true});
       }},
    name);
}

void local_groups::add_typed(const std::string& name, const handler_table& table,
                             const node_options& options) {
  const auto& group = groups_.at(name);
  auto* const home =
    threads_.consensus_home(parts_.routing->worker_of(hash_group(name, group.generation)));
  auto& opened = typed_[name];
  opened.room = std::make_shared<admission>(options.waiting_commands_max,
                                            options.uncommitted_bytes_max, waiting_);
  opened.table = table;
  const version_gate gate{table.rows, machine_links_.at(name)->version};
  const std::chrono::milliseconds timeout{options.proposal_timeout_ms};
  client_actor client; // In front of the group's handle, for the senders of typed messages.
  if (!is_placed(group.generation))
    client = threads_.spawn<replicated_client>(
      home, replicated_client::setup{.group = group.handle,
                                     .patience = timeout,
                                     .boot_clock_ns = parts_.node->environment->boot_clock_ns,
                                     .gate = gate});
  opened.handle = make_typed_handle({.table = table,
                                     .client = std::move(client),
                                     .room = opened.room,
                                     .request_bytes_max = options.proposal_bytes_max,
                                     .group = group.handle,
                                     .subscribed_group = group.handle,
                                     .timeout = timeout,
                                     .gate = gate});
  opened.runner = threads_.spawn<effect_runner>(
    home, effect_runner::setup{group.handle, parts_.node, name, group.time});
  machine_links_.at(name)->attach(opened.runner);
}

caf::strong_actor_ptr local_groups::open_replicated(const std::string& name,
                                                    const handler_table& table) {
  const auto key = upgrades::own_actor_key(name);
  auto allowed = check_message_names(table);
  if (allowed && cluster_)
    allowed = cluster_->programs().enter(key, table);
  if (!allowed && allowed.reason().code == errc::version_mismatch)
    parts_.reports->unready.set_outdated(allowed.reason().what);
  const auto machine = replicated_factory(name, table, parts_.node->options, key);
  auto group = allowed ? create_group(name, machine, table.has_own_thread) : allowed.reason();
  if (!group) {
    parts_.node->log().error("group=" + name + " event=not_opened reason=\""
                             + to_string(group.reason()) + "\"");
    if (!parts_.reports->replicas.find(name)) // Otherwise the name is that of another group.
      parts_.reports->replicas.set_fault(name, replica_fault::of(group.reason()), 1);
    std::lock_guard guard{mutex_};
    not_opened_.insert_or_assign(name, group.reason());
    return make_typed_handle({.table = table,
                              .fault = group.reason(),
                              .name = name,
                              .node = parts_.node->options.id.value()});
  }
  std::unique_lock guard{mutex_};
  if (is_stopped_)
    return make_typed_handle({.table = table});
  auto& opened = typed_[name];
  if (opened.handle && !are_alike(opened.table, table)) {
    const error taken{errc::invalid_argument, "there is an actor of another type with this name"};
    parts_.node->log().error("group=" + name + " event=not_opened reason=\"" + to_string(taken)
                             + "\"");
    return make_typed_handle({.table = table, .fault = taken});
  }
  if (opened.handle)
    return opened.handle;
  add_typed(name, table, parts_.node->options);
  auto handle = opened.handle;
  const auto failure = groups_.at(name).failure; // The replica has been running meanwhile.
  guard.unlock();
  if (failure)
    static_cast<typed_handle*>(handle->get())->fail(*failure);
  return handle;
}

void local_groups::end_replicated(group_id group, const error& reason) {
  caf::strong_actor_ptr handle;
  {
    std::lock_guard guard{mutex_};
    if (is_stopped_)
      return;
    for (auto& [name, one] : groups_) {
      if (one.group != group)
        continue;
      one.failure = reason;
      if (const auto found = typed_.find(name); found != typed_.end())
        handle = found->second.handle;
    }
  }
  if (handle)
    static_cast<typed_handle*>(handle->get())->fail(reason);
}

shared_bytes local_groups::read_state(const std::string& name, uint32_t version) {
  group_actor group;
  {
    std::lock_guard guard{mutex_};
    auto found = is_stopped_ ? groups_.end() : groups_.find(name);
    if (found != groups_.end() && typed_.contains(name))
      group = found->second.handle;
  }
  shared_bytes state;
  if (!group)
    return state;
  const std::chrono::milliseconds timeout{parts_.node->options.proposal_timeout_ms};
  const query whole{.how = freshness::stale, .payload = encode_nothing()};
  if (parts_.node->environment->is_cooperative) { // No other thread would run the replica.
    const auto answer = std::make_shared<std::optional<shared_bytes>>();
    threads_.system().spawn(
      [=](caf::event_based_actor* self, const group_actor& asked) {
        self->request(asked, timeout, whole)
          .then([answer](const outcome& told) { *answer = told.reply; },
                [answer](const caf::error&) { answer->emplace(); });
      },
      group);
    parts_.node->environment->wait_until([&] { return answer->has_value(); }, timeout);
    state = answer->value_or(shared_bytes{});
  } else {
    const caf::scoped_actor self{threads_.system()};
    self->request(group, timeout, whole)
      .receive([&](const outcome& told) { state = told.reply; }, [](const caf::error&) {});
  }
  uint32_t found = 0;
  if (version != 0 && state.size() >= sizeof found)
    std::memcpy(&found, state.data(), sizeof found);
  return found == version ? state : shared_bytes{};
}

result<gateway::own_actor> local_groups::find_own_actor(const std::string& name) const {
  const std::lock_guard guard{mutex_};
  if (is_stopped_)
    return error{errc::node_stopped, {}};
  if (const auto found = typed_.find(name);
      found != typed_.end() && !is_managed(groups_.at(name).generation))
    return gateway::own_actor{found->second.handle, found->second.table};
  if (const auto found = not_opened_.find(name); found != not_opened_.end())
    return error{errc::stopping, found->second.what};
  if (being_made_.contains(name) || (records_.contains(name) && !groups_.contains(name)))
    return error{errc::not_member, "this node's program hasn't opened '" + name + "' yet"};
  return error{errc::not_found, {}};
}

std::vector<std::string> local_groups::list_own_actors(const std::string& prefix,
                                                       const std::string& after,
                                                       size_t limit) const {
  std::vector<std::string> names;
  const std::lock_guard guard{mutex_};
  if (is_stopped_) // The stop empties the maps without the lock.
    return names;
  for (auto at = typed_.lower_bound(std::max(prefix, after + '\0'));
       at != typed_.end() && at->first.starts_with(prefix) && names.size() < limit; ++at)
    if (!is_managed(groups_.at(at->first).generation))
      names.push_back(at->first);
  return names;
}

bool local_groups::is_replicated_actor(const std::string& name) const {
  const std::lock_guard guard{mutex_};
  return machine_links_.contains(name); // Made before the group, unlike its handle.
}

} // namespace caucus
