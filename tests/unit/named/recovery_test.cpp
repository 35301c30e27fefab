// A single shard is recovered, deleted or restored while messages to and from it are under way.

#include "tests/unit/cluster/placed_cluster.hpp"
#include "tests/unit/named/notebook.hpp"

namespace notebooks {

using namespace std::chrono_literals;
using namespace caucus;

/// The only shard of `far` is on the nodes 1 to 3, and the group `near/one` is on 4 and 5.
struct split_cluster : testing::placed_cluster {
  split_cluster() : placed_cluster{5} {
    for (uint64_t key = 1; key <= 5; ++key)
      offer_on(key);
    near = must(at(4).begin_group<notebook_actor>("near/one", {.nodes = {node_id{4}, node_id{5}}}));
    far = at(4).actor<notebook_actor>("far", "x");
  }

  void offer_on(uint64_t key) {
    must(key <= 3 ? at(key).offer_actors("far", make_notebook(), {.shards = 1})
                  : at(key).offer("near", make_notebook()));
  }
  void tell(const notebook_actor& from, const string& to, const string& word) {
    caf::anon_send(from, tell_atom_v, to, word);
  }
  string read(const notebook_actor& actor) {
    std::optional<string> text;
    system().spawn(
      [&text](caf::event_based_actor* self, const notebook_actor& asked) {
        self->request(asked, caf::infinite, read_atom_v)
          .then([&text](const string& x) { text = x; },
                [&text](const caf::error& why) { text = words_of(why); });
      },
      actor);
    REQUIRE(run_until([&] { return text.has_value(); }));
    return *text;
  }
  uint64_t count_on(uint64_t key, std::atomic<uint64_t> actor_gauge::*what) {
    return (*node_of(key).parts().reports->actors->all().at(0)).*what;
  }

  notebook_actor near;
  notebook_actor far;
};

TEST_CASE_FIXTURE(split_cluster, "a shard is recovered from a survivor that lacks messages") {
  tell(near, "far:x", "a");
  tell(far, "near/one", "1");
  pass(6s);
  crash(3);
  tell(near, "far:x", "b");
  tell(far, "near/one", "2");
  pass(6s);
  REQUIRE(read(far) == "ab#sent=2");
  crash(1);
  crash(2);
  run(3);
  replace_disk(1);
  replace_disk(2);
  tell(near, "far:x", "c");
  for (uint64_t key = 1; key <= 3; ++key)
    offer_on(key);
  pass(8s);
  must(submit<cluster::recovery_plan>(4, cluster::recovery_request{"far/@0-of-1", true}));
  pass(8s);
  tell(near, "far:x", "d");
  tell(far, "near/one", "3"); // The old handle follows the shard.
  pass(3s);
  CHECK(read(far) == "ad#sent=2");
  CHECK(read(near) == "123#sent=4");
  CHECK(count_on(4, &actor_gauge::dead_letters) == 1);
  CHECK(count_on(4, &actor_gauge::undelivered) == 0);
}

TEST_CASE_FIXTURE(split_cluster, "messages to a deleted group become dead letters") {
  tell(far, "near/one", "1");
  pass(6s);
  must(at(4).delete_group("near/one"));
  tell(far, "near/one", "2");
  pass(8s);
  CHECK(count_on(1, &actor_gauge::dead_letters) == 1);
  near = must(at(4).begin_group<notebook_actor>("near/one", {.nodes = {node_id{4}, node_id{5}}}));
  tell(far, "near/one", "3");
  pass(3s);
  CHECK(read(near) == "3");
}

} // namespace notebooks
