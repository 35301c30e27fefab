#include "actors/cluster/rules/group_health.hpp"
#include "tests/cluster_sim/scenario.hpp"

namespace caucus::cluster_sim {

using namespace std::chrono_literals;
using cluster::group_command;
using cluster::group_verb;

namespace {

/// How often the operator repeats what fails, a second apart.
constexpr int attempts = 8;

std::string describe(const result<cluster::recovery_plan>& plan) {
  if (!plan)
    return plan.reason().what;
  std::string text;
  for (const auto& [id, log] : plan->replicas)
    text += cluster::node_name(id) + " has " + std::to_string(log.last) + "; ";
  return text + "chosen: " + std::to_string(plan->survivor);
}

std::string describe(const cluster::catalog_copy::group_ptr& record) {
  if (!record)
    return "(no record)";
  auto text = "(state " + std::to_string(static_cast<int>(record->state)) + ", phase "
              + std::to_string(static_cast<int>(record->history.phase)) + ", on";
  for (const auto& at : record->places)
    text += " " + std::to_string(at.node) + (at.is_arriving ? "+" : "")
            + (at.state == cluster::replica_state::missing ? "?" : "");
  return text + ", moves to " + cluster::list_nodes(record->wanted) + ")";
}

} // namespace

uint64_t scenario::witness() const {
  const auto& running = cluster_.running();
  return *std::find_if(running.begin(), running.end(),
                       [this](uint64_t key) { return key != going_; });
}

bool scenario::may_be_lost(const group_notes& notes) const {
  const auto lost = std::count_if(wiped_.begin(), wiped_.end(), [&](uint64_t id) {
    return notes.holders.empty() || notes.holders.contains(id);
  });
  const auto voteless = std::count_if(notes.voteless.begin(), notes.voteless.end(),
                                      [&](uint64_t id) { return !wiped_.contains(id); });
  return lost != 0 && 2 * static_cast<size_t>(lost + voteless) >= notes.fewest_voters;
}

bool scenario::repair() {
  cluster_.tell(0, "the faults end");
  cluster_.network().heal_all();
  is_partitioned_ = false;
  for (const auto key : std::exchange(full_, {}))
    cluster_.set_disk_full(key, false);
  if (has_upgrades_ && has_switched()) // As their errors tell the operator.
    upgrade_all();
  if (!start_all() || !repair_catalog()) {
    ++counts_["clusters that are lost"];
    return false;
  }
  if (going_ != 0 && how_going_ == cluster::node_request::remove)
    static_cast<void>(cluster_.submit<uint64_t>(witness(), how_going_, cluster_.id_of(going_)));
  // One that is late would hit the group that is restored under its name.
  cluster_.pass_until([this] { return deletions_under_way_ == 0; }, 10s);
  check_own_group();
  // A group may have begun after its request was given up, or have come back with the catalog.
  for (const auto& [name, record] : cluster_.catalog(witness()).list(placed_kind, "", SIZE_MAX))
    groups_.try_emplace(name, group_notes{.is_deletion_requested = true});
  for (const auto before = groups_; const auto& [name, notes] : before)
    repair_group(name);
  finish_node_change();
  retire_forgotten_nodes();
  await_all_replicas();
  for (auto& [key, copy] : copies_) // All peers see the node's next start.
    if (cluster_.is_running(key) && !std::exchange(copy.is_outdated, true)) {
      cluster_.power_off(key);
      off_.insert(key);
      start_all();
      cluster_.pass(1s);
    }
  wiped_.clear();
  for (auto& [name, notes] : groups_)
    notes = {.backup = std::move(notes.backup)};
  own_ = catalog_ = {};
  return true;
}

bool scenario::start_all() {
  cluster_.pass(100ms);
  for (const auto key : node_set{cluster_.running()}) // As their error tells the operator.
    if (cluster_.health(key).reason.find("is an old copy") != std::string::npos) {
      cluster_.power_off(key);
      off_.insert(key);
    }
  for (int i = 0; i < 4 * attempts && !off_.empty(); ++i) {
    for (const auto key : node_set{off_})
      restart(key);
    cluster_.pass(200ms);
  }
  if (!off_.empty() && !may_be_lost(catalog_))
    throw violation{"machine " + std::to_string(*off_.begin()) + " doesn't start"};
  return off_.empty();
}

bool scenario::repair_catalog() {
  for (int i = 0; i < attempts; ++i) {
    const auto read = cluster_.submit<uint64_t>(witness(), cluster::lookup{});
    note_holders();
    if (read)
      return true;
    if (!may_be_lost(catalog_))
      continue;
    for (const auto key : cluster_.running()) {
      const auto plan = cluster_.submit<cluster::recovery_plan>(
        key, cluster::recovery_request{std::string{directory_name}, true});
      cluster_.tell(key, "recovers the catalog: " + describe(plan));
      if (plan && plan->is_done) {
        ++counts_["recoveries of the catalog"];
        was_catalog_recovered_ = true;
        break;
      }
    }
  }
  const auto has_catalog = [this](uint64_t key) {
    return !wiped_.contains(cluster_.id_of(key)) && !is_removed(key)
           && cluster_.catalog(key).all()->format >= 2;
  };
  if (!may_be_lost(catalog_)
      || std::any_of(cluster_.running().begin(), cluster_.running().end(), has_catalog))
    throw violation{"the catalog doesn't serve again"};
  return false;
}

result<std::string> scenario::write_patiently(const std::string& name) {
  const bool is_own = name == own_group;
  result<std::string> answer = error{};
  for (int i = 0; i < attempts && !answer; ++i) {
    auto record = cluster_.catalog(witness()).find(name);
    if (!is_own
        && (!record
            || record->state == cluster::group_state::deleting
            // A recovered catalog may take a group for lost until the nodes have reported it.
            || (cluster::is_lost(*cluster_.catalog(witness()).all(), *record)
                && (!was_catalog_recovered_ || i > 1))))
      break;
    if (record && record->state != cluster::group_state::open)
      static_cast<void>(
        cluster_.submit<uint64_t>(witness(), group_command{group_verb::begin, name}));
    answer = clients_.write_and_wait(is_own ? any_of(cluster_.running()) : witness(), name);
    if (!answer)
      cluster_.pass(1s);
    note_holders();
  }
  return answer;
}

void scenario::check_own_group() {
  is_own_group_lost_ = is_own_group_lost_ || may_be_lost(own_);
  if (is_own_group_lost_)
    static_cast<void>(clients_.write_and_wait(witness(), own_group)); // It may not begin again.
  else if (const auto answer = write_patiently(own_group); !answer)
    throw violation{"the programs' own group doesn't serve again: " + answer.reason().what};
}

void scenario::repair_group(const std::string& name) {
  auto& notes = groups_.at(name);
  if (notes.is_deletion_requested) {
    const auto is_gone = [&] { return !cluster_.catalog(witness()).find(name); };
    for (int i = 0; i < attempts && (i == 0 || !is_gone()); ++i)
      static_cast<void>(
        cluster_.submit<uint64_t>(witness(), group_command{group_verb::erase, name}));
    if (!is_gone())
      throw violation{"the deletion of group " + name + " doesn't end"};
    if (!notes.backup || !restore_group(name))
      groups_.erase(name);
    return;
  }
  if (const auto closed = cluster_.catalog(witness()).find(name);
      closed && closed->state == cluster::group_state::closed && !is_last_round_
      && !may_be_lost(notes))
    return; // It has to be repaired without being opened.
  const auto answer = write_patiently(name);
  const auto record = cluster_.catalog(witness()).find(name);
  if (answer) {
    for (const auto key : cluster_.running())
      if (!notes.backup && record->on(cluster_.id_of(key)) != nullptr && random_.chance(20))
        notes.backup = clients_.make_backup(key, name);
    return;
  }
  // A recovered catalog counts a group as founded, also one that was only about to begin.
  const bool may_be = may_be_lost(notes)
                      || (was_catalog_recovered_ && record
                          && checker_.history_of(name, record->incarnation()).empty());
  cluster_.tell(witness(), "finds " + name + " " + describe(record));
  if (!record && (notes.holders.empty() || may_be || was_catalog_recovered_))
    return static_cast<void>(groups_.erase(name)); // It never began, or its record was lost.
  if (!may_be)
    throw violation{"group " + name
                    + " has a majority, but doesn't serve: " + answer.reason().what};
  if (!cluster::is_lost(*cluster_.catalog(witness()).all(), *record))
    throw violation{"group " + name
                    + " neither serves nor counts as lost: " + answer.reason().what};
  ++counts_["lost groups"];
  revive_group(name);
}

void scenario::revive_group(const std::string& name) {
  auto& notes = groups_.at(name);
  for (int i = 0; i < attempts; ++i) {
    if (notes.backup && random_.chance(50) && restore_group(name))
      return;
    checker_.on_recovery_requested(name);
    const auto plan =
      cluster_.submit<cluster::recovery_plan>(witness(), cluster::recovery_request{name, true});
    cluster_.tell(witness(), "recovers " + name + ": " + describe(plan));
    counts_["recoveries of a group"] += plan ? 1 : 0;
    if (!plan && plan.reason().what.find("no node that answers") != std::string::npos) {
      notes.is_deletion_requested = true;
      return repair_group(name);
    }
    cluster_.pass(1s);
    if (write_patiently(name))
      return;
  }
  throw violation{"group " + name + " is lost, and no command brings it back"};
}

bool scenario::restore_group(const std::string& name) {
  auto& notes = groups_.at(name);
  const auto upload = random_.next();
  auto restored =
    cluster_.submit<uint64_t>(witness(), cluster::backup_part{upload, 0, notes.backup->file});
  if (restored)
    restored =
      cluster_.submit<uint64_t>(witness(), cluster::import_request{{.name = name}, upload});
  cluster_.tell(witness(), "restores " + name + ": " + (restored ? "" : restored.reason().what));
  if (!restored)
    return false;
  ++counts_["restores of a group"];
  checker_.on_restored(name, *restored, notes.backup->words);
  notes.is_deletion_requested = false;
  if (const auto answer = write_patiently(name); !answer)
    throw violation{"group " + name + " doesn't serve after its restore: " + answer.reason().what};
  return true;
}

void scenario::finish_node_change() {
  if (going_ == 0)
    return;
  const auto id = cluster_.id_of(going_);
  // Nothing can take a node out of the programs' own group once that has lost its majority.
  const bool stays = how_going_ == cluster::node_request::drain
                     || (is_own_group_lost_ && how_going_ == cluster::node_request::leave);
  const auto is_removed = [&] { return cluster_.catalog(witness()).all()->removed.contains(id); };
  static_cast<void>(
    cluster_.submit<uint64_t>(witness(), stays ? cluster::node_request::keep : how_going_, id));
  if (!stays && !is_own_group_lost_ && !cluster_.pass_until(is_removed, 60s))
    throw violation{"node " + std::to_string(id)
                    + " isn't removed: " + cluster_.catalog(witness()).all()->obstacle};
  counts_["removed nodes"] += is_removed() ? 1 : 0;
  if (is_removed() && cluster_.is_running(going_))
    cluster_.power_off(going_);
  going_ = 0;
}

void scenario::retire_forgotten_nodes() {
  if (!was_catalog_recovered_)
    return;
  cluster_.pass(1s);
  const auto all = cluster_.catalog(witness()).all();
  for (const auto key : node_set{cluster_.running()})
    if (all->find(cluster_.id_of(key)) == nullptr)
      cluster_.power_off(key);
}

void scenario::await_all_replicas() {
  std::string lacking;
  const auto is_whole = [&] {
    const auto all = cluster_.catalog(witness()).all();
    for (const auto& [name, notes] : groups_) {
      const auto record = cluster_.catalog(witness()).find(lacking = name);
      if (!record || record->is_moving() || cluster::intact_voters(*all, *record).size() < 3)
        return false;
    }
    for (const auto key : cluster_.running()) {
      const auto& parts = cluster_.node_of(key).parts();
      lacking = "of machine " + std::to_string(key);
      if (cluster_.catalog(key).all()->format < 2 || parts.node->catalog_facts.mark() == 0)
        return false;
    }
    return true;
  };
  // Replicas are reported as missing first. The catalog and the own group have no such record.
  cluster_.pass(wiped_.empty() ? 0s : 3s);
  if (!cluster_.pass_until(is_whole, 60s))
    throw violation{"group " + lacking + " doesn't get all its replicas: "
                    + describe(cluster_.catalog(witness()).find(lacking)) + " "
                    + cluster_.catalog(witness()).all()->obstacle};
}

} // namespace caucus::cluster_sim
