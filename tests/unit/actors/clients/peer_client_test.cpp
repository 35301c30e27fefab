#include "caucus/peer_client.hpp"

#include <doctest/doctest.h>
#include <sys/resource.h>

namespace caucus {

TEST_CASE("a peer client without descriptors returns an error") {
  const auto client = peer_client::open(node_options{}, std::chrono::seconds{10});
  REQUIRE(client.ok());
  rlimit before{};
  REQUIRE(::getrlimit(RLIMIT_NOFILE, &before) == 0);
  const rlimit none{0, before.rlim_max};
  REQUIRE(::setrlimit(RLIMIT_NOFILE, &none) == 0);
  const auto name = client->cluster_name_at({"127.0.0.1", 0});
  REQUIRE(::setrlimit(RLIMIT_NOFILE, &before) == 0);
  REQUIRE_FALSE(name.ok());
  CHECK(name.reason().what.find("Too many open files") != std::string::npos);
}

} // namespace caucus
