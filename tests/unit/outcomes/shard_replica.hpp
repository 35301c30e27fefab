#pragma once

#include "actors/call/envelope.hpp"
#include "actors/data/formats.hpp"
#include "actors/modules/common/machine_services.hpp"
#include "actors/replicated/machine/actor_machine.hpp"
#include "caucus/actor.hpp"
#include "persistence/database/memory_database.hpp"
#include "raft/sessions.hpp"
#include "testing/disk/memory_directory.hpp"
#include "tests/support/memory_snapshot.hpp"

#include <doctest/doctest.h>

namespace outcomes_test {

using namespace caucus;

template <class Actor>
const handler_table& program_of() {
  return classes::table_of(classes::definition_of<Actor>());
}

template <auto Message, class... Args>
shared_bytes call_for(const std::string& actor, const Args&... args) {
  const auto message =
    classes::encode_request<typename classes::shape_of<Message>::owner, Message>(args...);
  return shared_bytes::copy_of(named_prefix(actor) + messaging::encode(message.id)
                               + message.arguments);
}

/// A replica of a kind's only shard, without a node. It decides like `machine_host` whether an
/// entry counts.
class shard_replica {
public:
  using copied = outcomes::outcome_machine::copied;

  shard_replica(const std::string& kind, handler_table program, uint64_t memory_bytes = 1 << 20)
    : group_{kind + "/@0-of-1"},
      program_{std::move(program)},
      services_{std::make_shared<machine_services>(
        machine_services{.records = std::make_shared<record_space>(
                           persistence::make_memory_database(directory_), memory_bytes / 2),
                         .board = std::make_shared<actor_board>(),
                         .is_simulated = true})} {
    program_.is_sharded = true;
    begin_anew();
  }

  /// Nothing if the entry doesn't count.
  std::optional<copied> take(const raft::entry& next, bool is_replay = false) {
    if (sessions.judge(next).kind != raft::session_verdict::kind::execute)
      return std::nullopt;
    const auto logged = outcomes::outcome_entry::parse(next.body.payload.view());
    if (logged ? logged->predecessor != machine->predecessor() : machine->has_changed_over()) {
      sessions.pass();
      return std::nullopt;
    }
    const apply_context now{next.id.index, next.id.term, next.wall_ns, is_replay};
    auto taken =
      logged ? machine->copy(now, *logged) : copied{machine->apply(now, next.body.payload)};
    if (const auto& reply = taken.reply)
      sessions.record(next, {errc::none, *reply});
    else
      sessions.record(next, {reply.reason().code, shared_bytes::copy_of(reply.reason().what)});
    return taken;
  }

  template <auto Query>
  [[nodiscard]] auto read(const std::string& actor) const {
    const auto reply = machine->query(call_for<Query>(actor));
    REQUIRE(reply->view().front() == 0);
    return classes::decode_element<classes::result_of<Query>>(reply->view().substr(1));
  }
  template <class Answer>
  [[nodiscard]] Answer ask(own_command id, const auto& query) const {
    return messaging::decode<Answer>(machine->query(encode_own(id, query))->view());
  }
  /// The same for a query that can be refused.
  template <class Answer>
  [[nodiscard]] Answer ask_data(own_command id, const auto& query) const {
    Answer answer{};
    REQUIRE_FALSE(data::decode_reply(machine->query(encode_own(id, query))->view(), answer));
    return answer;
  }

  [[nodiscard]] std::vector<std::byte> snapshot() const {
    testing::memory_sink sink;
    REQUIRE(machine->take_view()->write(sink).ok());
    return sink.bytes;
  }
  /// Begins anew from a snapshot of this or another replica.
  void restart_from(const shard_replica& source) {
    testing::memory_source bytes{source.snapshot()};
    sessions = *raft::session_table::load(source.sessions.save());
    begin_anew();
    REQUIRE(machine->restore(bytes).ok());
  }
  [[nodiscard]] bool is_like(const shard_replica& other) const {
    return machine->digest() == other.machine->digest() && snapshot() == other.snapshot();
  }

private:
  void begin_anew() {
    machine.reset();
    machine =
      std::make_unique<actor_machine>(program_, machine_listener{.services = services_}, group_);
  }

  std::string group_;
  handler_table program_;
  testing::memory_disk disk_;
  std::shared_ptr<persistence::directory> directory_ = *disk_.open();
  std::shared_ptr<machine_services> services_;

public:
  raft::session_table sessions;
  std::unique_ptr<actor_machine> machine;
};

} // namespace outcomes_test
