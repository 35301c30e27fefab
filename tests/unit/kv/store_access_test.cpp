// Tests of users and tokens in the replicated store, in virtual time.

#include "tests/unit/kv/watched_store.hpp"

using namespace kv;
using namespace std::chrono_literals;

namespace {

using user_change = enum access_change::kind;

/// A store with authentication, in which `ann` may use the keys from `a` up to `b`.
struct guarded_store : watched_store {
  const credentials root{.user = "root"};
  const credentials ann{.user = "ann"};

  explicit guarded_store(uint64_t seed = 1) : watched_store{{}, {}, seed} {
    send(rules_3_atom_v);
    change({user_change::add_user, "root"});
    change({user_change::grant_role, "root", "root"});
    change({user_change::add_user, "ann", "", "hash"});
    change({user_change::add_role, "", "staff"});
    change({user_change::grant_role, "ann", "staff"});
    change(about_keys(user_change::grant_permission));
    change({user_change::enable});
    nodes.advance(200ms);
  }

  static access_change about_keys(user_change kind) {
    return {.kind = kind, .role = "staff", .permission = {access_mode::read_write, "a", "b"}};
  }
  void change(const access_change& request) {
    REQUIRE(ask<change_answer>(root, request).error == store_error::none);
  }
  put_answer put_as(const credentials& caller, std::string key) {
    return ask<put_answer>(caller, within_atom_v, uint64_t{UINT64_MAX},
                           put_request{.key = std::move(key)});
  }
};

} // namespace

TEST_CASE("users are refused until the store has version 3 of its rules") {
  watched_store store{{}};
  const access_change change{user_change::add_role, "", "staff"};
  CHECK(store.ask<change_answer>(credentials{}, change).error == store_error::needs_rules_3);
  store.send(rules_3_atom_v);
  CHECK(store.ask<change_answer>(credentials{}, change).error == store_error::none);
}

TEST_CASE("the requests of older programs count as anonymous") {
  guarded_store store;
  CHECK(store.ask<put_answer>(put_request{.key = "a"}).error == store_error::user_empty);
  CHECK(store.ask<range_answer>(range_query{.key = "a"}).error == store_error::user_empty);
  CHECK(store.ask<erase_answer>(erase_request{.key = "a"}).error == store_error::user_empty);
  CHECK(store.ask<transaction_answer>(transaction{}).error == store_error::user_empty);
  CHECK(store.ask<leases_answer>(leases_atom_v).error == store_error::user_empty);
  CHECK(store.ask<lease_answer>(lease_atom_v, int64_t{1}).error == store_error::user_empty);
  CHECK(store.ask<lease_answer>(compact_atom_v, int64_t{1}).error == store_error::user_empty);
}

TEST_CASE("users and tokens survive snapshots and restarts, and a token expires when it is idle") {
  guarded_store store;
  for (const auto* digest : {"idle", "used"})
    REQUIRE(store.ask<change_answer>(login_request{"ann", "hash", digest, 60'000}).error
            == store_error::none);
  for (int i = 0; i < 130; ++i)
    store.put_as(store.root, "x");
  for (uint64_t id = 1; id <= 3; ++id) {
    store.crash(id);
    store.start(id);
    store.nodes.advance(4s);
  }
  CHECK(store.put_as({"idle"}, "a").error == store_error::none);
  CHECK(store.put_as({"idle"}, "b").error == store_error::permission_denied);
  store.send(token_atom_v, std::string{"used"}, int64_t{100'000});
  store.nodes.advance(60s);
  CHECK(store.put_as({"idle"}, "a").error == store_error::invalid_token);
  CHECK(store.put_as({"used"}, "a").error == store_error::none);
  store.nodes.advance(45s);
  CHECK(store.put_as({"used"}, "a").error == store_error::invalid_token);
}

TEST_CASE("no watch gets an event from after the revocation of its permission") {
  size_t events = 0;
  for (uint64_t seed = 1; seed <= 8; ++seed) {
    CAPTURE(seed);
    guarded_store store{seed};
    caucus::rng dice{seed};
    std::vector<std::shared_ptr<recording_sink>> sinks;
    for (uint64_t id = 1; id <= 3; ++id)
      sinks.push_back(store.watch(
        id, {watch_create{.keys = interval_of("a", "b"), .start_revision = 1}}, {"ann"}));
    const auto send_puts = [&] {
      for (auto count = 1 + dice.below(40); count > 0; --count) {
        store.send(store.root, within_atom_v, uint64_t{UINT64_MAX}, put_request{.key = "a"});
        store.nodes.advance(std::chrono::milliseconds{dice.below(3)});
      }
    };
    send_puts();
    const auto revoked_at =
      store
        .ask<change_answer>(store.root, guarded_store::about_keys(user_change::revoke_permission))
        .revision;
    send_puts();
    store.nodes.advance(1s);
    for (const auto& sink : sinks) {
      CHECK(sink->canceled() == 1);
      for (const auto revision : sink->revisions()) {
        REQUIRE(revision <= revoked_at);
        ++events;
      }
    }
  }
  CHECK(events > 100);
}

TEST_CASE("a watch that has fallen behind doesn't catch up after its permission is revoked") {
  guarded_store store;
  const auto sink = store.watch(2, {watch_create{.keys = interval_of("a", "b")}}, {"ann"});
  sink->is_stalled = true;
  for (int i = 0; i < 12; ++i) {
    store.ask<put_answer>(store.root, within_atom_v, uint64_t{UINT64_MAX},
                          put_request{.key = "a", .value = std::string(500'000, 'x')});
    store.nodes.advance(200ms);
  }
  const auto received = sink->revisions().size();
  REQUIRE(received < 12);
  store.change({user_change::delete_user, "ann"});
  store.put_as(store.root, "a");
  store.nodes.advance(1s);
  sink->drain();
  store.nodes.advance(1s);
  CHECK(sink->revisions().size() == received);
  CHECK(sink->canceled() == 1);
}

TEST_CASE("alarms stop puts or all use of keys until they are disarmed") {
  guarded_store store;
  const auto set_alarm = [&](const credentials& caller, alarm_type type, bool is_raised) {
    return store.ask<change_answer>(caller, alarm_change{{1, type}, is_raised}).error;
  };
  const auto read_error = [&] {
    return store
      .ask<range_answer>(store.ann, within_atom_v, uint64_t{1000}, range_query{.key = "a"})
      .error;
  };
  CHECK(set_alarm(store.ann, alarm_type::no_space, true) == store_error::permission_denied);
  set_alarm(store.root, alarm_type::no_space, true);
  CHECK(store.put_as(store.ann, "a").error == store_error::no_space);
  CHECK(read_error() == store_error::none);
  set_alarm(store.root, alarm_type::corrupt, true);
  CHECK(read_error() == store_error::corrupt);
  set_alarm(store.root, alarm_type::corrupt, false);
  set_alarm(store.root, alarm_type::no_space, false);
  CHECK(store.put_as(store.ann, "a").error == store_error::none);
}

TEST_CASE("the history can be limited to a number of revisions") {
  guarded_store store;
  store.send(retain_atom_v, int64_t{5});
  for (int i = 0; i < 20; ++i)
    store.put_as(store.ann, "a");
  const auto about = store.ask<store_about>(about_atom_v);
  CHECK(about.revision == 21);
  CHECK(about.compacted == 16);
}
