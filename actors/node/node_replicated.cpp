// A third part of node_runtime: replicated actors in front of their groups.

#include "actors/cluster/service.hpp"
#include "actors/named/shard_machine.hpp"
#include "actors/node/node_runtime.hpp"
#include "actors/replicated/replicated_machine.hpp"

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

uint64_t node_runtime::compare_entries(const node_options& options, const state_operations& state) {
  if (state.applied_index) // Is ahead of the log at times, and perhaps larger than memory.
    return 0;
#ifdef CAUCUS_DEBUG_BUILD // Not NDEBUG: the release preset keeps its assertions.
  return options.compare_entries != 0 ? options.compare_entries : 1000;
#else
  return options.compare_entries;
#endif
}

client_actor node_runtime::spawn_client(const group_actor& group, const node_options& options,
                                        const version_gate& gate) {
  const auto patience = std::chrono::milliseconds{options.proposal_timeout_ms};
  auto* home = consensus_home(group->id());
  caf::actor_config config{home};
  auto client =
    caf::actor_cast<client_actor>(system_.spawn_class<replicated_client, caf::no_spawn_options>(
      config, home,
      replicated_client::setup{.group = group,
                               .patience = patience,
                               .boot_clock_ns = context_->environment->boot_clock_ns,
                               .gate = gate}));
  census_.add(client);
  return client;
}

runner_actor node_runtime::spawn_runner(const open_group& group, const std::string& name) {
  auto* home = consensus_home(group.handle->id());
  caf::actor_config config{home};
  auto runner =
    caf::actor_cast<runner_actor>(system_.spawn_class<effect_runner, caf::no_spawn_options>(
      config, home, effect_runner::setup{group.handle, context_, name, group.time}));
  census_.add(runner);
  return runner;
}

caf::strong_actor_ptr node_runtime::make_typed_handle(typed_handle::setup how) {
  caf::actor_config config;
  return caf::make_actor<typed_handle, caf::strong_actor_ptr>(
    system_.next_actor_id(), system_.node(), &system_, config, std::move(how));
}

std::shared_ptr<runner_line> node_runtime::line_to_runner(const std::string& name) {
  std::lock_guard guard{mutex_};
  auto& line = lines_[name];
  if (!line)
    line = std::make_shared<runner_line>();
  return line;
}

machine_factory node_runtime::replicated_factory(const std::string& name,
                                                 const handler_table& table,
                                                 const node_options& options,
                                                 const std::string& version_key) {
  const auto line = line_to_runner(name);
  const auto version = [&] {
    const std::lock_guard guard{mutex_};
    if (!line->version && cluster_ && !is_stopped_)
      line->version = cluster_->programs().open(version_key, name);
    return line->version;
  }();
  line->compare_entries = compare_entries(options, table.state);
  return (table.is_sharded ? make_shard_machine : make_machine)(
    table,
    {.on_effects = [line](const auto& cancelled) { line->tell(effects_changed{cancelled}); },
     .on_digest = [line](const auto& found) { line->tell(found); },
     .services = machine_services_,
     .version = version,
     .changed_compare_entries = &line->compare_entries},
    name);
}

void node_runtime::add_typed(const std::string& name, const handler_table& table,
                             const node_options& options) {
  const auto& group = groups_.at(name);
  auto& opened = typed_[name];
  opened.room = std::make_shared<admission>(options.waiting_commands_max,
                                            options.uncommitted_bytes_max, waiting_);
  opened.table = table;
  const version_gate gate{table.rows, lines_.at(name)->version};
  opened.handle = make_typed_handle(
    {.table = table,
     .client =
       is_placed(group.generation) ? client_actor{} : spawn_client(group.handle, options, gate),
     .room = opened.room,
     .request_bytes_max = options.proposal_bytes_max,
     .group = group.handle,
     .subscribed_group = group.handle,
     .timeout = std::chrono::milliseconds{options.proposal_timeout_ms},
     .gate = gate});
  opened.runner = spawn_runner(group, name);
  lines_.at(name)->attach(opened.runner);
}

caf::strong_actor_ptr node_runtime::open_replicated(const std::string& name,
                                                    const handler_table& table) {
  const auto key = upgrades::own_actor_key(name);
  auto allowed = check_message_names(table);
  if (allowed && cluster_)
    allowed = cluster_->programs().enter(key, table);
  if (!allowed && allowed.reason().code == errc::version_mismatch)
    context_->unready.set_outdated(allowed.reason().what);
  const auto machine = replicated_factory(name, table, context_->options, key);
  auto group = allowed ? create_group(name, machine, table.has_own_thread) : allowed.reason();
  if (!group) {
    context_->log().error("group=" + name + " event=not_opened reason=\""
                          + to_string(group.reason()) + "\"");
    if (!context_->replicas.find(name)) // Otherwise the name is that of another group.
      context_->replicas.set_fault(name, replica_fault::of(group.reason()), 1);
    std::lock_guard guard{mutex_};
    not_opened_.insert_or_assign(name, group.reason());
    return make_typed_handle({.table = table,
                              .fault = group.reason(),
                              .name = name,
                              .node = context_->options.id.value()});
  }
  std::lock_guard guard{mutex_};
  if (is_stopped_)
    return make_typed_handle({.table = table});
  auto& opened = typed_[name];
  if (opened.handle && !are_alike(opened.table, table)) {
    const error taken{errc::invalid_argument, "there is an actor of another type with this name"};
    context_->log().error("group=" + name + " event=not_opened reason=\"" + to_string(taken)
                          + "\"");
    return make_typed_handle({.table = table, .fault = taken});
  }
  if (!opened.handle)
    add_typed(name, table, context_->options);
  return opened.handle;
}

void node_runtime::end_replicated(group_id group, const error& reason) {
  caf::strong_actor_ptr handle;
  {
    std::lock_guard guard{mutex_};
    if (is_stopped_)
      return;
    for (const auto& [name, one] : groups_)
      if (const auto found = typed_.find(name); one.group == group && found != typed_.end())
        handle = found->second.handle;
  }
  if (handle)
    static_cast<typed_handle*>(handle->get())->fail(reason);
}

shared_bytes node_runtime::read_state(const std::string& name, uint32_t version) {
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
  const std::chrono::milliseconds timeout{context_->options.proposal_timeout_ms};
  const query whole{.how = freshness::stale, .payload = encode_nothing()};
  if (context_->environment->is_cooperative) { // No other thread would run the replica.
    const auto answer = std::make_shared<std::optional<shared_bytes>>();
    system_.spawn(
      [=](caf::event_based_actor* self, const group_actor& asked) {
        self->request(asked, timeout, whole)
          .then([answer](const outcome& told) { *answer = told.reply; },
                [answer](const caf::error&) { answer->emplace(); });
      },
      group);
    context_->environment->wait_until([&] { return answer->has_value(); }, timeout);
    state = answer->value_or(shared_bytes{});
  } else {
    caf::scoped_actor {
      system_
      } -> request(group, timeout, whole)
        .receive([&](const outcome& told) { state = told.reply; }, [](const caf::error&) {});
  }
  uint32_t found = 0;
  if (version != 0 && state.size() >= sizeof found)
    std::memcpy(&found, state.data(), sizeof found);
  return found == version ? state : shared_bytes{};
}

} // namespace caucus
