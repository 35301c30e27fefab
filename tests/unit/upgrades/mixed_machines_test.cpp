// Machines of an old and a new program execute the same log.

#include "actors/call/envelope.hpp"
#include "actors/modules/versions/commands.hpp"
#include "actors/modules/versions/conversion.hpp"
#include "actors/replicated/handles/version_gate.hpp"
#include "actors/shards/shard_names.hpp"
#include "actors/upgrades/group_version.hpp"
#include "tests/support/shop.hpp"
#include "tests/unit/named/golden_file.hpp"
#include "tests/unit/named/lone_machines.hpp"

namespace shops {

using namespace caucus;
using notebooks::lone_machine;
using notebooks::says;

TEST_SUITE_BEGIN("upgrades/machines");

namespace {

upgrades::version_record record_of(const handler_table& table,
                                   const upgrades::version_record& before = {}) {
  return upgrades::successor(before, upgrades::schema_of(table));
}

shared_bytes switch_to(const upgrades::version_record& x) {
  return encode_own(commands::switch_version, x);
}

struct mixed_group {
  explicit mixed_group(const std::string& name)
    : prefix{parse_shard_name(name) ? named_prefix("alice") : ""},
      older{name, 1 << 20, make_first().table()},
      newer{name, 1 << 20, make_second().table()} {}

  template <class Interface, class... Args>
  [[nodiscard]] shared_bytes request(const Args&... args) const {
    return shared_bytes::copy_of(prefix + std::string{payload_of<Interface>(args...).view()});
  }
  [[nodiscard]] shared_bytes old_order(int64_t cents) const {
    return request<first::shop_actor>(order_atom_v, first::item{cents});
  }
  [[nodiscard]] shared_bytes new_order(int64_t cents) const {
    return request<second::shop_actor>(order_atom_v, second::item{cents, "tea"});
  }
  /// Its new field has the initial value, so the old version can hold it.
  [[nodiscard]] shared_bytes unlabelled_order(int64_t cents) const {
    return request<second::shop_actor>(order_atom_v, second::item{cents});
  }
  /// Both have to give the same answer, and to reach the same state.
  apply_result apply(const shared_bytes& command) {
    const auto by_older = older.apply(command);
    auto by_newer = newer.apply(command);
    REQUIRE(by_older.ok() == by_newer.ok());
    CHECK((!by_older || by_older->view() == by_newer->view()));
    CHECK(older.machine->digest() == newer.machine->digest());
    return by_newer;
  }
  [[nodiscard]] std::string details() const {
    return *answer_of<std::string>(
      *newer.machine->query(request<second::shop_actor>(details_atom_v)));
  }

  const upgrades::version_record first_record = record_of(make_first().table());
  const upgrades::version_record second_record = record_of(make_second().table(), first_record);
  std::string prefix;
  lone_machine older;
  lone_machine newer;
};

const std::vector<std::string> plain_and_shard{"shop/main", "shop/@0-of-1"};

} // namespace

TEST_CASE("until the switch a new program does just what the old one does") {
  for (const auto& name : plain_and_shard) {
    mixed_group x{name};
    REQUIRE(x.apply(switch_to(x.first_record)).ok());
    for (const int64_t cents : {5, 7})
      CHECK(x.apply(x.old_order(cents)).ok());
    CHECK(says(x.apply(x.request<second::shop_actor>(audit_atom_v)), "doesn't have audit"));
    CHECK(says(x.apply(x.new_order(1)), "this version of the arguments of order(item)"));
    CHECK(says(x.newer.machine->query(x.request<second::shop_actor>(details_atom_v)), "details"));
    CHECK(x.apply(x.old_order(audited_cents)).ok());
    CHECK(
      x.apply(x.request<first::shop_actor>(pass_atom_v, std::string{"bob"}, first::item{3})).ok());
    CHECK(x.older.snapshot() == x.newer.snapshot());

    CHECK_THROWS_AS(static_cast<void>(x.older.apply(switch_to(x.second_record))), outdated_program);
    REQUIRE(x.newer.apply(switch_to(x.second_record)).ok());
    REQUIRE(x.newer.apply(switch_to(x.first_record)).ok()); // A late one changes nothing.
    CHECK(answer_of<second::bill>(*x.newer.apply(x.new_order(1)))->owed == 26);
    CHECK(x.details() == "tea,0");
    x.older.begin_anew();
    const auto refused = x.older.restore(x.newer.snapshot());
    CHECK((!refused && refused.reason().what.find("too old") != std::string::npos));
  }
}

TEST_CASE("a group with newer data is reported, and doesn't switch the other groups of its kind") {
  const auto programs =
    std::make_shared<upgrades::program_registry>(upgrades::program_registry::setup{});
  REQUIRE(programs->enter("shop", make_first().table()).ok());
  const auto newer = record_of(make_second().table(), record_of(make_first().table()));
  CHECK_FALSE(programs->open("shop", "shop/restored")->switch_to(newer).ok());
  CHECK(programs->find("shop")->unreadable_version == 2);
  CHECK(programs->find("shop")->agreed->record.serial == 0);
}

TEST_CASE("callers of a group that doesn't answer aren't told of a switch") {
  const auto table = make_first().table();
  const auto programs =
    std::make_shared<upgrades::program_registry>(upgrades::program_registry::setup{});
  REQUIRE(programs->enter("shop", table).ok());
  const auto version = programs->open("shop", "shop/main");
  const version_gate gate{table.rows, version};
  CHECK(gate.refusal_for_now().reason == errc::proposal_dropped);
  version->set_stalled(true);
  const auto refusal = gate.refusal_for_now();
  CHECK(refusal.reason == errc::no_leader);
  CHECK(refusal.detail.ends_with("(see caucus why)"));
  CHECK(refusal.detail.find("switch") == std::string::npos);
}

TEST_CASE("requests fit the version in force, although the next one has just been agreed") {
  const mixed_group x{"shop/main"};
  const auto table = make_second().table();
  const auto programs =
    std::make_shared<upgrades::program_registry>(upgrades::program_registry::setup{});
  REQUIRE(programs->enter("shop", table).ok());
  const auto version = programs->open("shop", "shop/main");
  const version_gate gate{table.rows, version};
  const auto converted = [&](shared_bytes payload) {
    command order{.payload = std::move(payload)};
    gate.convert({&order, 1});
    return std::string{order.payload.view()};
  };
  const messaging::envelope message{
    {.content = handlers::encode_message(nullptr, order_atom_v, second::item{5, "tea"})}};
  const auto delivery = encode_own(commands::deliver, messaging::delivery{1, 0, 1, {message}});

  REQUIRE(version->switch_to(x.first_record).ok());
  REQUIRE_FALSE(gate.holds_commands());
  programs->adopt("shop", x.second_record);
  CHECK(converted(x.unlabelled_order(5)) == x.old_order(5).view());
  CHECK(converted(x.new_order(5)) == x.new_order(5).view());
  CHECK(gate.holds_delivery(delivery));

  REQUIRE(version->switch_to(x.second_record).ok());
  CHECK(converted(x.unlabelled_order(5)) == x.unlabelled_order(5).view());
  CHECK_FALSE(gate.holds_delivery(delivery));
}

TEST_CASE("the first record undoes what a new program has added while it replayed an older log") {
  for (const auto& name : plain_and_shard) {
    mixed_group x{name};
    REQUIRE((x.older.apply(x.old_order(5)) && x.newer.apply(x.old_order(5))));
    REQUIRE(x.apply(switch_to(x.first_record)).ok());
    CHECK(x.older.restore(x.newer.snapshot()).ok());
    x.newer.now = x.older.now;
    CHECK(answer_of<first::bill>(*x.apply(x.old_order(1)))->owed == 6);
  }
}

TEST_CASE("a retry with an idempotency key is recognized across the switch") {
  mixed_group x{"shop/@0-of-1"};
  const auto keyed = [](const shared_bytes& request) {
    return shared_bytes::copy_of(keyed_prefix("key", 60'000) + std::string{request.view()});
  };
  REQUIRE(x.apply(switch_to(x.first_record)).ok());
  const auto converted =
    convert_request(make_second().table().rows, keyed(x.unlabelled_order(5)).view(), {{"item", 1}});
  REQUIRE(converted);
  CHECK(converted->view() == keyed(x.old_order(5)).view());
  CHECK(x.apply(*converted)->view().front() == 0);
  REQUIRE(x.newer.apply(switch_to(x.second_record)).ok());
  CHECK(x.newer.apply(keyed(x.unlabelled_order(5)))->view().front() == 1);
  CHECK(x.newer.apply(keyed(x.new_order(5)))->view().front()
        == 1); // As release 0.3.0 has answered.
  CHECK(x.newer.apply(keyed(x.new_order(6)))->view().front() == 2);
}

TEST_CASE("the switch and the snapshots that have a version keep their bytes") {
  for (const auto& [name, file] :
       {std::pair<std::string, std::string>{"shop/main", "group_with_version_1"},
        {"shop/@0-of-1", "shard_with_version_1"}}) {
    mixed_group x{name};
    auto record = x.second_record;
    record.program.sent = {
      handlers::hash_of("audit")}; // The other tests of this program send more.
    const auto command = switch_to(record);
    const std::vector<std::byte> bytes{command.span().begin(), command.span().end()};
    CHECK(notebooks::golden("switch_version_1.command", bytes) == bytes);
    REQUIRE((x.newer.apply(command) && x.newer.apply(x.new_order(5))));
    const auto snapshot = notebooks::golden(file + ".snapshot", x.newer.snapshot());
    CHECK(snapshot == x.newer.snapshot());
    x.newer.begin_anew();
    REQUIRE(x.newer.restore(snapshot).ok());
    CHECK(x.details() == "tea,0");
  }
}

/// Version 2 keeps the amount in another field. `Gives`: it can write version 1.
template <bool Gives>
struct till {
  int64_t tenths = 0;
};

template <class F, bool Gives>
auto inspect(F& f, till<Gives>& x) {
  const auto take = [&](int64_t cents) { x.tenths = 10 * cents; };
  const auto with = [&](auto old_field) {
    return versioned<2>(f, "shop", old_field, since<2>("tenths", x.tenths));
  };
  if constexpr (Gives)
    return with(removed<1, 2, int64_t>(take, [&] { return x.tenths / 10; }));
  else
    return with(removed<1, 2, int64_t>(take));
}

TEST_CASE_TEMPLATE("a removed field costs no data, and is written if the program says how", State,
                   till<true>, till<false>) {
  using till_actor = interface<caf::result<int64_t>(order_atom, first::item)>;
  const auto table = replicated<till_actor, State>()
                       .command([](State& x, order_atom, const first::item& what) {
                         return x.tenths += 10 * what.cents;
                       })
                       .table();
  mixed_group x{"shop/main"};
  lone_machine changed{"shop/main", 1 << 20, table};
  REQUIRE(changed.apply(switch_to(x.first_record)).ok());
  CHECK(answer_of<int64_t>(*changed.apply(x.old_order(5))) == 50);
  CHECK(answer_of<int64_t>(*changed.apply(x.old_order(2))) == 70);
  constexpr bool gives = std::is_same_v<State, till<true>>;
  CHECK(x.older.restore(changed.snapshot()).ok() == gives);
  CHECK(upgrades::version_terms::of(x.first_record, upgrades::schema_of(table), table)
          .unwritable.empty()
        == gives);
  if (gives)
    CHECK(answer_of<first::bill>(*x.older.apply(x.old_order(1)))->owed == 8);
}

TEST_SUITE_END();

} // namespace shops
