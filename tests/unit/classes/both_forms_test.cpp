#include "actors/messaging/formats.hpp"
#include "actors/shards/shard_names.hpp"
#include "actors/upgrades/layout.hpp"
#include "caucus/testing.hpp"
#include "tests/unit/classes/purse.hpp"
#include "tests/unit/named/lone_machines.hpp"

namespace class_tests {

/// One state with both an `inspect` and a `define`.
struct till {
  enum class colour : uint8_t { red, green };

  int32_t cents = 0;
  std::map<std::string, std::vector<std::optional<double>>> rates{{"a", {1.5, {}}}};
  std::tuple<colour, std::chrono::seconds, std::array<bool, 2>> others{
    colour::green, 3s, {true, false}};

  int32_t add(int32_t amount) { return cents += amount; }
  caucus::reply<int32_t> sub(caucus::call& call, int32_t amount);

  static void define(caucus::kind<till>& kind) {
    kind.name("tills").stored_as("till").shards(1);
    kind.field<&till::cents>("cents")
      .field<&till::rates>("rates")
      .field<&till::others>("others")
      .since(2);
    // The names of CAF's own atoms differ between its versions.
    kind.message<&till::add>(caucus::spelling::text_of_atom<caf::add_atom>());
    kind.message<&till::sub>("subtract")
      .stored_as(caucus::spelling::text_of_atom<caf::sub_atom>() + "(int32)");
  }
};

template <class F>
auto inspect(F& f, till& x) {
  return caucus::versioned<2>(f, "till", caucus::field("cents", x.cents),
                              caucus::field("rates", x.rates),
                              caucus::since<2>("others", x.others));
}

using till_actor = caucus::interface<caf::result<int32_t>(caf::add_atom, int32_t),
                                     caf::result<int32_t>(caf::sub_atom, int32_t)>;

// Each form sends its message in the other one's way.
caucus::reply<int32_t> till::sub(caucus::call& call, int32_t amount) {
  call.effects().tell(caucus::named<till_actor>("tills", "bank"), caf::add_atom_v, amount);
  call.timer("nothing").after<&till::add>(1s, 0);
  if (add(-amount) < 0)
    return caucus::refusal{"empty", "it is empty"};
  return cents;
}

auto make_till() {
  return caucus::replicated<till_actor, till>()
    .command([](till& x, caf::add_atom, int32_t amount) { return x.add(amount); })
    .command(
      [](till& x, caucus::effects& out, caf::sub_atom, int32_t amount) -> caf::result<int32_t> {
        caucus::call{out}.tell<&till::add>("bank", amount);
        out.after(1s, caf::add_atom_v, int32_t{0});
        if (x.add(-amount) < 0)
          return caucus::to_error({"empty", "it is empty"});
        return x.cents;
      });
}

TEST_CASE("both forms have the same bytes and the same layout") {
  const auto describe = [](const caucus::handler_table& table,
                           const caucus::type_versions& limits) {
    auto bytes = caucus::messaging::encode(caucus::upgrades::layout_of(table));
    REQUIRE_FALSE(table.state.save(table.state.make({}).get(), bytes, nullptr, &limits));
    REQUIRE_FALSE(table.state.outline(bytes, &limits));
    for (const auto& row : table.rows)
      bytes += row.name + row.result;
    return bytes;
  };
  const auto& of_class = caucus::handlers::table_of<till>();
  CHECK(describe(of_class, {}) == describe(make_till().table(), {}));
  CHECK(describe(of_class, {{"till", 1}}) == describe(make_till().table(), {{"till", 1}}));
  CHECK(describe(of_class, {{"till", 1}}) != describe(of_class, {}));
}

TEST_CASE(
  "refusals undo their commands from the switch on, and not in replays of earlier entries") {
  caucus::testing::cluster cluster{
    {.adjust = [](caucus::node_options& options) { options.compare_entries = 2; }}};
  cluster.offer_actors("tills", make_till(), {.shards = 1});
  SUBCASE("to a class") { cluster.offer_actors<till>(); }
  SUBCASE("with atoms") {
    cluster.offer_actors("tills", make_till().undoing_refusals(), {.shards = 1});
  }
  const auto check_code = [&](const char* code) {
    for (const auto& actor : {cluster.actor<till>("a"), cluster.actor<till>("b", 3)}) {
      const auto refused = actor.call<&till::sub>(1);
      CHECK(refused.message() == "it is empty");
      CHECK(refused.code() == code);
    }
  };
  for (const uint64_t id : {1U, 2U, 3U}) {
    check_code("");
    cluster.crash(id);
    cluster.start(id);
    cluster.advance(5s);
  }
  check_code("empty");
  const auto with_atoms =
    cluster.ask(cluster.node(1).actor<till_actor>("tills", "a"), caf::sub_atom_v, 1).error();
  CHECK(with_atoms == caf::sec::invalid_argument);
  CHECK(caucus::refusal_of(with_atoms) == caucus::refusal{"empty", "it is empty"});

  crash_all(cluster);
  cluster.advance(5s);
  CHECK(cluster.actor<till>("a").call<&till::add>(0) == -3);
  CHECK(cluster.actor<till>("b").call<&till::add>(0) == -3);
  CHECK(cluster.actor<till>("bank").call<&till::add>(0) == 6);
  CHECK(cluster.log().find("event=quarantined") == std::string::npos);

  cluster.offer_actors("tills", make_till().version(9), {.shards = 1});
  cluster.stop(1);
  CHECK_THROWS_WITH(cluster.start(1), doctest::Contains("undoing refused commands"));
}

TEST_CASE("a refusal can have the bytes of any former error") {
  for (const caf::error& former : {caf::error{caf::sec::runtime_error},
                                   caf::make_error(caf::sec::bad_function_call, "a", "b")}) {
    std::string with_atoms;
    std::string of_class;
    caucus::handlers::write_error(former, with_atoms);
    caucus::classes::write_refusal(caucus::refusal_like(former, "own"), of_class);
    CHECK(of_class == with_atoms + caucus::messaging::encode(std::string{"own"}, uint16_t{422}));

    caf::error received;
    caucus::archive_reader from{std::string_view{of_class}.substr(1)};
    REQUIRE_FALSE(caucus::handlers::read_error(from, received));
    CHECK(received.code() == former.code());
    CHECK(caucus::refusal_of(received)
          == caucus::refusal{"own", former.context().empty() ? "" : "a, b"});
  }
}

/// A conversion that has forgotten two fields and a message.
struct careless_till {
  int32_t cents = 0;

  int32_t add(int32_t amount) { return cents += amount; }
  int32_t sub(int32_t amount) { return cents -= amount; }

  static void define(caucus::kind<careless_till>& kind) {
    using caucus::spelling::text_of_atom;
    kind.name("tills").stored_as("till", 2).field<&careless_till::cents>("cents");
    kind.message<&careless_till::add>(text_of_atom<caf::add_atom>());
    kind.message<&careless_till::sub>("subtract");
  }
};

TEST_CASE("a class that lacks a message of the form with atoms is refused") {
  caucus::testing::cluster cluster{
    {.nodes = 1, .adjust = [](caucus::node_options& options) { options.snapshot_entries = 20; }}};
  cluster.offer_actors("tills", make_till(), {.shards = 1});
  for (int i = 0; i < 50; ++i)
    REQUIRE(cluster.actor<till>(std::to_string(i)).call<&till::add>(5));
  cluster.advance(5s);
  cluster.stop(1);
  cluster.offer_actors<careless_till>();
  CHECK_THROWS_WITH(cluster.start(1), doctest::Contains("lacks 1 of the messages"));

  cluster.offer_actors("tills", make_till(), {.shards = 1});
  cluster.start(1);
  CHECK(cluster.actor<till>("0").call<&till::add>(1) == 6);
}

TEST_CASE("a snapshot without a recorded layout refuses a class that has other fields") {
  const auto shard_with = [](caucus::handler_table table) {
    return std::make_unique<notebooks::lone_machine>(caucus::shard_name("tills", {0, 1}), 1 << 20,
                                                     std::move(table));
  };
  const auto with_atoms = shard_with(make_till().table());
  const auto addition = caucus::payload_of<till_actor>(caf::add_atom_v, int32_t{5});
  const auto request = caucus::named_prefix("anna") + std::string{addition.view()};
  REQUIRE(with_atoms->apply(caucus::shared_bytes::copy_of(request)).ok());
  const auto stored = with_atoms->snapshot();
  CHECK(shard_with(caucus::handlers::table_of<till>())->restore(stored).ok());
  const auto refused = shard_with(caucus::handlers::table_of<careless_till>())->restore(stored);
  REQUIRE_FALSE(refused.ok());
  CHECK(refused.reason().what.contains("can't read the stored actors"));
}

} // namespace class_tests
