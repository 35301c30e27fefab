// The other half of catalog_replica: commands, and the node's copy.

#include "actors/cluster/catalog_actors/catalog_actor.hpp"
#include "actors/cluster/catalog_actors/catalog_replica.hpp"
#include "actors/peers/disowning.hpp"

namespace caucus::cluster {

void catalog_replica::execute(const catalog_command& x, const callback<uint64_t>& on_done) {
  if (!handle_)
    return on_done(
      error{errc::no_leader, "the catalog isn't open on " + node_name(context_.self())});
  const bool is_urgent = std::holds_alternative<group_command>(x.what)
                         || std::holds_alternative<replica_reports>(x.what)
                         || std::holds_alternative<node_command>(x.what);
  request(handle_, caf::infinite,
          std::visit([](const auto& what) { return caf::make_message(what); }, x.what))
    .then(
      [this, on_done, is_urgent](const verdict& answer) {
        if (answer.code != errc::none)
          return on_done(error{answer.code, answer.why});
        if (is_urgent)
          spread_commit();
        if (answer.revision <= revision_)
          return on_done(answer.number);
        waiting_.emplace(answer.revision, std::pair{on_done, answer.number});
        read_changes();
      },
      [on_done](const caf::error& why) { on_done(to_error(why)); });
}

/// The heartbeats of a read tell the other nodes of a commit a tick sooner. One read serves all
/// commands that were answered before it began.
void catalog_replica::spread_commit() {
  if (commits_to_spread_++ != 0)
    return;
  execute({revision_query{}}, [this](const auto&) {
    if (std::exchange(commits_to_spread_, 0) > 1)
      spread_commit();
  });
}

void catalog_replica::read_first() {
  if (std::exchange(is_reading_first_, true))
    return;
  const auto founding = context_.peers.registry->founding().id.value();
  const bool founds =
    context_.copy->all()->founding != founding && status_.first_voters.contains(context_.self());
  execute(
    founds ? catalog_command{found_cluster{founding, status_.first_nodes}}
           : catalog_command{revision_query{}},
    [this, founding, life = life_](const result<uint64_t>& answer) {
      if (life != life_)
        return;
      is_reading_first_ = false;
      const auto all = context_.copy->all();
      if (!answer || all->founding != founding)
        return;
      if (const auto* own = all->find(context_.self());
          own != nullptr
          && context_.own().disown_if_old_copy(directory_id{own->storage.id}, own->storage.version))
        return;
      status_.has_older_rules = all->format < node_list::first_format_with_current_rules;
      status_.first_read = status_.has_older_rules ? 0 : revision_;
      update_feature_gate(*all);
      mark_loaded();
    });
}

void catalog_replica::mark_loaded() {
  status_.is_loaded = true;
  context_.copy->set(status_);
  publish({.is_everything = true});
}

void catalog_replica::read_changes() {
  if (!handle_ || is_reading_ || (gauge_->committed == read_commit_ && waiting_.empty()))
    return;
  is_reading_ = true;
  // Read before the request: a later value may include entries that the answer lacks.
  const auto commit = gauge_->committed.load();
  request(local_, caf::infinite, caf::make_message(next_))
    .then(
      [this, life = life_, commit](changes& found) {
        if (life != life_)
          return;
        if (!found.has_more && !found.are_forgotten && !next_.after_name)
          read_commit_ = commit;
        if (found.revision >= next_.after_revision) // Otherwise the replica is replaying its log.
          take(found);
        is_reading_ = false;
        read_changes();
      },
      [this, life = life_](const caf::error&) { is_reading_ = is_reading_ && life != life_; });
}

void catalog_replica::take(changes& found) {
  if (found.are_forgotten) { // What changes while all groups are read is asked for afterwards.
    next_ = {found.revision, ""};
    return;
  }
  if (next_.after_name) {
    for (auto& [group, record] : found.groups) {
      gathered_.emplace(group, std::make_shared<const group_record>(*std::move(record)));
      next_.after_name = group;
    }
    if (found.has_more)
      return;
    next_.after_name.reset();
    take_nodes(std::move(found.all));
    context_.copy->set(std::exchange(gathered_, {}));
    return publish({.is_everything = true});
  }
  take_nodes(std::move(found.all));
  catalog_changed news;
  for (auto& [group, record] : found.groups) {
    context_.copy->set(group,
                       record ? std::make_shared<const group_record>(*std::move(record)) : nullptr);
    news.groups.push_back(std::move(group));
  }
  if (std::exchange(revision_, found.revision) != found.revision)
    publish(news);
  next_.after_revision = revision_;
  if (read_commit_ >= known_commit_ && !status_.is_loaded)
    mark_loaded();
  while (!waiting_.empty() && waiting_.begin()->first <= revision_) {
    const auto [on_done, number] = std::move(waiting_.extract(waiting_.begin()).mapped());
    on_done(number);
  }
}

void catalog_replica::take_nodes(node_list all) {
  auto& node = context_.node;
  if (all.founding == context_.peers.registry->founding().id.value()) {
    catalog_facts::storage_map storages;
    for (const auto& [id, record] : all.nodes)
      storages[node_id{id}] = {directory_id{record.storage.id}, record.storage.version};
    node.catalog_facts.set_storages(std::move(storages));
    update_feature_gate(all);
  }
  context_.copy->set(std::move(all));
}

void catalog_replica::update_feature_gate(const node_list& all) {
  feature_gate::catalog_evidence evidence;
  if (all.format >= 6)
    evidence.level = feature_level::release_0_4;
  for (const auto& [id, record] : all.nodes)
    if (status_.is_fresh() && record.state == node_state::joining) // An older copy may be wrong.
      evidence.never_run.insert(node_id{id});
  if (context_.peers.gate->set_evidence(evidence))
    send(context_.node.supervisor, node_level_heard{});
}

void catalog_replica::publish(const catalog_changed& x) {
  send(context_.replicas, x);
  for (const auto& router : context_.routers.all)
    send(router, x);
  send(context_.client, x);
  send(context_.reporter, x);
  send(context_.founder, x);
  send(context_.controller, x);
  send(context_.health, x);
}

} // namespace caucus::cluster
