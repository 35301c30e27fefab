#include "tests/unit/cluster/placed_cluster.hpp"

namespace caucus::testing {

using namespace std::chrono_literals;

namespace {

uint64_t from_environment(const char* name, uint64_t otherwise) {
  const auto* text = std::getenv(name);
  return text != nullptr ? std::stoull(text) : otherwise;
}

/// Five to nine nodes. At most one of them is lost for good at a time; others crash meanwhile.
class churn {
public:
  churn(uint64_t seed, uint64_t groups)
    : random_{seed}, groups_(groups), x_{5, seed, [](node_options& with) {
                                           with.snapshot_entries = 20;
                                           with.segment_bytes = 256 << 10;
                                         }} {
    for (size_t i = 0; i < groups_.size(); ++i)
      x_.add(x_.begin(1, name_of(i)));
  }

  ~churn() {
    for (auto& x : groups_)
      x.handle = nullptr;
  }
  churn(const churn&) = delete;
  churn& operator=(const churn&) = delete;

  void go_on(std::chrono::seconds time) {
    for (const auto end = now() + time; now() < end;) {
      for (size_t i = 0; i < 3 + groups_.size() / 100; ++i)
        write(random_.below(groups_.size()));
      if (random_.chance(6))
        disturb();
      x_.network().redial();
      x_.advance(100ms);
    }
  }

  void finish() {
    x_.network().heal_all();
    for (const auto key : cluster::node_set{crashed_})
      restart(key);
    REQUIRE(crashed_.empty());
    check_all_answer();
    if (going_ != 0 && how_ != cluster::node_request::drain) {
      x_.advance(5s);
      wish(how_);
      x_.advance(1s);
    }
    const auto is_settled = [&] {
      const auto all = x_.books(witness()).all();
      return all->moving == 0
             && std::all_of(all->nodes.begin(), all->nodes.end(), [](const auto& node) {
                  return node.second.stays()
                         || (node.second.state == cluster::node_state::draining
                             && node.second.replicas == 0);
                });
    };
    REQUIRE_MESSAGE(x_.run_until(is_settled, 120s), x_.books(witness()).all()->obstacle);
    wait_for_balancer();
    size_t replicas = 0;
    for (const auto key : running_)
      replicas += x_.books(witness()).all()->find(x_.at(key).id().value()) != nullptr
                    ? x_.replicas_on(key)
                    : 0;
    CHECK(replicas == 3 * groups_.size());
    CHECK(x_.log().find("invariant_violated") == std::string::npos);
    CHECK(acknowledged_ > 100);
    MESSAGE(acknowledged_, " commands, ", x_.books(witness()).all()->removed.size(),
            " nodes removed");
  }

private:
  struct written {
    writers_actor handle;
    uint64_t least = 0; ///< The last count that was told.
    uint64_t most = 0;  ///< Commands that weren't refused.
    bool is_busy = false;
  };

  static std::string name_of(size_t group) { return "tally/" + std::to_string(group); }
  caf::actor_clock::time_point now() { return x_.system().clock().now(); }
  uint64_t any_of(const cluster::node_set& all) {
    return *std::next(all.begin(), static_cast<ptrdiff_t>(random_.below(all.size())));
  }
  /// The oldest node that runs and stays.
  uint64_t witness() {
    return *std::find_if(running_.begin(), running_.end(),
                         [&](uint64_t key) { return key != going_; });
  }
  /// Without waiting; null if the node hasn't heard of the group.
  writers_actor handle_on(uint64_t key, size_t group) {
    const auto known = x_.books(key).find(name_of(group));
    return known ? caf::actor_cast<writers_actor>(
             (*x_.node_of(key).cluster_service())
               ->make_handle(name_of(group), known->generation, make_writers_tally().table().rows))
                 : writers_actor{};
  }

  void write(size_t group) {
    auto& of = groups_[group];
    if (!of.handle)
      of.handle = handle_on(any_of(running_), group);
    if (!of.handle || std::exchange(of.is_busy, true))
      return;
    ++of.most;
    x_.send(of.handle, caf::add_atom_v, uint64_t{1}, [this, &of](const result<uint64_t>& told) {
      of.is_busy = false;
      if (!told) {
        of.most -= is_not_executed(told.reason().code) ? 1 : 0;
        of.handle = nullptr;
        return;
      }
      CHECK((*told > of.least && *told <= of.most));
      of.least = *told;
      ++acknowledged_;
    });
  }

  void check_all_answer() {
    const auto began = now();
    REQUIRE(x_.run_until([&] { return x_.books(witness()).size() == groups_.size(); }));
    size_t missing = groups_.size();
    for (size_t i = 0; i < groups_.size(); ++i)
      x_.send(handle_on(witness(), i), caf::get_atom_v, uint64_t{1},
              [&, i, least = groups_[i].least](const result<uint64_t>& told) {
                CHECK_MESSAGE((told && *told >= least && *told <= groups_[i].most), name_of(i),
                              ": ", (told ? "" : told.reason().what));
                --missing;
              });
    REQUIRE(x_.run_until([&] { return missing == 0; }));
    MESSAGE("all answered after ", (now() - began) / 1ms, " ms");
    CHECK((now() - began) / 1ms <= 4000); // An election timeout is 1 to 2 s.
  }

  /// A group has an extra replica while it moves. The balancer moves 20 replicas a second, so the
  /// limit lets it move each of them once.
  void wait_for_balancer() {
    const auto deadline = now() + 30s + std::chrono::seconds{3 * groups_.size() / 20};
    const auto& catalog = x_.books(witness());
    for (uint64_t version = 0; version != catalog.version(); x_.advance(15s)) {
      REQUIRE_MESSAGE((now() < deadline), "the balancer doesn't come to rest");
      version = catalog.version();
    }
  }

  void restart(uint64_t key) {
    if (x_.try_run(key, witness())) {
      crashed_.erase(key);
      running_.insert(key);
    }
  }
  void crash(uint64_t key) {
    x_.crash(key);
    running_.erase(key);
  }
  void wish(cluster::node_request what) {
    (*x_.node_of(witness()).cluster_service())->submit(what, going_id_, [](const auto&) {});
  }

  void disturb() {
    const auto key = any_of(running_);
    switch (random_.below(8)) {
      case 0:
        if (crashed_.size() < 2 && key != going_) {
          crash(key);
          crashed_.insert(key);
        }
        return;
      case 1:
      case 2:
        if (!crashed_.empty())
          restart(any_of(crashed_));
        return x_.network().heal_all();
      case 3: return x_.network().cut(x_.at(key).id(), x_.at(any_of(running_)).id());
      case 4:
        if (running_.size() + crashed_.size() < 9 && x_.try_run(next_key_, key))
          running_.insert(next_key_++);
        return;
      default: return going_ == 0 ? begin_to_empty(key) : follow_emptying();
    }
  }

  void begin_to_empty(uint64_t key) {
    going_ = key;
    going_id_ = x_.at(key).id().value();
    how_ = static_cast<cluster::node_request>(
      running_.size() + crashed_.size() > 5 ? random_.below(3) : 0);
    if (how_ == cluster::node_request::remove)
      crash(key);
    wish(how_);
  }

  void follow_emptying() {
    const auto all = x_.books(witness()).all();
    if (all->removed.contains(going_id_) && x_.is_running(going_))
      crash(going_);
    if (all->removed.contains(going_id_)
        || (how_ == cluster::node_request::drain && x_.at(witness()).keep(node_id{going_id_})))
      going_ = 0;
    else if (how_ != cluster::node_request::drain)
      wish(how_);
  }

  rng random_;
  std::vector<written> groups_;
  placed_cluster x_;
  cluster::node_set running_{1, 2, 3, 4, 5};
  cluster::node_set crashed_;
  uint64_t next_key_ = 6;
  uint64_t going_ = 0; ///< Is drained, leaves, or is lost.
  uint64_t going_id_ = 0;
  cluster::node_request how_{};
  uint64_t acknowledged_ = 0;
};

} // namespace

TEST_SUITE("cluster/churn") {

  // CAUCUS_SEED, CAUCUS_SEEDS, CAUCUS_GROUPS and CAUCUS_SECONDS choose other runs.
  TEST_CASE("each command is executed once while nodes join, drain, die, return and are replaced") {
    const auto first = from_environment("CAUCUS_SEED", 1);
    for (auto seed = first; seed < first + from_environment("CAUCUS_SEEDS", 2); ++seed) {
      CAPTURE(seed);
      churn run{seed, from_environment("CAUCUS_GROUPS", 12)};
      run.go_on(std::chrono::seconds{from_environment("CAUCUS_SECONDS", 60)});
      run.finish();
    }
  }
}

} // namespace caucus::testing
