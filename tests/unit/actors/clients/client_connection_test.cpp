// A node's end of a client's connection, at which the client says what it shouldn't.

#include "actors/clients/client_connection.hpp"

#include "caucus/node.hpp"
#include "tests/support/memory_line.hpp"
#include "tests/unit/actors/clients/client_samples.hpp"

#include <caf/scoped_actor.hpp>
#include <doctest/doctest.h>

using namespace std::chrono_literals;

namespace caucus::testing {

namespace {

/// Hears what a node says.
struct hearing final : transport::client_listener {
  std::vector<client_answer> answers;
  bool has_ended = false;

  bool on_body(std::span<const std::byte> body, const std::shared_ptr<const void>&) override {
    auto told = decode_client_answer(body);
    REQUIRE(told.ok());
    answers.push_back(*std::move(told));
    return true;
  }
  void on_end(const error&) override { has_ended = true; }
};

/// A client that writes what it likes, and a node with an actor that never answers.
struct raw_visit {
  struct configuration : caf::actor_system_config {
    configuration() { setup(*this); }
  };

  configuration config;
  caf::actor_system system{config};
  caf::scoped_actor silent{system};
  std::shared_ptr<hearing> heard = std::make_shared<hearing>();
  memory_dialler dialler;
  transport::client_link_ptr link;

  raw_visit() {
    dialler.nodes[1] = [&](transport::client_link_ptr to) {
      const auto find = [&](const std::string& name) -> result<caf::strong_actor_ptr> {
        if (name != "alice")
          return error{errc::no_such_group, "no " + name + " here"};
        return caf::actor_cast<caf::strong_actor_ptr>(silent);
      };
      return std::make_shared<client_connection>(client_connection::setup{&system, find, 8 << 20},
                                                 std::move(to));
    };
    dialler.connect({{"node", 1}, 1s}, heard, [&](result<transport::client_link_ptr> x) {
      REQUIRE(x.ok());
      link = *std::move(x);
    });
  }
  ~raw_visit() { link->close({errc::cancelled, "done"}); }

  const client_refusal& failed_outcome(size_t position) {
    REQUIRE(heard->answers.size() > position);
    return std::get<client_refusal>(heard->answers[position].content);
  }
};

} // namespace

TEST_CASE("a node refuses what a client asks of an actor that it hasn't, and goes on") {
  raw_visit x;
  for (uint64_t number = 1; number <= 2; ++number)
    CHECK(x.link->send(encode({number, "bob"}, open_session{})));
  CHECK(x.failed_outcome(1).code == errc::no_such_group);
  CHECK(x.failed_outcome(1).reason == "no bob here");
  CHECK(x.heard->answers[1].number == 2);
  x.link->send(encode({0, "bob"}, close_session{1})); // Wants no answer.
  CHECK(x.heard->answers.size() == 2);
  CHECK_FALSE(x.heard->has_ended);
}

TEST_CASE("a client's requests without an answer are limited") {
  raw_visit x;
  constexpr uint64_t most = 4096;
  for (uint64_t number = 1; number <= most; ++number)
    x.link->send(encode({number, "alice"}, open_session{}));
  CHECK(x.heard->answers.empty());
  x.link->send(encode({most + 1, "alice"}, open_session{}));
  CHECK(x.failed_outcome(0).code == errc::proposal_dropped);
  x.silent->receive([](const open_session&) { return outcome{.kind = outcome_kind::committed}; });
  REQUIRE(x.heard->answers.size() == 2);
  CHECK(x.heard->answers[1].number == 1);
  x.link->send(encode({most + 2, "alice"}, open_session{}));
  CHECK(x.heard->answers.size() == 2);
}

TEST_CASE("a client that sends no request ends its connection, and nothing is delivered") {
  raw_visit x;
  auto said = encode({1, "alice"}, command_batch{{{}, {}}});
  --said.size; // The last command has lost a byte.
  x.link->send(std::move(said));
  CHECK(x.heard->has_ended);
  bool is_delivered = false;
  x.silent->receive([&](const command_batch&) { is_delivered = true; }, caf::after(0s) >> [] {});
  CHECK_FALSE(is_delivered);
}

} // namespace caucus::testing
