#include "actors/cluster/replica_set.hpp"

#include "actors/cluster/directory_search.hpp"
#include "actors/cluster/group_settings.hpp"
#include "actors/storage/snapshot_store.hpp"
#include "persistence/log/recalled_entries.hpp"

#include <caf/send.hpp>

namespace caucus::cluster {

using persistence::recovered_group;

void replica_set::remember(recovered_group stored) {
  const auto described = stored.descriptor;
  if (described.name.empty()) {
    nameless_.emplace(described.group, std::move(stored));
    return;
  }
  auto& here = replicas_[described.name] = {described.generation, described.uid.value()};
  if (here.since == 0)
    return;
  here.stored = std::make_unique<recovered_group>(std::move(stored));
  at_.node.unready.tell(described.name, unready_groups::lack::start);
}

void replica_set::offer(const std::string& kind, const handler_table& table) {
  offered_.emplace(kind, table);
  note_all();
}

std::set<std::string> replica_set::kinds() const {
  std::set<std::string> found;
  for (const auto& [kind, table] : offered_)
    found.insert(kind);
  return found;
}

void replica_set::note_all() {
  for (const auto& [name, here] : replicas_)
    note(name);
  for (const auto& [name, group] : at_.copy.groups())
    if (is_placed(group->generation) && group->on(at_.self()) != nullptr)
      note(name);
}

void replica_set::work() {
  constexpr int at_a_time = 128;
  if (!link_.is_loaded())
    return;
  for (int i = 0; i < at_a_time && !due_.empty(); ++i)
    tend(due_.extract(due_.begin()).value());
  if (!due_.empty() && !std::exchange(will_work_, true))
    at_.runner->post([this] {
      will_work_ = false;
      work();
    });
}

void replica_set::tend(const std::string& name) {
  using enum wal_release::fate;
  const auto group = at_.copy.find(name);
  const auto* wanted = group && is_placed(group->generation) ? group->on(at_.self()) : nullptr;
  const auto found = replicas_.find(name);
  if (found != replicas_.end()) {
    auto& here = found->second;
    const bool is_known = group && group->generation == here.generation;
    // Nothing is deleted only because the directory was lost, or a part of its log.
    const bool may_go = link_.is_fresh() && directory_mark_of(here.generation) == link_.mark()
                        && !at_.copy.all()->has_skipped(here.since);
    if (here.is_busy)
      return;
    if (may_go && !is_known)
      return release(name, deleted);
    if (may_go && here.since != 0 && (wanted == nullptr || wanted->since != here.since))
      return release(name, emptied);
    if (is_known && !group->runs())
      return here.is_open ? release(name, kept)
                          : at_.node.unready.tell(name, unready_groups::lack::nothing);
    if (here.stored && offered_.contains(kind_of(name)))
      return reopen(name, here, is_known ? group.get() : nullptr);
    if (here.since != 0 || !is_known)
      return;
  }
  if (wanted != nullptr && group->runs() && link_.is_fresh() && offered_.contains(kind_of(name)))
    create(name, *group);
}

replica_host::opening replica_set::opening_of(const std::string& name,
                                              const group_record* group) const {
  replica_host::opening how{offered_.at(kind_of(name)), at_.node.options};
  // Of thousands of groups most have a command now and then: heartbeats would cost more than those.
  how.options.quiesce_ticks = std::min<uint64_t>(how.options.quiesce_ticks, 2);
  if (group != nullptr && !group->settings.empty())
    if (auto own = with_settings(how.options, group->settings))
      how.options = *std::move(own);
  return how;
}

void replica_set::create(const std::string& name, const group_record& group) {
  const auto since = group.on(at_.self())->since;
  recovered_group made{
    .descriptor = {
      hash_group(name, group.generation), group.generation, name, replica_uid{since}, {}}};
  if (auto damaged = nameless_.extract(made.descriptor.group)) {
    damaged.mapped().descriptor = made.descriptor;
    remember(std::move(damaged.mapped()));
    return note(name);
  }
  auto how = opening_of(name, &group);
  how.is_new = true;
  // A lone founder would elect itself, also after its disk was lost and others have the group.
  const bool may_found =
    group.founders.size() > 1
    || (group.founders.size() == 1 && (group.places.size() == 1 || at_.node.past->is_first()));
  // Any other replica begins without members, and without a vote until the leader has taken it in.
  if (since == revision_of(group.generation) && !replicas_.contains(name) && may_found) {
    const auto all = at_.copy.all();
    address_book founders;
    for (const auto id : group.founders)
      founders[id] = all->find(id) != nullptr ? all->find(id)->address : "";
    made.descriptor.members =
      to_configuration(founders, {group.founders.begin(), group.founders.end()});
    how.leads_first = at_.self()
                      == *std::find_if(group.founders.begin(), group.founders.end(),
                                       [this](uint64_t id) { return is_alive(at_.node, id); });
  }
  if (const auto opened = at_.host.open_replica(made, how))
    replicas_[name] = {.generation = group.generation, .since = since, .is_open = true};
  else if (opened.reason().code != errc::stopping)
    complain(name, to_string(opened.reason()));
}

void replica_set::reopen(const std::string& name, replica& here, const group_record* group) {
  auto& stored = *here.stored;
  const auto opened = stored.damaged ? result<void>{*stored.damaged}
                                     : at_.host.open_replica(stored, opening_of(name, group));
  here.is_open = opened.ok();
  if (opened)
    return here.stored.reset();
  const auto permission = name + "@" + std::to_string(here.since);
  if (opened.reason().code == errc::wal_corrupt && at_.node.options.begin_anew.contains(permission))
    release(name, wal_release::fate::emptied);
  else if (opened.reason().code == errc::wal_corrupt)
    complain(name, to_string(opened.reason())
                     + "; if a majority of the other members has the group, start this node once "
                       "with --begin-anew "
                     + permission);
  else if (opened.reason().code != errc::stopping)
    complain(name, to_string(opened.reason()));
}

void replica_set::complain(const std::string& name, const std::string& why) {
  at_.node.unready.tell(name, unready_groups::lack::start);
  at_.node.log().error("group=" + name + " event=not_opened reason=\"" + why + "\"");
}

void replica_set::release(const std::string& name, wal_release::fate becomes) {
  auto& here = replicas_.at(name);
  here.is_busy = true;
  const persistence::group_descriptor empty{hash_group(name, here.generation), here.generation,
                                            name};
  const wal_release wish{empty, becomes,
                         [this, runner = at_.runner, becomes](const recovered_group& left) {
                           runner->post([this, left, becomes] { on_released(left, becomes); });
                         }};
  const auto tell_log = [wal = at_.node.wal, wish] { caf::anon_send(wal, wish); };
  if (std::exchange(here.is_open, false))
    at_.host.close_replica(name, tell_log);
  else
    tell_log();
}

void replica_set::on_released(recovered_group left, wal_release::fate became) {
  const auto name = left.descriptor.name;
  if (became != wal_release::fate::kept)
    caf::anon_send(at_.node.snapshots, snapshot_forget_all{left.descriptor.group});
  else if (const auto read = read_entries_of(left, at_.node.store->log()); !read)
    left.damaged = read.reason();
  if (became == wal_release::fate::deleted)
    replicas_.erase(name);
  else
    remember(std::move(left));
  at_.node.unready.tell(name, unready_groups::lack::nothing);
  note(name);
  work();
}

} // namespace caucus::cluster
