#pragma once

#include "actors/call/envelope.hpp"
#include "actors/modules/common/machine_services.hpp"
#include "actors/modules/dead_letters/commands.hpp"
#include "actors/modules/mail/commands.hpp"
#include "actors/replicated/machine/actor_machine.hpp"
#include "actors/shards/shard_names.hpp"
#include "caucus/payload.hpp"
#include "persistence/database/memory_database.hpp"
#include "testing/disk/memory_directory.hpp"
#include "tests/support/memory_snapshot.hpp"
#include "tests/unit/named/notebook.hpp"

#include <doctest/doctest.h>

namespace notebooks {

using namespace caucus;

/// One machine without a node: a shard if its name says so. The test is its log and its relay.
class lone_machine {
public:
  explicit lone_machine(string group, uint64_t memory_bytes = 1 << 20,
                        handler_table table = make_notebook().table())
    : group_{std::move(group)}, table_{std::move(table)}, directory_{*disk.open()} {
    table_.is_sharded = parse_shard_name(group_).has_value();
    services_ = std::make_shared<machine_services>(
      machine_services{std::make_shared<record_space>(persistence::make_memory_database(directory_),
                                                      memory_bytes / 2),
                       std::make_shared<actor_board>(),
                       {}});
    begin_anew();
  }

  void begin_anew() {
    machine.reset();
    machine = make_machine(table_, {.services = services_}, group_)();
  }
  apply_result apply(const shared_bytes& command) {
    now.index = now.index + 1;
    now.wall_ns += 1'000'000;
    return machine->apply(now, command);
  }
  template <class... Args>
  [[nodiscard]] shared_bytes request(const string& actor, const Args&... args) const {
    return shared_bytes::copy_of((table_.is_sharded ? named_prefix(actor) : "")
                                 + string{payload_of<notebook_actor>(args...).view()});
  }
  template <class... Args>
  [[nodiscard]] shared_bytes keyed(const string& key, uint64_t timeout_ms, const string& actor,
                                   const Args&... args) const {
    return shared_bytes::copy_of(keyed_prefix(key, timeout_ms)
                                 + string{request(actor, args...).view()});
  }
  template <class... Args>
  apply_result command(const string& actor, const Args&... args) {
    return apply(request(actor, args...));
  }
  string read(const string& actor) {
    return *answer_of<string>(*machine->query(request(actor, read_atom_v)));
  }
  template <class Answer, class Command>
  Answer own(own_command kind, const Command& x) {
    return messaging::decode<Answer>(apply(encode_own(kind, x))->view());
  }

  messaging::outgoing_page outgoing(const messaging::outgoing_query& cursors = {}) {
    return messaging::decode<messaging::outgoing_page>(
      machine->query(encode_own(commands::outgoing, cursors))->view());
  }
  std::vector<messaging::dead_letter> dead_letters() {
    return messaging::decode<std::vector<messaging::dead_letter>>(
      machine->query(encode_own(commands::list_dead_letters, uint64_t{0}))->view());
  }
  /// Tells it that all destinations exist, and that kinds have one shard.
  void resolve_all() {
    for (const auto& x : outgoing().batches)
      REQUIRE(apply(encode_own(commands::resolve, messaging::resolution{x.queue, true, 1})).ok());
  }
  /// The first batch for this group.
  std::optional<messaging::outgoing_batch> batch_for(const lone_machine& receiver) {
    resolve_all();
    for (auto& x : outgoing().batches)
      if (x.destination == receiver.group_)
        return std::move(x);
    return std::nullopt;
  }
  messaging::receipt take(const messaging::outgoing_batch& x) {
    return own<messaging::receipt>(commands::deliver, x.content);
  }
  apply_result settle(const messaging::outgoing_batch& x, const messaging::receipt& receipt) {
    return apply(encode_own(commands::settle, messaging::settlement{{x.queue, receipt}}));
  }
  /// Until nothing waits for the receiver.
  void deliver_to(lone_machine& receiver) {
    while (const auto next = batch_for(receiver))
      REQUIRE(settle(*next, receiver.take(*next)).ok());
  }

  [[nodiscard]] std::vector<std::byte> snapshot() const {
    testing::memory_sink sink;
    REQUIRE(machine->take_view()->write(sink).ok());
    return sink.bytes;
  }
  /// As a restored or recovered group, it goes on in a later term.
  result<void> restore(std::vector<std::byte> bytes) {
    testing::memory_source source{std::move(bytes)};
    now.term = now.term + 1;
    return machine->restore(source);
  }
  [[nodiscard]] const actor_gauge& gauge() const { return *services_->board->all().at(0); }

  testing::memory_disk disk;
  apply_context now{index_t{1}, term_t{1}, 1'000'000'000};

private:
  string group_;
  handler_table table_;
  std::shared_ptr<persistence::directory> directory_;
  std::shared_ptr<machine_services> services_;

public:
  std::unique_ptr<state_machine> machine;
};

inline bool says(const apply_result& x, std::string_view words) {
  return !x && x.reason().what.find(words) != string::npos;
}

} // namespace notebooks
