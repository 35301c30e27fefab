#include "apps/kv/server/snapshot_api.hpp"

#include "tests/support/virtual_cluster.hpp"

#include <caf/send.hpp>
#include <doctest/doctest.h>

using namespace std::chrono_literals;

namespace {

/// A fake HTTP exchange that requests a part of a snapshot and records the response.
class part_request final : public caucus::http::exchange {
public:
  caucus::http::response recorded{.status = 0};

  [[nodiscard]] const caucus::http::request& asked() const noexcept override { return request_; }
  [[nodiscard]] std::string_view header(std::string_view) const override { return {}; }
  void answer(caucus::http::response response) override { recorded = std::move(response); }
  size_t write(std::string) override { return 0; }
  void end() override {}
  void on_progress(std::function<void()>) override {}
  [[nodiscard]] bool is_over() const noexcept override { return false; }

private:
  caucus::http::request request_{.method = "GET", .path = "/v1/snapshot/7/0"};
};

/// A fake group that rejects the first request as overloaded.
caf::behavior busy_at_first(caf::event_based_actor*, const std::shared_ptr<int>& requests) {
  return {[=](const caucus::read_snapshot&) {
    if (++*requests == 1)
      return caucus::outcome{.kind = caucus::outcome_kind::not_executed,
                             .reason = caucus::errc::proposal_dropped};
    return caucus::outcome{.kind = caucus::outcome_kind::committed,
                           .reply = caucus::shared_bytes::copy_of("state")};
  }};
}

} // namespace

TEST_CASE("a part of a snapshot comes later if the group is busy") {
  caucus::testing::virtual_cluster world{{.nodes = 0}};
  const auto group = world.system().spawn(busy_at_first, std::make_shared<int>(0));
  const auto request = std::make_shared<part_request>();
  {
    const kv::snapshot_api api{world.system(), caf::actor_cast<caucus::group_actor>(group)};
    CHECK(api.serve(request));
    world.advance(1s);
  }
  CHECK(request->recorded.status == 200);
  CHECK(request->recorded.body == "state");
  caf::anon_send_exit(group, caf::exit_reason::user_shutdown);
  world.settle();
}
