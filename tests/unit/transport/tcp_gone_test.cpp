#include "tests/unit/transport/tcp_node.hpp"

namespace caucus::transport {

TEST_SUITE("transport/tcp_gone") {
  TEST_CASE("a peer is gone when its port refuses, not when only its connection ends") {
    tcp_node one{1};
    std::optional<tcp_node> two{std::in_place, 2U};
    const auto id = two->id();
    start_linked(one, *two);
    one.links->disconnect(id, {errc::unreachable, "reset"});
    bool was_gone = false;
    REQUIRE(one.heard.wait_until([&](const auto& x) {
      was_gone = !x.gone.empty();
      return x.ups.at(id) == 2;
    }));
    CHECK_FALSE(was_gone);
    two.reset();
    CHECK(one.heard.wait_until([&](const auto& x) { return x.gone.contains(id); }));
  }
}

} // namespace caucus::transport
