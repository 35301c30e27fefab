#include "tests/cluster_sim/transfer_scenario.hpp"

#include <caf/event_based_actor.hpp>

namespace caucus::cluster_sim {

using namespace std::chrono_literals;

namespace {

constexpr uint64_t waiting_transfers_max = 2000;
constexpr uint64_t machines_max = 7;
constexpr uint64_t few_accounts = 1000;

uint32_t shards_for(uint64_t accounts) { return accounts <= few_accounts ? 4 : 32; }

program purse_program(uint64_t accounts) {
  const auto adjust = [accounts](node_options& x) {
    const uint64_t key = x.advertise->port;
    x.actor_memory_bytes = (accounts * 16 + 4096) << 2 * (key % 4);
    x.snapshot_entries = 60 + accounts / 100;
    x.snapshot_interval_ms = 1000;
    x.compare_entries = 50;
    x.workers = 1 + key % 3; // Each has a router and a relay.
    x.spare_segments = 0;
    x.segment_bytes = 256 << 10;
    x.proposal_timeout_ms = 4000;
    x.drain_timeout_ms = 0; // No time passes while a node loses power.
  };
  return {adjust, [accounts](node& on) {
            if (!on.offer_actors(purse_kind, make_purse(), {.shards = shards_for(accounts)}))
              throw violation{"the purses can't be offered"};
          }};
}

/// A replica that has lost its disk is a learner for a moment after it has caught up, and the
/// catalog may not have heard of the loss at all.
bool all_vote(const group_gauge& replica, const cluster::group_record& group) {
  const auto members = replica.members();
  return !replica.is_newcomer && members && !members->is_joint()
         && std::ranges::all_of(group.places, [&](const cluster::place& at) {
              return members->is_voter(node_id{at.node});
            });
}

/// Calls `done` with the result, or with nothing after an error.
template <class Result, class... Args>
void request_purse(caf::actor_system& system, const purse_actor& to,
                   const std::function<void(std::optional<int64_t>)>& done, Args... args) {
  system.spawn(
    [done, args...](caf::event_based_actor* self, const purse_actor& asked) {
      auto sent = self->request(asked, caf::infinite, args...);
      const auto fail = [done](const caf::error&) { done(std::nullopt); };
      if constexpr (std::is_void_v<Result>)
        sent.then([done] { done(0); }, fail);
      else
        sent.then([done](Result x) { done(x); }, fail);
    },
    to);
}

} // namespace

transfer_scenario::transfer_scenario(uint64_t seed, size how, tally& counts)
  : random_{seed},
    size_{how},
    shards_{shards_for(how.accounts)},
    counts_{counts},
    cluster_{seed, 5, true, purse_program(how.accounts)} {}

std::string transfer_scenario::shard(uint32_t number) const {
  return shard_name(purse_kind, {number, shards_});
}

uint64_t transfer_scenario::any_running() {
  const auto& all = cluster_.running();
  return *std::next(all.begin(), static_cast<ptrdiff_t>(random_.below(all.size())));
}

purse_actor transfer_scenario::purse_on(uint64_t key, uint64_t number) {
  return node{cluster_.node_of(key).shared_from_this()}.actor<purse_actor>(purse_kind,
                                                                           purse_name(number));
}

void transfer_scenario::run() {
  open_accounts();
  const auto end = cluster_.system().clock().now() + std::chrono::seconds{size_.seconds};
  while (cluster_.system().clock().now() < end) {
    if (random_.chance(12))
      cause_accident();
    advance_backup();
    pass(std::chrono::milliseconds{10 + random_.below(200)});
  }
  check_end();
}

void transfer_scenario::open_accounts() {
  if (!cluster_.pass_until([&] { return is_whole(); }, 30s))
    throw violation{"the shards aren't created"};
  const auto opened = std::make_shared<uint64_t>(0);
  for (uint64_t number = 0; number < size_.accounts; ++number) {
    request_purse<void>(
      cluster_.system(), purse_on(any_running(), number),
      [opened](const auto& x) { *opened += x ? 1 : 0; }, caf::open_atom{}, opening_cents);
    if ((number % 500 == 499 || number + 1 == size_.accounts)
        && !cluster_.pass_until([&] { return *opened == number + 1; }, 30s))
      throw violation{"the accounts can't be opened"};
  }
}

void transfer_scenario::pass(std::chrono::milliseconds time) {
  for (; time > 0ms; time -= 20ms) {
    for (auto count = random_.below(5); count > 0 && waiting_ < waiting_transfers_max; --count) {
      ++waiting_;
      // Few payees for each payer, so that the order of their payments matters.
      const auto from = random_.below(size_.accounts);
      const auto to = (from * 7 + random_.below(3)) % size_.accounts;
      request_purse<void>(
        cluster_.system(), purse_on(any_running(), from),
        [this](const auto& x) {
          --waiting_;
          ++counts_[x ? "transfers" : "transfers that failed or are unknown"];
        },
        caf::sub_atom{}, purse_name(to), static_cast<int64_t>(1 + random_.below(1000)));
    }
    // Stops halfway through what is due, so that accidents hit messages that are under way.
    cluster_.pass(20ms);
  }
  for (auto steps = random_.below(300); steps > 0 && cluster_.step(); --steps) {
  }
}

bool transfer_scenario::is_whole() {
  if (!off_.empty() || is_partitioned_)
    return false;
  for (const auto key : cluster_.running()) {
    const auto& parts = cluster_.node_of(key).parts();
    const auto& catalog = cluster_.catalog(key);
    const auto own = parts.reports->catalog_gauge();
    if (!catalog.status()->is_fresh() || catalog.shard_count(purse_kind) == 0 || !own
        || own->is_newcomer)
      return false;
    for (uint32_t number = 0; number < shards_; ++number) {
      const auto group = catalog.find(shard(number));
      const auto replica = parts.reports->board.find(shard(number));
      if (!group || group->is_moving() || group->needs_repair()
          || group->history.phase != cluster::group_phase::running
          || (group->on(cluster_.id_of(key)) != nullptr
              && (!replica || !all_vote(*replica, *group))))
        return false;
    }
  }
  return true;
}

void transfer_scenario::start_stopped_nodes() {
  for (const auto key : node_set{off_})
    if (cluster_.try_start(key, any_running()))
      off_.erase(key);
}

void transfer_scenario::cause_accident() {
  const auto key = any_running();
  const auto choice = random_.below(10);
  if (is_whole() && drained_ == 0 && choice < 3) {
    cluster_.power_off(key);
    cluster_.wipe(key);
    off_.insert(key);
    ++counts_["wiped disks"];
  } else if (is_whole() && choice < 6) {
    change_nodes();
  } else if ((!off_.empty() || is_partitioned_) && random_.chance(70)) {
    cluster_.network().heal_all();
    is_partitioned_ = false;
    start_stopped_nodes();
  } else if (random_.chance(50) && off_.size() < 2) {
    cluster_.power_off(key);
    off_.insert(key);
    ++counts_["power failures"];
  } else {
    cluster_.tell(key, "is cut off");
    for (const auto other : cluster_.running())
      if (other != key)
        cluster_.network().cut(node_id{cluster_.id_of(key)}, node_id{cluster_.id_of(other)});
    is_partitioned_ = true;
    ++counts_["partitions"];
  }
}

void transfer_scenario::change_nodes() {
  const auto key = any_running();
  const auto ignore = [](const auto&) {};
  if (drained_ != 0) {
    cluster_.service(key).submit(cluster::node_request::keep,
                                 cluster_.id_of(std::exchange(drained_, 0)), ignore);
  } else if (next_key_ <= machines_max && random_.chance(40)) {
    counts_["added nodes"] += cluster_.try_start(next_key_++, key) ? 1 : 0;
  } else {
    drained_ = any_running();
    cluster_.tell(drained_, "drains");
    cluster_.service(key).submit(cluster::node_request::drain, cluster_.id_of(drained_), ignore);
    ++counts_["drains"];
  }
}

void transfer_scenario::check_end() {
  cluster_.network().heal_all();
  is_partitioned_ = false;
  for (int attempts = 0; !off_.empty() && attempts < 20; ++attempts) {
    start_stopped_nodes();
    cluster_.pass(1s);
  }
  const auto any_gauge = [&](const auto& is_so) {
    return std::ranges::any_of(cluster_.running(), [&](uint64_t key) {
      return std::ranges::any_of(cluster_.node_of(key).parts().reports->actors->all(), is_so);
    });
  };
  const auto is_quiet = [&] {
    return waiting_ == 0 && is_whole() && !any_gauge([](auto& x) { return x->undelivered != 0; });
  };
  // A command whose caller has given up may still be executed, so it has to be quiet twice.
  for (int times = 0; times < 2; ++times) {
    cluster_.pass(5s);
    if (!cluster_.pass_until(is_quiet, 120s))
      throw violation{"messages stay undelivered, or the shards don't get all their replicas"};
  }
  if (any_gauge([](auto& x) { return x->dead_letters != 0; }))
    throw violation{"a payment came twice, early or not at all"};
  const auto sum = std::make_shared<std::pair<uint64_t, int64_t>>();
  for (uint64_t number = 0; number < size_.accounts; ++number) {
    request_purse<int64_t>(
      cluster_.system(), purse_on(any_running(), number),
      [sum](const auto& x) {
        *sum = {sum->first + (x ? 1 : 0), sum->second + x.value_or(0)};
      },
      caf::get_atom{});
    if ((number % 500 == 499 || number + 1 == size_.accounts)
        && !cluster_.pass_until([&] { return sum->first == number + 1; }, 30s))
      throw violation{"the accounts can't be read"};
  }
  if (sum->second != opening_cents * static_cast<int64_t>(size_.accounts))
    throw violation{"the total is " + std::to_string(sum->second)};
  check_digests();
}

void transfer_scenario::check_digests() {
  std::map<std::pair<uint32_t, uint64_t>, uint64_t> digests; // By shard and index.
  for (const auto key : cluster_.running())
    for (uint32_t number = 0; number < shards_; ++number) {
      const auto replica = cluster_.node_of(key).groups().find_group(shard(number));
      if (!replica)
        continue;
      const auto status = cluster_.status(*replica);
      const auto [known, is_first] = digests.try_emplace({number, status.applied}, status.digest);
      if (!status.fault.empty() || known->second != status.digest)
        throw violation{"the replicas of " + shard(number) + " differ: " + status.fault};
      counts_["compared replicas"] += is_first ? 0 : 1;
    }
}

} // namespace caucus::cluster_sim
