// Large commands on whole nodes: the log has them compressed, and nobody else notices.

#include "tests/support/elected_cluster.hpp"

namespace caucus::testing {

namespace {

/// Answers each command with the command.
class echoing_machine final : public state_machine {
public:
  apply_result apply(const apply_context& /*context*/, const shared_bytes& command) override {
    bytes_ += command.size();
    return command;
  }
  [[nodiscard]] uint64_t digest() const override { return bytes_; }
  [[nodiscard]] std::string describe() const override { return std::to_string(bytes_); }

private:
  uint64_t bytes_ = 0;
};

struct echoing_cluster : elected_cluster {
  explicit echoing_cluster(std::function<void(node_options&)> adjust = [](node_options&) {})
    : elected_cluster{{.adjust = std::move(adjust),
                       .machine = [] { return std::make_unique<echoing_machine>(); }}} {
    advance(std::chrono::seconds{5}); // The directory has written its first entries.
  }

  /// By how much a command of so many letters lets the leader's log grow.
  uint64_t stored_bytes(uint64_t at, size_t letters) {
    const auto& written = node_of(leader()).parts().node->metrics->log_bytes;
    const auto before = written.load();
    const std::string text(letters, 'x');
    const auto told = wait_for(client, client.propose(group(at), text));
    REQUIRE(told.kind == outcome_kind::committed);
    CHECK((told.reply.view() == text));
    return written.load() - before;
  }

  recording_client client{system()};
};

} // namespace

TEST_CASE("a large command is compressed wherever it is proposed, and a small one isn't") {
  echoing_cluster x;
  CHECK(x.stored_bytes(x.leader(), 100'000) < 2000);
  CHECK(x.stored_bytes(x.follower(), 100'000) < 2000);
  CHECK(x.stored_bytes(x.leader(), 4096) < 2000);
  CHECK(x.stored_bytes(x.leader(), 4095) > 4095);
}

TEST_CASE("nothing is compressed if the option is 0") {
  echoing_cluster x{[](node_options& with) { with.compress_bytes_min = 0; }};
  for (uint64_t id = 1; id <= 3; ++id)
    CHECK(x.stored_bytes(id, 100'000) > 100'000);
}

TEST_CASE("the limit of a command's size counts its bytes before they are compressed") {
  echoing_cluster x{[](node_options& with) { with.proposal_bytes_max = 10'000; }};
  CHECK(x.stored_bytes(1, 10'000) < 2000);
  const auto told = x.wait_for(x.client, x.client.propose(x.group(1), std::string(10'001, 'x')));
  CHECK(told.reason == errc::proposal_too_large);
}

TEST_CASE("a compressed command is replayed after a crash, and executed once under its session") {
  echoing_cluster x;
  const std::string text(50'000, 'x');
  const auto session = x.wait_for(x.client, x.client.open(x.group(1))).session;
  const auto is_answered = [&](uint64_t at) {
    const auto position = x.client.propose(x.group(at), numbered(session, 1, text));
    return x.wait_for(x.client, position).reply.view() == text;
  };
  CHECK(is_answered(1));
  for (uint64_t id = 1; id <= 3; ++id)
    x.crash(id);
  x.start_all();
  REQUIRE(x.run_until([&] { return x.leader() != 0; }));
  for (uint64_t id = 1; id <= 3; ++id) {
    CHECK(is_answered(id));
    CHECK(x.status(x.group(id)).digest == text.size());
  }
}

} // namespace caucus::testing
