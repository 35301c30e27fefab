#include "apps/kv/server/kubernetes_pod.hpp"

#include <doctest/doctest.h>

namespace kv {

TEST_CASE("a pod's name gives its own address and those of the founders") {
  for (const auto* host : {"my-kv-12.peers", "my-kv-12.peers.shop.svc.cluster.local"}) {
    const auto pod = pod_name::parse(host);
    REQUIRE(pod.ok());
    CHECK(pod->own_address(7101) == "my-kv-12.peers:7101");
    CHECK(pod->founders(7101) == "my-kv-0.peers:7101,my-kv-1.peers:7101,my-kv-2.peers:7101");
  }
}

TEST_CASE("a host that is no pod of a StatefulSet is refused") {
  for (const auto* host :
       {"", "kv-0", "kv-0.", "kv.peers", "-0.peers", "kv-.peers", "kv-5d4f.peers"})
    CHECK_FALSE(pod_name::parse(host).ok());
}

} // namespace kv
