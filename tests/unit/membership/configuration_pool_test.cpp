#include "membership/configuration_pool.hpp"

#include <doctest/doctest.h>

using namespace caucus;
using namespace caucus::membership;

namespace {

configuration_ptr lone_voter(uint64_t id, uint16_t port = 1) {
  return std::make_shared<const configuration>(
    configuration{.voters = {node_id{id}}, .addresses = {{node_id{id}, {"host", port}}}});
}

} // namespace

TEST_CASE("equal configurations are shared, and those with other addresses are not") {
  configuration_pool pool;
  const auto first = pool.share(lone_voter(1));
  CHECK(pool.share(lone_voter(1)) == first);
  const auto moved = lone_voter(1, 2);
  CHECK(pool.share(moved) == moved);
}

TEST_CASE("the pool forgets configurations that no group has") {
  configuration_pool pool;
  const auto kept = pool.share(lone_voter(1));
  for (uint64_t id = 2; id < 1000; ++id)
    static_cast<void>(pool.share(lone_voter(id)));
  CHECK(pool.size() <= 64);
  CHECK(pool.share(lone_voter(1)) == kept);
}
