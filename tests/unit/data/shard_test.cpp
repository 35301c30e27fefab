#include "tests/unit/data/lone_shard.hpp"

namespace data_test {

namespace {

struct binder_shard : lone_shard {
  binder_shard() : lone_shard{table_for<binder<1>>()} { switch_to(table); }

  bool fill(int32_t first, int32_t count, uint32_t bytes = 1) {
    return send<&binder<1>::fill>("a", first, count, bytes).has_value();
  }
  void take(action what, const std::string& text = "", const std::string& actor = "a") {
    REQUIRE(send<&binder<1>::run>(actor, std::vector<step>{{what, 0, text}}, 0));
  }
  uint64_t size() {
    return classes::decode_element<uint64_t>(send<&binder<1>::size>("a").value_or(""));
  }
};

template <int Offset, uint32_t IndexVersion>
struct dial {
  std::optional<std::optional<int32_t>> nested;

  void touch() { nested.emplace(); }
  int32_t key() const { return Offset; }

  static void define(kind<dial>& all) {
    all.name("binder").template field<&dial::nested>("nested");
    all.template index<&dial::key>("key").version(IndexVersion);
    all.template message<&dial::touch>("touch");
  }
};

/// Version 2 moves its list into a collection.
template <int Version>
struct journal {
  std::conditional_t<Version == 1, std::vector<std::string>, stored_list<std::string>> lines;

  uint64_t add(int32_t count, uint32_t bytes) {
    while (count-- > 0)
      lines.push_back(std::string(bytes, 'x'));
    return lines.size();
  }
  void take(const std::vector<std::string>& old) {
    for (const auto& line : old)
      lines.push_back(line);
  }
  std::vector<std::string> give() const { return lines.first(lines.size()); }

  static void define(kind<journal>& all) {
    if constexpr (Version == 2)
      all.template removed<&journal::take, &journal::give>(1, 2);
    all.name("binder").template field<&journal::lines>("lines").since(Version);
    all.template message<&journal::add>("add");
  }
};

constexpr auto element_line = R"({"name":"a","collection":"notes","key":1,"value":{"text":"x"}})"
                              "\n";
constexpr auto state_line = R"({"name":"a","state":{"tags":[]}})"
                            "\n";

} // namespace

TEST_CASE_FIXTURE(binder_shard, "a call beyond a limit fails and changes nothing") {
  CHECK_FALSE(fill(0, 10'001));
  CHECK_FALSE(fill(0, 1, 256 << 10));
  CHECK_FALSE(fill(0, 100, 200 << 10));
  CHECK(size() == 0);
  for (int32_t i = 0; i < 3; ++i)
    CHECK(fill(10'000 * i, 10'000));
  CHECK(send<&binder<1>::read>("a", 0, 20'000));
  CHECK_THROWS_AS(send<&binder<1>::read>("a", 0, 20'001), std::length_error);
}

TEST_CASE_FIXTURE(
  binder_shard, "a new actor doesn't see the elements of an erased one, which are freed in steps") {
  fill(0, 10'000);
  SUBCASE("by itself") { take(action::vanish); }
  SUBCASE("by an operator") { REQUIRE(order(actor_action::erase, "a").ok()); }
  SUBCASE("by an import") { import_lines(state_line, 1, true); }
  fill(1, 1);
  CHECK(export_all() == std::string{element_line} + state_line);
  pass(2ms);
  restart();
  finish_background_work();
  CHECK(snapshot().size() < 1000);
  CHECK(size() == 1);
}

TEST_CASE_FIXTURE(binder_shard, "an index function that throws stops searches, but no command") {
  take(action::tag, "poison");
  CHECK_THROWS_WITH(entries(0), "index_failed");
  take(action::tag, "poison");
  take(action::tag, std::string(5000, 'x'));
  CHECK(entries(0) == std::set{std::string(1024, 'x') + "a"});
}

TEST_CASE("a state that JSON can't express is exported as it is stored") {
  lone_shard source{table_for<dial<1, 1>>()};
  lone_shard same{source.table};
  lone_shard other{table_for<journal<1>>()};
  for (auto* shard : {&source, &same, &other})
    shard->switch_to(shard->table);
  source.send<&dial<1, 1>::touch>("a");
  const auto lines = source.export_all();
  CHECK(lines.contains(R"("stored":)")); // JSON has only one null.
  CHECK(same.import_lines(lines, 1).imported == 1);
  CHECK(same.export_all() == lines);
  CHECK_THROWS_WITH(other.import_lines(lines, 1), doctest::Contains("has other fields"));
}

TEST_CASE("a changed index refuses searches until it has a new version") {
  lone_shard first{table_for<dial<1, 1>>()};
  first.switch_to(first.table);
  first.send<&dial<1, 1>::touch>("a");

  lone_shard changed{table_for<dial<2, 1>>()};
  changed.take_over(first);
  CHECK_THROWS_WITH(changed.entries(0), "index_outdated");
  lone_shard raised{table_for<dial<2, 2>>()};
  raised.take_over(first);
  raised.send<&dial<1, 1>::touch>("b");
  first.send<&dial<1, 1>::touch>("b");
  CHECK(raised.machine->digest() == first.machine->digest());
  first.take_over(raised); // The upgrade is withdrawn.
  CHECK_THROWS_WITH(first.entries(0), "index_outdated");
  CHECK(first.gauge().outdated_indexes == 1);
  REQUIRE(first.apply(encode_own(commands::refill_indexes, std::tuple{})).ok());
  first.finish_background_work();
  CHECK(first.entries(0).size() == 2);
  CHECK(first.gauge().outdated_indexes == 0);
  raised.switch_to(raised.table);
  CHECK_FALSE(first.restore(raised.snapshot()).ok());
  raised.finish_background_work();
  CHECK(raised.entries(0) == std::set{classes::encode_key(2) + "a", classes::encode_key(2) + "b"});
}

TEST_CASE_FIXTURE(binder_shard, "a cursor never skips changes") {
  CHECK_THROWS_WITH(read_feed({}), "feed_off");
  set_feed({true, 100, 3});
  const auto backup = snapshot();
  take(action::push);
  const auto cursor = read_feed({}).end;
  for (int i = 0; i < 3; ++i)
    take(action::push);
  pass(99s);
  CHECK(read_feed(cursor).changes.size() == 3);
  SUBCASE("too many") { take(action::push); }
  SUBCASE("too old") { pass(12s); }
  SUBCASE("off and on") {
    set_feed({});
    set_feed({true});
  }
  SUBCASE("restored") { REQUIRE(restore(backup).ok()); }
  SUBCASE("restored, with other changes") {
    REQUIRE(restore(backup).ok());
    take(action::push);
    take(action::push);
  }
  CHECK_THROWS_WITH(read_feed(cursor), "cursor_expired");
}

TEST_CASE_FIXTURE(binder_shard, "trimmed changes leave the snapshot") {
  set_feed({true, 0, 10});
  for (int i = 0; i < 2000; ++i)
    take(action::clear);
  CHECK(snapshot().size() < 10'000);
}

TEST_CASE_FIXTURE(binder_shard, "a large actor is exported as it was at its first page") {
  fill(0, 200);
  const auto before = export_all();
  CHECK(export_all([&] {
          take(action::clear);
          finish_background_work();
        })
        == before);
  fill(0, 200);
  auto& shard = dynamic_cast<actor_machine&>(*machine);
  ask<data::export_page>(commands::export_states, data::export_query{{}, 200}); // It is abandoned.
  for (const bool is_kept : {true, false}) {
    shard.drop_unused_copies();
    CHECK(shard.has_copies() == is_kept);
  }
  CHECK_THROWS_WITH(export_all([&] {
                      take(action::push);
                      restart();
                    }),
                    "export_failed");
}

TEST_CASE_FIXTURE(binder_shard,
                  "an imported actor appears whole, and a repeated part changes nothing") {
  import_lines(element_line, 1, true);
  restart();
  CHECK(export_all().empty());
  SUBCASE("in time") {
    CHECK(import_lines(state_line, 1, true, {1, "a", 1}).imported == 1);
    fill(2, 1);
    CHECK(import_lines(std::string{element_line} + state_line, 1, true).imported == 1);
    CHECK(import_lines(state_line, 2).kept == 1);
    CHECK(size() == 2);
  }
  SUBCASE("too late") {
    pass(2h);
    CHECK_THROWS_WITH(import_lines(state_line, 1, true, {1, "a", 1}), "import_interrupted");
  }
}

TEST_CASE_FIXTURE(binder_shard, "a state near its limit is imported in pieces") {
  take(action::tag, std::string(1'048'000, '\xff'));
  const auto lines = export_all();
  take(action::vanish);
  import_lines(lines, 1);
  CHECK((export_all() == lines));
}

TEST_CASE("a kind in the form with atoms is exported and imported") {
  const auto table = handlers::table_with_export(notebooks::make_notebook());
  lone_shard original{table};
  lone_shard copy{table};
  REQUIRE(original.command("a", notebooks::note_atom_v, std::string{"\xfe"}).ok());
  copy.switch_to(table);
  CHECK(copy.import_lines(original.export_all(), 1).imported == 1);
  CHECK(copy.read("a") == original.read("a"));
}

TEST_CASE("a field beyond the limits of a command moves into a collection") {
  lone_shard older{table_for<journal<1>>()};
  lone_shard newer{table_for<journal<2>>()};
  for (auto* x : {&older, &newer}) {
    x->switch_to(older.table);
    CHECK(x->send<&journal<1>::add>("a", 20'000, 1));
    CHECK(x->send<&journal<1>::add>("a", 1, 300'000));
  }
  CHECK(older.machine->digest() == newer.machine->digest());
  newer.switch_to(newer.table);
  CHECK(newer.send<&journal<1>::add>("a", 1000, 2000));
  CHECK(newer.send<&journal<1>::add>("a", 0, 0) == classes::encode_element(uint64_t{21'001}));
}

TEST_CASE_FIXTURE(binder_shard, "a scan finds a key that was added among erased ones") {
  const auto first_key = [&] {
    return classes::decode_element<contents>(send<&binder<1>::read>("a", 0, 100).value_or(""))
      .first.at(0)
      .first;
  };
  fill(0, 100);
  restart();
  for (int32_t key = 0; key < 90; ++key) {
    CHECK(first_key() == key);
    send<&binder<1>::run>("a", std::vector<step>{{action::erase, key, ""}}, key / 2);
  }
  for (const auto key : {70, 69, 20, 0}) {
    fill(key, 1);
    CHECK(first_key() == key);
  }
}

} // namespace data_test
