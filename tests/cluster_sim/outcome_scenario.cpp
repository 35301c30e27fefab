#include "tests/cluster_sim/outcome_scenario.hpp"

#include "actors/shards/shard_names.hpp"
#include "tests/cluster_sim/diary.hpp"

#include <caf/send.hpp>

namespace caucus::cluster_sim {

using namespace std::chrono_literals;

namespace {

uint32_t diary_shards(uint64_t seed) { return seed % 3 == 0 ? 2 : 1; }

void choose_options(node_options& x, rng random) {
  x.segment_bytes = 64 << 10;
  x.spare_segments = 0;
  x.drain_timeout_ms = 0; // No time passes while a node loses power.
  x.election_ticks = 3;
  x.proposal_timeout_ms = 1500;
  x.snapshot_entries = 10 + random.below(100);
  x.snapshot_interval_ms = 200;
  if (random.chance(70)) // Outcomes have several parts.
    x.append_bytes_max = x.proposal_bytes_max = 1024;
  if (random.chance(70)) // These travel one by one.
    x.inflight_messages_max = 1;
  if (random.chance(40))
    x.uncommitted_bytes_max = 2048 + random.below(4096);
  if (random.chance(20))
    x.compress_bytes_min = 256;
}

program diary_program(uint64_t seed, const std::shared_ptr<run_book>& book) {
  rng random{rng::mix(seed)};
  const auto late_percent = random.chance(70) ? 1 + random.below(10) : 0;
  const auto adjust = [same = rng{random.next()}](node_options& x) { choose_options(x, same); };
  const auto offer = [seed](node& on) {
    if (const auto offered = on.offer_actors<diary>({.shards = diary_shards(seed)}); !offered)
      throw violation{offered.reason().what};
  };
  const auto make_probe = [=]() mutable {
    return make_diary_probe(book, random.next(), late_percent);
  };
  return {.adjust = adjust, .on_start = offer, .make_probe = make_probe};
}

/// It answers with the request's key, sooner or later.
testing::service_function make_provider(std::shared_ptr<run_book> book, rng random) {
  return [book = std::move(book), random](const testing::service_request& request) mutable {
    book->provider_keys.insert(request.key);
    return testing::service_answer{.body = '"' + request.key + '"',
                                   .delay = std::chrono::milliseconds{random.below(150)},
                                   .fault = random.chance(5) ? testing::service_fault::lost
                                                             : testing::service_fault::none};
  };
}

} // namespace

outcome_scenario::outcome_scenario(uint64_t seed, tally& counts, std::shared_ptr<run_book> book)
  : accident_scenario{seed, counts, diary_program(seed, book)}, book_{std::move(book)} {
  for (uint32_t number = 0; number < diary_shards(seed); ++number)
    shards_.push_back(shard_name("diary", {number, diary_shards(seed)}));
  cluster_.answer_calls("provider", make_provider(book_, rng{random_.next()}),
                        {.timeout = 200ms, .key_lifetime = 24h});
}

void outcome_scenario::run() {
  cluster_.pass(1500ms);
  send_some_calls(); // These wait for the founding of the shards.
  await_shards();
  for (int round = 0; round < 30; ++round) {
    send_some_calls();
    if (random_.chance(30))
      cause_trouble();
    cluster_.pass(std::chrono::milliseconds{random_.below(random_.chance(50) ? 20 : 400)});
  }
  cluster_.tell(0, "the faults end");
  heal();
  if (!cluster_.pass_until([this] { return judge_answers(); }, 60s))
    throw violation{"a call gets no answer"};
  check_log();
  book_->check_at_end(await_all_tasks(), counts_);
  checker_.check_at_end();
  check_order_of_calls();
  check_replicas();
  check_log();
}

void outcome_scenario::await_shards() {
  const auto all_vote = [this](const std::string& shard) {
    return std::ranges::all_of(cluster_.running(), [&](uint64_t key) {
      const auto replica = cluster_.node_of(key).parts().reports->board.find(shard);
      return replica && !replica->is_newcomer && replica->committed != 0;
    });
  };
  if (!cluster_.pass_until([&] { return std::ranges::all_of(shards_, all_vote); }, 30s))
    throw violation{"the shards aren't founded"};
}

uint64_t outcome_scenario::leader_of(const std::string& shard) {
  std::pair<uint64_t, uint64_t> term_and_key;
  for (const auto key : cluster_.running())
    if (const auto replica = cluster_.node_of(key).parts().reports->board.find(shard);
        replica && replica->role == raft::role::leader)
      term_and_key = std::max(term_and_key, {replica->term.load(), key});
  return term_and_key.second;
}

void outcome_scenario::send(node through, const std::string& name, bool is_query) {
  judge_answers(); // This call must see all that they have shown.
  auto sent = checker_.on_sent("diary/" + name, 0);
  cluster_.tell(through.id().value(),
                (is_query ? "reads " : "writes ") + sent.word + " in " + sent.group);
  const auto to = through.actor<diary>(name);
  auto answer = is_query ? to.send<&diary::read>() : to.send<&diary::write>(sent.word);
  calls_.push_back({std::move(sent), through.id(), is_query, std::move(answer)});
}

void outcome_scenario::send_some_calls() {
  const auto through = pick_node(random_.below(6));
  const auto name = std::to_string(random_.below(diary::count));
  for (auto count = 1 + random_.below(3); count > 0; --count) {
    send(through, name, random_.chance(20));
    for (auto steps = random_.below(10); steps > 0 && cluster_.step(); --steps) {
    }
  }
}

void outcome_scenario::cause_trouble() {
  const auto& shard = shards_[random_.below(shards_.size())];
  const auto leader = leader_of(shard);
  if (leader != 0 && random_.chance(60))
    interrupt_leader(shard, leader);
  else
    cause_accident();
}

void outcome_scenario::interrupt_leader(const std::string& shard, uint64_t leader) {
  auto& on = cluster_.node_of(leader);
  const auto replica = on.parts().reports->board.find(shard);
  while (replica->last == replica->committed && cluster_.step()) {
  }
  for (auto steps = random_.below(40); steps > 0 && cluster_.step(); --steps) {
  }
  if (const auto group = on.groups().find_group(shard); group && random_.chance(35)) {
    cluster_.tell(leader, "hands " + shard + " over");
    caf::anon_send(*group, transfer_leadership{});
    ++counts_["transfers of leadership"];
  } else if (cluster_.running().size() == node_count && random_.chance(20)) {
    cluster_.power_off(leader);
    ++counts_["power failures"];
  } else {
    isolate(leader);
  }
}

void outcome_scenario::isolate(uint64_t key) {
  const bool is_noticed = random_.chance(50);
  cluster_.tell(key, is_noticed ? "alone is cut off" : "alone is cut off, and nobody is told");
  auto& network = cluster_.network();
  network.heal_all();
  for (uint64_t other = 1; other <= node_count; ++other)
    if (other != key && is_noticed) {
      network.cut(node_id{key}, node_id{other});
    } else if (other != key) {
      network.silence(node_id{key}, node_id{other});
      network.silence(node_id{other}, node_id{key});
    }
  ++counts_["isolated leaders"];
}

} // namespace caucus::cluster_sim
