#include "actors/cluster/replicas/recovery_coordinator.hpp"

#include "actors/cluster/replicas/replica_storage.hpp"
#include "actors/cluster/rules/group_health.hpp"
#include "actors/storage/backup_reader.hpp"
#include "actors/storage/snapshot_store.hpp"

namespace caucus::cluster {

namespace {

error catalog_not_read() {
  return {errc::no_leader,
          "this node hasn't read the cluster's catalog yet; try again, or ask another node"};
}

/// The catalog records which replicas are lost, so a node can't judge a group without it.
error catalog_not_reached() {
  return {errc::invalid_change,
          "this node doesn't reach a leader of the catalog; try again. If too many of its voters "
          "have lost their data, run 'caucus recover --catalog' first"};
}

/// Refused voters still run. They may form a majority, and would keep serving after a recovery.
result<void> check_none_refused(const peer_context& peers, const node_set& voters) {
  for (const auto id : voters)
    if (const auto peer = peers.known.find(node_id{id}); peer && peer->is_refused)
      return error{errc::invalid_change,
                   node_name(id)
                     + " runs but is refused, and may have commands that this node lacks. Stop all "
                       "nodes, and compare "
                       "them with 'caucus recover DIRECTORY...'. The refusal: "
                     + peer->reason};
  return {};
}

/// Passes the plan on once its command is done.
callback<uint64_t> then_tell(recovery_plan plan, callback<recovery_plan> on_done) {
  plan.is_done = true;
  return [plan = std::move(plan), on_done = std::move(on_done)](const result<uint64_t>& x) {
    on_done(x ? result{plan} : x.reason());
  };
}

} // namespace

recovery_coordinator::behavior_type recovery_coordinator::make_behavior() {
  return {[this](const recovery_request& x) -> replies<recovery_plan> {
            const auto on_done = responder<recovery_plan>();
            if (context_.copy->all()->nodes.empty())
              on_done(catalog_not_read());
            else if (x.name == directory_name)
              recover_catalog(x.is_confirmed, on_done);
            else
              recover_group(x, on_done);
            return later<recovery_plan>();
          },
          [this](const backup_part& x) -> replies<uint64_t> {
            responder<uint64_t>()(take(x));
            return later<uint64_t>();
          },
          [this](import_request& x) -> replies<uint64_t> {
            import(std::move(x), responder<uint64_t>());
            return later<uint64_t>();
          }};
}

void recovery_coordinator::recover_group(const recovery_request& x,
                                         const callback<recovery_plan>& on_done) {
  const auto all = context_.copy->all();
  const auto group = context_.copy->find(x.name);
  const auto refuse_by_catalog = [&](const error& why) {
    on_done(context_.can_reach_catalog() ? why : catalog_not_reached());
  };
  if (!group || group->state == group_state::deleting)
    return refuse_by_catalog({errc::no_such_group, "the cluster has no group '" + x.name + "'"});
  if (!is_placed(group->generation))
    return on_done(
      error{errc::invalid_change, "the nodes' programs open the group '" + x.name
                                    + "' themselves: use 'caucus recover' without --group"});
  if (auto stopped = check_none_refused(context_.peers, intact_voters(*all, *group)); !stopped)
    return on_done(stopped.reason());
  if (auto fenced = check_fenced(*all, *group, alive_nodes(context_.peers, *all)); !fenced)
    return on_done(fenced.reason());
  if (is_whole(*all, *group))
    return refuse_by_catalog({errc::invalid_change, "the catalog has recorded no loss of group '"
                                                      + x.name + "' (see caucus why)"});
  node_set nodes;
  for (const auto& at : group->places)
    if (!all->is_gone(at.node))
      nodes.insert(at.node);
  compare_logs({x.name, group->generation, log_inspection{}}, nodes,
               [this, x, revision = group->revision, on_done](const result<recovery_plan>& plan) {
                 if (!plan || !x.is_confirmed)
                   return on_done(plan);
                 const group_command recover{.verb = group_verb::recover,
                                             .name = x.name,
                                             .revision = revision,
                                             .nodes = {plan->survivor}};
                 ask<uint64_t>(context_.client, catalog_request{recover, context_.timeouts_ns(10)},
                               then_tell(*plan, on_done));
               });
}

void recovery_coordinator::recover_catalog(bool is_confirmed,
                                           const callback<recovery_plan>& on_done) {
  const auto members = context_.reports.catalog_members();
  if (!members || members->voters.empty())
    return on_done(catalog_not_read());
  node_set nodes{context_.self()};
  const auto all = context_.copy->all();
  for (const auto id :
       context_.peers.registry->connected()) // This node's own log may be far behind.
    nodes.insert(id.value());
  for (const auto id : all->removed)
    nodes.erase(id);
  compare_logs(
    {std::string{directory_name}, context_.copy->status()->mark, log_inspection{}}, nodes,
    [this, is_confirmed, on_done](result<recovery_plan> plan) {
      if (!plan)
        return on_done(plan);
      if (auto stopped = check_none_refused(context_.peers, plan->lost); !stopped)
        return on_done(stopped.reason());
      for (const auto id : plan->lost)
        if (!is_alive(context_.peers, id))
          plan->silent.insert(id);
      const auto own = plan->replicas.find(context_.self());
      const auto& best = plan->replicas.at(plan->survivor);
      if (own != plan->replicas.end() && own->second.last == best.last
          && own->second.last_term == best.last_term && own->second.has_vote == best.has_vote)
        plan->survivor = context_.self();
      if (!is_confirmed || plan->survivor != context_.self())
        return on_done(plan); // Only the survivor itself can do it.
      ask<uint64_t>(context_.catalog, catalog_recovery{plan->silent}, then_tell(*plan, on_done));
    });
}

void recovery_coordinator::compare_logs(const call& request, const node_set& nodes,
                                        const callback<recovery_plan>& on_done) {
  struct comparison {
    recovery_plan plan;
    error failure;
    size_t missing = 1;
  };
  const auto state = std::make_shared<comparison>();
  const auto count_down = [state, group = request.group, on_done] {
    if (--state->missing != 0)
      return;
    const auto plan = state->failure.code != errc::none ? result<recovery_plan>{state->failure}
                                                        : plan_recovery(state->plan);
    on_done(plan ? plan
                 : error{plan.reason().code, "group '" + group + "': " + plan.reason().what});
  };
  for (const auto id : nodes) {
    if (!is_alive(context_.peers, id))
      continue;
    ++state->missing;
    ask<call_answer>(context_.rpc, rpc_request{id, request, context_.timeouts_ns(3)},
                     expecting<log_summary>([state, id, count_down](const result<log_summary>& x) {
                       if (x)
                         state->plan.replicas.emplace(id, *x);
                       else if (x.reason().code != errc::no_such_group)
                         state->failure = {errc::change_too_early, x.reason().what + "; try again"};
                       count_down();
                     }));
  }
  count_down();
}

result<uint64_t> recovery_coordinator::take(const backup_part& x) {
  auto& directory = context_.storage.store->directory();
  if (x.offset == 0) {
    if (upload_file_)
      static_cast<void>(directory.remove(upload_name(upload_))); // Otherwise the next start does.
    upload_file_.reset();
    auto created = directory.create(upload_name(x.upload));
    if (!created)
      return created.reason();
    upload_file_ = *std::move(created);
    upload_ = x.upload;
    upload_bytes_ = 0;
  }
  if (!upload_file_ || x.upload != upload_ || x.offset != upload_bytes_)
    return error{errc::invalid_change,
                 "this node has restarted, or takes another backup meanwhile; begin again"};
  if (auto written = upload_file_->write_at(x.offset, std::as_bytes(std::span{x.bytes}));
      !written) {
    upload_file_.reset();
    static_cast<void>(directory.remove(upload_name(upload_)));
    return error{errc::storage_full, written.reason().what};
  }
  return upload_bytes_ += x.bytes.size();
}

void recovery_coordinator::import(import_request x, const callback<uint64_t>& on_done) {
  const auto file = upload_name(x.upload);
  if (x.upload == upload_)
    upload_file_.reset();
  const auto refuse = [this, file, on_done](const error& why) {
    static_cast<void>(context_.storage.store->directory().remove(file));
    on_done(why);
  };
  const auto all = context_.copy->all();
  const auto known = context_.copy->find(x.group.name);
  const auto* own = all->find(context_.self());
  if (all->nodes.empty())
    return refuse(catalog_not_read());
  if (own == nullptr || !own->kinds.contains(kind_of(x.group.name)))
    return refuse({errc::invalid_change, "the program of this node doesn't offer the kind '"
                                           + kind_of(x.group.name) + "'; ask another node"});
  if (auto allowed = check_replaceable(*all, x.group.name, known.get());
      !allowed && known->state != group_state::deleting)
    return refuse(allowed.reason());
  if (known)
    if (auto fenced = check_fenced(*all, *known, alive_nodes(context_.peers, *all)); !fenced)
      return refuse(fenced.reason());
  if (const auto backup = open_upload(*context_.storage.store, file); !backup)
    return refuse({errc::invalid_argument, backup.reason().what});
  x.group.verb = group_verb::import;
  x.group.revision = known && known->state != group_state::deleting ? known->revision : 0;
  x.group.nodes = {context_.self()};
  ask<uint64_t>(
    context_.client, catalog_request{x.group, context_.timeouts_ns(10)},
    [this, group = x.group.name, file, refuse, on_done](const result<uint64_t>& generation) {
      if (!generation)
        return refuse(generation.reason());
      send(context_.replicas, replica_import{group, *generation, file});
      on_done(generation);
    });
}

} // namespace caucus::cluster
