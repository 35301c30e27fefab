#include "caucus/actor.hpp"
#include "caucus/simulated_cluster.hpp"

#include <doctest/doctest.h>

#include <set>

namespace outcomes_test {

using namespace caucus;
using namespace std::chrono_literals;

namespace {

struct payer {
  int32_t payments = 0;

  void pay_daily(caucus::call& call) { call.timer("fee").daily<&payer::pay>(9h); }
  void pay_each_day(caucus::call& call) { call.timer("fee").every<&payer::pay>(24h); }
  void pay(caucus::call& call) {
    ++payments;
    call.post("payments", "/");
  }
  void do_nothing() {}

  static void define(caucus::kind<payer>& kind) {
    kind.name("payer").shards(1).field<&payer::payments>("payments");
    kind.message<&payer::pay_daily>("pay_daily").allow_owner();
    kind.message<&payer::pay_each_day>("pay_each_day").allow_owner();
    kind.message<&payer::pay>("pay");
    kind.message<&payer::do_nothing>("do_nothing");
  }
};

/// The keys of the first four payments, if the request comes after this delay. Clusters with the
/// same seed draw the same salt, like two that are restored from one backup.
std::vector<std::string> keys_of_timer(const std::string& message, std::chrono::hours delay) {
  std::vector<std::string> keys;
  testing::simulated_cluster cluster{{.nodes = 1}};
  cluster.offer_actors<payer>();
  cluster.answer_calls("payments", [&keys](const testing::service_request& x) {
    keys.push_back(x.key);
    return testing::service_answer{};
  });
  REQUIRE(cluster.actor<payer>("ann").call<&payer::do_nothing>().ok());
  cluster.jump(delay);
  REQUIRE(cluster.call_as({"ann"}, "payer/ann/" + message, {}, "once").status == 200);
  for (size_t day = 1; day <= 4; ++day) {
    cluster.jump(24h);
    REQUIRE(cluster.run_until([&] { return keys.size() == day; }));
  }
  REQUIRE(std::set(keys.begin(), keys.end()).size() == 4);
  return keys;
}

} // namespace

TEST_CASE("a request that is repeated days later gives each period of its timer the same key") {
  CHECK(keys_of_timer("pay_each_day", 1h) == keys_of_timer("pay_each_day", 50h));
}

TEST_CASE("a request that is repeated days later gives each day of a daily timer that day's key") {
  const auto first = keys_of_timer("pay_daily", 1h);
  const auto repeated = keys_of_timer("pay_daily", 49h);
  CHECK(repeated[0] == first[2]);
  CHECK(repeated[1] == first[3]);
  CHECK_FALSE(std::ranges::contains(first, repeated[2]));
}

} // namespace outcomes_test
