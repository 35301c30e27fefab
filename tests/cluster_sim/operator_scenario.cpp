#include "tests/cluster_sim/operator_scenario.hpp"

#include <caf/send.hpp>

namespace caucus::cluster_sim {

using namespace std::chrono_literals;

operator_scenario::operator_scenario(uint64_t seed, tally& counts)
  : random_{seed},
    counts_{counts},
    cluster_{seed, random_.chance(75) ? 3U : 5U, random_.chance(75),
             stamp_clients::make_program()} {}

operator_scenario::~operator_scenario() { // The clients' requests must end before they do.
  while (!cluster_.running().empty())
    cluster_.power_off(*cluster_.running().begin());
  cluster_.pass(10s);
}

std::vector<uint64_t> operator_scenario::choose(size_t count) {
  std::vector<uint64_t> left{cluster_.running().begin(), cluster_.running().end()};
  std::vector<uint64_t> chosen;
  while (chosen.size() < count && !left.empty()) {
    std::swap(left[random_.below(left.size())], left.back());
    chosen.push_back(left.back());
    left.pop_back();
  }
  return chosen;
}

void operator_scenario::run() {
  clients_.open_books();
  await_all_well();
  wrong_clock_ = choose(1).front();
  for (int round = 0; round < 2; ++round) {
    if (random_.chance(25)) {
      replace_disks_when_ready();
    } else {
      cause_accident();
      if (random_.chance(50))
        check_verdicts(choose(1).front());
      for (auto times = 1 + random_.below(2); times > 0; --times)
        stop_who_may();
    }
    check_verdicts(choose(1).front());
    end_faults();
    await_all_well();
  }
  if (const auto failed = clients_.stamp(choose(1).front(), clients_.groups()); !failed.empty())
    throw violation{"all is called well, but group " + *failed.begin() + " takes no command"};
  if (random_.chance(5))
    lose_all_snapshots();
}

void operator_scenario::start(uint64_t key) {
  const auto others = choose(1);
  if (cluster_.try_start(key, others.empty() ? key : others.front()))
    off_.erase(key);
  else
    off_.insert(key);
}

void operator_scenario::cause_accident() {
  if (random_.chance(40))
    set_wrong_clock(wrong_clock_);
  const auto keys = choose(1 + random_.below(2));
  switch (random_.below(6)) {
    case 0:
    case 1: return damage_snapshots(keys);
    case 2:
    case 3:
      for (const auto key : keys)
        spoil_disk(key);
      return;
    case 4: return restart_all();
    default:
      ++counts_["power failures"];
      cluster_.power_off(keys.front());
      off_.insert(keys.front());
      clients_.stamp_all_in_background(choose(1).front());
      cluster_.pass(100ms * random_.below(30));
  }
}

/// The node begins with that clock while its groups sleep, and then leads them.
void operator_scenario::set_wrong_clock(uint64_t key) {
  ++counts_["wrong clocks"];
  const auto error = std::array{48h, -48h, 1h, -1h}.at(random_.below(4));
  cluster_.tell(key, "has a clock that is ahead by hours: " + std::to_string(error.count()));
  cluster_.set_clock(key, error);
  if (random_.chance(80)) {
    cluster_.power_off(key);
    start(key);
  }
  await_all_well();
  for (const auto& group : clients_.groups())
    if (const auto replica = cluster_.node_of(key).groups().find_group(group))
      caf::anon_send(*replica, transfer_leadership{cluster_.id_of(key)});
  cluster_.pass(500ms);
  clients_.stamp(key, clients_.groups());
}

void operator_scenario::damage_snapshots(const std::vector<uint64_t>& keys) {
  for (const auto key : keys)
    cluster_.power_off(key);
  for (const auto key : keys) {
    counts_["damaged snapshots"] += cluster_.damage_snapshots(key);
    start(key);
  }
  cluster_.pass(100ms * random_.below(50));
}

void operator_scenario::spoil_disk(uint64_t key) {
  spoiled_.insert(key);
  const bool restarts = random_.chance(60);
  const auto write_a_while = [this] {
    for (int i = 0; i < 10; ++i) {
      clients_.stamp_all_in_background(choose(1).front());
      cluster_.pass(100ms);
    }
  };
  if (restarts) { // It will need snapshots.
    cluster_.power_off(key);
    write_a_while();
  }
  if (const auto fault = random_.below(4); fault == 0) {
    ++counts_["full disks"];
    cluster_.set_disk_full(key, true);
  } else if (fault == 1) {
    ++counts_["unreadable scratch files"];
    cluster_.fail_scratch_reads(key);
  } else {
    ++counts_["disks without room for files"];
    cluster_.leave_no_room_for_files(key);
  }
  if (restarts)
    start(key);
  write_a_while();
}

void operator_scenario::restart_all() {
  ++counts_["restarts of all nodes"];
  const auto keys = choose(SIZE_MAX);
  for (const auto key : keys)
    cluster_.power_off(key);
  cluster_.pass(100ms * random_.below(30));
  for (const auto key : keys) {
    start(key);
    cluster_.pass(100ms * random_.below(20));
  }
}

void operator_scenario::lose_all_snapshots() {
  ++counts_["losses of all snapshots"];
  damage_snapshots(choose(SIZE_MAX));
  cluster_.pass(5s);
  check_verdicts(choose(1).front());
}

void operator_scenario::stop_who_may() {
  constexpr uint64_t reserved_ms = 60'000;
  const auto keys = choose(1 + random_.below(2));
  const auto answers = std::make_shared<std::map<uint64_t, bool>>();
  for (const auto key : keys) // At the same moment.
    cluster_.service(key).submit(
      cluster::stop_question{{.node = node_id{cluster_.id_of(key)}}, reserved_ms},
      [this, answers, key](const result<stop_advice>& advice) {
        cluster_.tell(key, "may stop? " + (advice ? advice->explanation : advice.reason().what));
        answers->emplace(key, advice && advice->may_stop && advice->reserved_ms != 0);
      });
  if (!cluster_.pass_until([&] { return answers->size() == keys.size(); }, 30s))
    throw violation{"may-i-stop gets no answer"};
  group_set serving; // A disk may be about to fail for the next command, which nobody can know.
  for (const auto& group : clients_.groups())
    if (const auto verdict = verdict_on(keys.front(), group);
        spoiled_.empty() && verdict && verdict->health < health_state::unavailable)
      serving.insert(group);
  bool has_stopped = false;
  for (const auto& [key, may_stop] : *answers) {
    ++counts_[may_stop ? "stops that were allowed" : "stops that were refused"];
    if (!may_stop)
      continue;
    has_stopped = true;
    cluster_.power_off(key);
    off_.insert(key);
    if (random_.chance(40)) {
      ++counts_["disks replaced after a yes"];
      cluster_.wipe(key);
    }
  }
  if (has_stopped)
    check_still_serving(serving);
  for (const auto key : node_set{off_})
    if (random_.chance(70))
      start(key);
  cluster_.pass(100ms * random_.below(30));
}

void operator_scenario::replace_disks_when_ready() {
  for (const auto key : choose(SIZE_MAX)) {
    ++counts_["disks replaced after readiness"];
    cluster_.power_off(key);
    cluster_.wipe(key);
    for (int attempts = 0; attempts < 20 && !cluster_.is_running(key); ++attempts) {
      start(key);
      cluster_.pass(cluster_.is_running(key) ? 0ms : 500ms);
    }
    if (!cluster_.is_running(key))
      throw violation{"machine " + std::to_string(key) + " doesn't start on its new disk"};
    if (random_.chance(50))
      clients_.stamp_all_in_background(choose(1).front());
    if (!cluster_.pass_until([&] { return cluster_.node_of(key).pages().is_ready(); }, 120s))
      throw violation{"machine " + std::to_string(key) + " doesn't get ready on its new disk"};
  }
}

void operator_scenario::end_faults() {
  cluster_.tell(0, "the faults end");
  for (const auto key : std::exchange(spoiled_, {}))
    cluster_.set_disk_full(key, false);
  for (int attempts = 0; attempts < 20 && !off_.empty(); ++attempts) {
    for (const auto key : node_set{off_})
      start(key);
    cluster_.pass(500ms);
  }
  if (!off_.empty())
    throw violation{"machine " + std::to_string(*off_.begin()) + " doesn't start"};
}

} // namespace caucus::cluster_sim
