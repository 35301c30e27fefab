// A backup on its way to an HTTP client, from a group that answers as the test says.

#include "actors/admin/control/control_actor.hpp"

#include "tests/support/virtual_cluster.hpp"

#include <caf/send.hpp>
#include <doctest/doctest.h>

namespace caucus::testing {

namespace {

using namespace std::chrono_literals;

/// Takes all that is written at once.
class backup_receiver final : public http::exchange {
public:
  std::string received;
  std::string refusal;
  bool has_all = false;

  [[nodiscard]] const http::request& asked() const noexcept override { return asked_; }
  [[nodiscard]] std::string_view header(std::string_view) const override { return {}; }
  void answer(http::response x) override { refusal = std::move(x.body); }
  size_t write(std::string text) override {
    received += text;
    return 0;
  }
  void end() override { has_all = true; }
  void on_progress(std::function<void()>) override {}
  [[nodiscard]] bool is_over() const noexcept override { return false; }

private:
  http::request asked_;
};

struct slow_reads {
  int count = 0;
  caf::typed_response_promise<outcome> unanswered; ///< The second one, for a minute.
};

outcome snapshot_part(std::string_view bytes) {
  return {.kind = outcome_kind::committed, .index = 7, .reply = shared_bytes::copy_of(bytes)};
}

/// Has no room for the first request for a part, and takes long for the second, which is the last.
caf::behavior tell_slowly(caf::event_based_actor* self, const std::shared_ptr<slow_reads>& reads) {
  return {[](const close_session&) { return snapshot_part(""); },
          [](const take_snapshot&) { return snapshot_part(""); },
          [=](const read_snapshot&) -> caf::result<outcome> {
            ++reads->count;
            if (reads->count == 1)
              return outcome{.kind = outcome_kind::not_executed, .reason = errc::proposal_dropped};
            if (reads->count > 2)
              return snapshot_part("");
            reads->unanswered = self->make_response_promise<outcome>();
            self->delayed_send(self, 1min, caf::ok_atom_v);
            return reads->unanswered;
          },
          [=](caf::ok_atom) { reads->unanswered.deliver(snapshot_part("state")); }};
}

} // namespace

TEST_CASE("a backup goes on after a busy moment, and after another snapshot was written") {
  virtual_cluster world{{.nodes = 0}};
  const auto reads = std::make_shared<slow_reads>();
  const auto group = world.system().spawn(tell_slowly, reads);
  const auto control = world.system().spawn<control_actor>(
    static_cast<spelling::run_queue*>(nullptr), std::make_shared<node_context>());
  const auto client = std::make_shared<backup_receiver>();
  caf::anon_send(control, control_start_backup{std::make_shared<backup_download>(backup_download{
                            .exchange = client, .group = caf::actor_cast<group_actor>(group)})});
  world.advance(1s);
  REQUIRE(reads->count == 2);
  world.advance(1min);
  CHECK(client->refusal.empty());
  CHECK(client->received == "state");
  CHECK(client->has_all);
  caf::anon_send_exit(control, caf::exit_reason::user_shutdown);
  caf::anon_send_exit(group, caf::exit_reason::user_shutdown);
  world.settle();
}

} // namespace caucus::testing
