#include "tests/cluster_sim/scenario.hpp"

#include <sstream>

namespace caucus::cluster_sim {

using namespace std::chrono_literals;
using cluster::group_command;
using cluster::group_verb;

namespace {

constexpr size_t groups_max = 6;
constexpr size_t nodes_max = 6;

const cluster::callback<uint64_t> ignore_answer = [](const result<uint64_t>&) {};

} // namespace

scenario::scenario(uint64_t seed, tally& counts)
  : random_{seed},
    counts_{counts},
    deploys_{rng::mix(seed)},
    uses_init_{random_.chance(75)},
    has_upgrades_{deploys_.chance(40)},
    cluster_{seed, random_.chance(70) ? 5U : 3U, uses_init_, journal_program(deploys_.chance(50))},
    next_key_{cluster_.size() + 1} {}

void scenario::run() {
  for (int i = 0; i < 3; ++i)
    begin_group();
  // Some runs meet their first accident while the cluster and its groups are being founded.
  const bool begins_calmly = !uses_init_ || random_.chance(80);
  own_.fewest_voters = 1; // As for any new group.
  if (begins_calmly && !repair())
    return;
  bool is_alive = true;
  for (int round = 0; round < 2 && is_alive; ++round) {
    is_last_round_ = round == 1;
    if (is_last_round_ && deploys_.chance(50)) // The accidents may hit the balancer at its work.
      cluster_.pass(100ms * deploys_.below(40));
    run_accidents(2s + 100ms * random_.below(50));
    is_alive = repair();
  }
  if (is_alive)
    await_balance();
  if (is_alive && has_upgrades_)
    finish_upgrade();
  counts_["runs with balancing"] +=
    cluster_.log().find("event=balancing") != std::string::npos ? 1 : 0;
  checker_.check();
  checker_.check_at_end();
  check_log();
  counts_["acknowledged commands"] += checker_.acknowledged();
}

void scenario::check_log() const {
  std::istringstream lines{cluster_.log()};
  for (std::string line; std::getline(lines, line);) {
    // So a node finds that the catalog was recovered from less than it has. It reads it again.
    const bool may_differ = was_catalog_recovered_ && line.find(directory_name) != line.npos;
    if (line.find("invariant_violated") != line.npos
        || (line.find("history_differs") != line.npos && !may_differ))
      throw violation{"a node has logged a violated invariant: " + line};
    if (line.find("machine_failed") != line.npos && line.find("too old") == line.npos
        && line.find("event=quarantined") != line.npos)
      throw violation{"a replica has stopped: " + line};
  }
}

void scenario::run_accidents(std::chrono::milliseconds time) {
  for (; time > 0ms; time -= 100ms) {
    note_holders();
    if (random_.chance(15))
      cause_accident();
    if (has_upgrades_ && !cluster_.running().empty() && deploys_.chance(12))
      deploy();
    if (!cluster_.running().empty() && random_.chance(10))
      steer();
    if (!cluster_.running().empty() && random_.chance(70))
      clients_.write(any_of(cluster_.running()),
                     groups_.empty() || random_.chance(15) ? own_group : any_of(groups_).first,
                     [](const result<std::string>&) {});
    for (const auto& name : std::exchange(just_deleted_, {})) // Some nodes may not have heard.
      for (const auto key : cluster_.running())
        clients_.write(key, name, [](const result<std::string>&) {});
    cluster_.pass(random_.chance(20) ? 5ms : 100ms);
    checker_.check();
  }
  note_holders();
}

void scenario::cause_accident() {
  const auto& running = cluster_.running();
  const auto key = running.empty() ? 0 : any_of(running);
  switch (key == 0 ? 0 : random_.below(10)) {
    case 0:
    case 1:
    case 2:
      if (!off_.empty())
        restart(any_of(off_));
      return;
    case 3:
      cluster_.power_off(key);
      off_.insert(key);
      return;
    case 4:
    case 5: return lose_disks();
    case 6: return partition();
    case 7:
      if (!copies_.contains(key))
        copies_.emplace(key, disk_copy{cluster_.disk(key).image()});
      return;
    case 8: return put_back_old_copy();
    default:
      ++counts_["full disks"];
      full_.insert(key);
      return cluster_.set_disk_full(key, true);
  }
}

bool scenario::may_lose_disk(uint64_t key) const {
  // With --members, a majority of empty founders that meets nobody else founds a cluster again.
  return key != going_ && (uses_init_ || key > cluster_.size() || 2 * key < cluster_.size());
}

void scenario::lose_disks() {
  auto victims = cluster_.running();
  victims.insert(off_.begin(), off_.end());
  for (auto count = random_.chance(60) ? 1 : 1 + random_.below(3); count > 0; --count) {
    const auto key = any_of(victims);
    if (!may_lose_disk(key))
      continue;
    if (cluster_.is_running(key))
      cluster_.power_off(key);
    cluster_.wipe(key);
    copies_.erase(key);
    wiped_.insert(cluster_.id_of(key));
    off_.insert(key);
    ++counts_["lost disks"];
  }
  if (random_.chance(50)) // Before those that have the data come back.
    for (const auto key : node_set{off_})
      if (wiped_.contains(cluster_.id_of(key)))
        restart(key);
}

void scenario::restart(uint64_t key) {
  if (full_.erase(key) != 0)
    cluster_.set_disk_full(key, false);
  const auto via = cluster_.running().empty() ? key : any_of(cluster_.running());
  if (cluster_.try_start(key, via) || (key == going_ && is_removed(key)))
    off_.erase(key);
  note_holders();
}

bool scenario::is_removed(uint64_t key) {
  const auto& running = cluster_.running();
  return std::any_of(running.begin(), running.end(), [&](uint64_t other) {
    return cluster_.catalog(other).all()->removed.contains(cluster_.id_of(key));
  });
}

void scenario::partition() {
  cluster_.network().heal_all();
  is_partitioned_ = !is_partitioned_;
  if (!is_partitioned_)
    return cluster_.tell(0, "the network heals");
  ++counts_["partitions"];
  const auto side = random_.next();
  for (uint64_t a = 1; a < next_key_; ++a)
    for (uint64_t b = a + 1; b < next_key_; ++b)
      if ((side >> a & 1) != (side >> b & 1)) {
        cluster_.tell(0, "cut " + std::to_string(a) + " from " + std::to_string(b));
        cluster_.network().cut(node_id{a}, node_id{b});
      }
}

/// Only peers can tell that a copy is old. So all of them are there, and have seen a later start.
void scenario::put_back_old_copy() {
  if (copies_.empty() || is_partitioned_ || !off_.empty() || !wiped_.empty())
    return;
  const auto [key, copy] = any_of(copies_);
  if (!copy.is_outdated || !may_lose_disk(key) || !cluster_.is_running(key))
    return;
  cluster_.power_off(key);
  cluster_.put_back(key, copy.image);
  copies_.erase(key);
  wiped_.insert(cluster_.id_of(key));
  off_.insert(key);
  restart(key);
  ++counts_["old copies of disks"];
}

void scenario::steer() {
  const auto choice = random_.below(6);
  if (choice == 0)
    return change_nodes();
  if (choice <= 2 || groups_.empty())
    return begin_group();
  const auto name = any_of(groups_).first;
  if (choice == 3 || (choice == 4 && is_partitioned_))
    return delete_group(name);
  cluster_.tell(0, "closes " + name);
  cluster_.service(any_of(cluster_.running()))
    .submit(group_command{group_verb::close, name}, ignore_answer);
}

void scenario::begin_group() {
  if (groups_.size() >= groups_max)
    return;
  const auto name = std::string{placed_kind} + "/" + std::to_string(++next_group_);
  cluster_.tell(0, "begins " + name);
  groups_[name].fewest_voters = 1; // A founder that misses the founding has no vote at first.
  cluster_.service(any_of(cluster_.running()))
    .submit(group_command{group_verb::begin, name}, ignore_answer);
}

void scenario::delete_group(const std::string& name) {
  const auto key = any_of(cluster_.running());
  const auto known = cluster_.catalog(key).find(name);
  if (!known)
    return;
  cluster_.tell(key, "deletes " + name);
  groups_.at(name).is_deletion_requested = true;
  ++deletions_under_way_;
  cluster_.service(key).submit(
    group_command{group_verb::erase, name},
    [this, name, incarnation = known->incarnation()](const result<uint64_t>& x) {
      --deletions_under_way_;
      if (!x)
        return;
      checker_.on_deleted(name, incarnation);
      just_deleted_.push_back(name);
      ++counts_["deletions"];
    });
}

void scenario::change_nodes() {
  const auto key = any_of(cluster_.running());
  const auto nodes = cluster_.running().size() + off_.size();
  if (nodes < nodes_max && random_.chance(40)) {
    // If the start fails, the machine is given up: an id that it may have got stays unused.
    counts_["joins"] += cluster_.try_start(next_key_++, key) ? 1 : 0;
    return;
  }
  if (going_ != 0 || nodes < 5 || cluster_.running().size() < 2)
    return;
  going_ = key;
  how_going_ = static_cast<cluster::node_request>(random_.below(3));
  cluster_.tell(key, "is emptied, by request " + std::to_string(static_cast<int>(how_going_)));
  copies_.erase(key);
  if (how_going_ == cluster::node_request::remove) {
    cluster_.power_off(key);
    wiped_.insert(cluster_.id_of(key));
  }
  cluster_.service(witness()).submit(how_going_, cluster_.id_of(key), ignore_answer);
}

void scenario::note_holders() {
  const auto note = [](group_notes& notes, const node_set& nodes, size_t voters) {
    notes.holders.insert(nodes.begin(), nodes.end());
    notes.fewest_voters = notes.fewest_voters == 0 ? voters : std::min(notes.fewest_voters, voters);
  };
  const auto note_record = [&](group_notes& notes, const cluster::group_record& record) {
    node_set nodes;
    for (const auto& at : record.places)
      nodes.insert(at.node);
    note(notes, nodes,
         record.is_moving() ? std::min(record.wanted.size(), record.voters().size())
                            : record.voters().size());
  };
  for (const auto key : cluster_.running()) {
    for (auto& [name, notes] : groups_) {
      if (const auto record = cluster_.catalog(key).find(name))
        note_record(notes, *record);
      const auto gauge = cluster_.node_of(key).parts().reports->board.find(name);
      if (gauge && gauge->is_newcomer)
        notes.voteless.insert(cluster_.id_of(key));
      else if (gauge)
        notes.voteless.erase(cluster_.id_of(key));
    }
    if (const auto record = cluster_.catalog(key).find(own_group))
      note_record(own_, *record);
    if (const auto members = cluster_.node_of(key).parts().reports->catalog_members();
        members && !members->voters.empty())
      for (const auto id : members->voters)
        note(catalog_, {id.value()}, members->voters.size());
  }
}

} // namespace caucus::cluster_sim
