#include "tests/unit/classes/purse.hpp"
#include <unordered_set>

namespace class_tests {

template <int Mistake>
struct faulty {
  int32_t count = 0;
  std::optional<int16_t> limit;

  void add() {}
  void remove() {}

  static void define(caucus::kind<faulty>& kind) {
    kind.name(Mistake == 1 ? "" : "faulty")
      .template field<&faulty::count>("count")
      .since(Mistake == 2 ? 0 : 1);
    if (Mistake != 3)
      kind.template field<&faulty::limit>(Mistake == 4 ? "count" : "limit");
    kind.template message<&faulty::add>(Mistake == 5 ? "a/b" : "add");
    kind.template message<&faulty::remove>(Mistake == 6 ? "add" : "remove");
    if (Mistake == 8)
      throw std::runtime_error{"no way"};
    if (Mistake == 7)
      kind.template message<&faulty::add>("other");
  }
};

struct holder {
  class secretive {
  public:
    static void define(caucus::fields<secretive>& type) {
      type.name("secretive").field<&secretive::first_>("first");
    }

  private:
    std::string first_;
    std::string second_;
  };

  std::map<int32_t, secretive> parts;

  static void define(caucus::kind<holder>& kind) {
    kind.name("holder").field<&holder::parts>("parts");
  }
};

struct counted {
  virtual ~counted() = default;
  int32_t uses = 0;
};
struct printable {
  virtual ~printable() = default;
};
struct plain_counted {
  int32_t uses = 0;
};
struct shared_counted : virtual plain_counted {};
struct nothing {};
struct padded_entry {
  char sort = 0;
  int64_t cents = 0;
};

/// Its flag fits into padding, and is private.
template <bool ListsFlag, class First, class Second = nothing, size_t Entries = 1>
class card : public First, public Second {
public:
  static void define(caucus::kind<card>& kind) {
    kind.name("card").template field<&card::owner_>("owner").template field<&card::uses>("uses");
    kind.template transient<&card::recent_>();
    if (ListsFlag)
      kind.template field<&card::is_frozen_>("is_frozen");
  }

private:
  bool is_frozen_ = false;
  std::string owner_;
  std::array<padded_entry, Entries> recent_;
};

template <class First, class Second = nothing, size_t Entries = 1>
void check_card() {
  simulated_cluster cluster{{.nodes = 1}};
  CHECK_THROWS_WITH((cluster.offer_actors<card<false, First, Second, Entries>>()),
                    doctest::Contains("leaves out a data member"));
  CHECK_NOTHROW((cluster.offer_actors<card<true, First, Second, Entries>>()));
}

TEST_CASE("a data member that define leaves out is refused in every sort of class") {
  check_card<plain_counted>();
  check_card<counted>();
  check_card<shared_counted>();
  check_card<counted, printable>();
  check_card<plain_counted, nothing, 10'000>();
}

TEST_CASE("the data of a class with an explicit constructor is measured, whatever its size") {
  struct large {
    explicit large() = default;
    std::array<char, 5000> bytes{};
  };
  using namespace caucus::classes;
  CHECK(data_amount<large>() == data_amount<lone_member<std::array<char, 5000>>>());
  CHECK(data_amount<lone_member<large>>() != 0);
}

struct receiver {
  struct unbuildable {
    unbuildable() { throw std::runtime_error{"no default"}; }
    static void define(caucus::fields<unbuildable>& type) { type.name("unbuildable"); }
  };

  void take(const unbuildable&) {}

  static void define(caucus::kind<receiver>& kind) {
    kind.name("receiver").message<&receiver::take>("take");
  }
};

TEST_CASE("a mistake in a define refuses the offer, and says what it is") {
  simulated_cluster cluster{{.nodes = 1}};
  using doctest::Contains;
  CHECK_THROWS_WITH(cluster.offer_actors<faulty<1>>(), Contains("doesn't call name()"));
  CHECK_THROWS_WITH(cluster.offer_actors<faulty<2>>(), Contains("count from 1"));
  CHECK_THROWS_WITH(cluster.offer_actors<faulty<3>>(), Contains("leaves out a data member"));
  CHECK_THROWS_WITH(cluster.offer_actors<faulty<4>>(), Contains("two fields with the name"));
  CHECK_THROWS_WITH(cluster.offer_actors<faulty<5>>(), Contains("the message 'a/b'"));
  CHECK_THROWS_WITH(cluster.offer_actors<faulty<6>>(), Contains("two of its messages are add"));
  CHECK_THROWS_WITH(cluster.offer_actors<faulty<7>>(), Contains("the same member function"));
  CHECK_THROWS_WITH(cluster.offer_actors<faulty<8>>(), Contains("define threw"));
  CHECK_THROWS_WITH(cluster.offer<holder>(), Contains("secretive::define leaves out"));
  CHECK_THROWS_WITH(cluster.offer_actors<receiver>(), Contains("a constructor threw"));
  CHECK_NOTHROW(cluster.offer_actors<faulty<0>>());
}

struct adder {
  uint64_t sum(uint64_t large, std::optional<uint8_t> small) const {
    return large + small.value_or(0);
  }

  static void define(caucus::kind<adder>& kind) { kind.name("adder").message<&adder::sum>("sum"); }
};

TEST_CASE("an integer that doesn't fit its parameter throws") {
  simulated_cluster cluster{{.nodes = 1}};
  cluster.spawn_replicated<adder>("one");
  const auto actor = cluster.group<adder>("one");
  CHECK(actor.call<&adder::sum>(1, 255) == 256);
  CHECK(actor.call<&adder::sum>(1, std::nullopt) == 1);
  static_assert(!caucus::classes::converts<double, std::optional<int16_t>>());
  static_assert(!caucus::classes::converts<std::pair<int, int>, std::pair<int16_t, uint32_t>>());
  CHECK_THROWS_AS(actor.call<&adder::sum>(1, 256), std::out_of_range);
  CHECK_THROWS_AS(actor.call<&adder::sum>(-1, 0), std::out_of_range);
  CHECK_THROWS_AS(actor.call<&adder::sum>(int64_t{-1}, 0), std::out_of_range);
}

struct price_1 {
  int32_t euros = 0;

  void raise() { ++euros; }

  static void define(caucus::kind<price_1>& kind) {
    kind.name("price").shards(1).field<&price_1::euros>("euros");
    kind.message<&price_1::raise>("raise");
  }
};

struct price_2 {
  int64_t cents = 0;

  void raise(const caucus::call& call) { cents += call.version() < 2 ? 100 : 1; }
  int64_t value() const { return cents; }
  void take_euros(int32_t euros) { cents = int64_t{euros} * 100; }
  int32_t give_euros() const { return static_cast<int32_t>(cents / 100); }

  static void define(caucus::kind<price_2>& kind) {
    kind.name("price").shards(1).removed<&price_2::take_euros, &price_2::give_euros>(1, 2);
    kind.field<&price_2::cents>("cents").since(2);
    kind.message<&price_2::raise>("raise");
    kind.message<&price_2::value>("value");
  }
};

TEST_CASE("a class replaces a field and gains a message in a rolling upgrade") {
  simulated_cluster cluster{strict()};
  cluster.offer_actors<price_1>();
  cluster.offer_actors<price_2>();
  for (const uint64_t id : {1U, 2U, 3U}) {
    for (int i = 0; i < 10; ++i)
      REQUIRE(cluster.actor<price_1>("tea").call<&price_1::raise>());
    CHECK(cluster.actor<price_2>("tea").call<&price_2::value>().is_not_executed());
    cluster.stop(id);
    cluster.start(id);
    cluster.advance(5s);
  }
  CHECK(cluster.actor<price_1>("tea").call<&price_1::raise>());
  CHECK(cluster.actor<price_2>("tea").call<&price_2::value>() == 3001);
  CHECK(cluster.log().find("event=quarantined") == std::string::npos);
}

/// Version 2 has a new timer, which its old message cancels and sets.
template <int Version>
struct door {
  int32_t openings = 0;

  int32_t open(caucus::call& call) {
    if constexpr (Version == 2) {
      call.timer("closing").cancel();
      call.timer("closing").after<&door::close>(1s);
    }
    return ++openings;
  }
  void close() { openings = 0; }

  static void define(caucus::kind<door>& kind) {
    kind.name("door").template field<&door::openings>("openings");
    kind.template message<&door::open>("open");
    if (Version == 2)
      kind.template message<&door::close>("close");
  }
};

TEST_CASE("a new named timer changes nothing until the switch, and neither does cancelling it") {
  simulated_cluster cluster{strict()};
  cluster.spawn_replicated<door<1>>("front");
  cluster.spawn_replicated<door<2>>("front");
  int32_t openings = 0;
  for (const uint64_t id : {1U, 2U, 3U}) {
    CHECK(cluster.group<door<1>>("front").call<&door<1>::open>() == ++openings);
    cluster.advance(10s);
    cluster.crash(id);
    cluster.start(id);
  }
  cluster.advance(10s);
  const auto front = cluster.group<door<2>>("front");
  CHECK(front.call<&door<2>::open>() == 4);
  cluster.advance(2s);
  CHECK(front.call<&door<2>::open>() == 1);
}

struct alignas(64) wide {
  std::array<int64_t, 100> numbers{};
  std::unordered_set<int32_t> seen;

  caucus::reply<int64_t> add(int32_t amount) {
    numbers.back() += amount;
    if (!seen.insert(amount).second)
      return caucus::refusal{"repeated"};
    return numbers.back();
  }

  static void define(caucus::kind<wide>& kind) {
    kind.name("wide").shards(1).field<&wide::numbers>("numbers").field<&wide::seen>("seen");
    kind.message<&wide::add>("add");
  }
};

TEST_CASE("a large, aligned class with an unordered member is stored and copied") {
  simulated_cluster cluster{strict()};
  cluster.offer_actors<wide>();
  cluster.spawn_replicated<wide>("own");
  for (const auto& actor : {cluster.actor<wide>("a"), cluster.group<wide>("own")}) {
    CHECK(actor.call<&wide::add>(1) == 1);
    CHECK(actor.call<&wide::add>(1).code() == "repeated");
    CHECK(actor.call<&wide::add>(2) == 3);
  }
}

} // namespace class_tests
