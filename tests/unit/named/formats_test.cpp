// The bytes of named actors and their messages.

#include "actors/replicated/machine/snapshot_sections.hpp"
#include "tests/unit/named/golden_file.hpp"
#include "tests/unit/named/lone_machines.hpp"

namespace notebooks {

/// Commands of every kind, which leave something in every part of the state.
std::vector<shared_bytes> sample_commands(const lone_machine& x) {
  using namespace messaging;
  const envelope plain{
    {"book", "alice", handlers::encode_message(nullptr, note_atom_v, string{"b"})}, "", "ledger"};
  auto unreadable = plain;
  unreadable.is_unreadable = true;
  return {x.request("alice", note_atom_v, string{"a"}),
          x.request("alice", later_atom_v, uint32_t{60}, string{"c"}),
          x.request("bob", ask_atom_v, string{"book:alice"}, string{"d"}),
          x.request("bob", tell_atom_v, string{"nobody"}, string{"e"}),
          encode_own(commands::resolve, resolution{1, true, 1}),
          encode_own(commands::deliver, delivery{77, 0, 1, {plain, unreadable, unreadable}}),
          encode_own(commands::dead_letters, dead_letter_order{false, 1, 1}),
          encode_own(commands::settle, settlement{{3, {5, 1, false}}}),
          encode_own(commands::hold, hold{hold_action::begin, 7, 1})};
}

TEST_CASE("commands with idempotency keys, and their snapshots, keep their bytes") {
  for (const auto& [group, file] : {std::pair<string, string>{"book/@0-of-1", "shard_with_keys_1"},
                                    {"ledger", "group_with_keys_1"}}) {
    lone_machine written{group};
    const auto command = written.keyed("key", 1000, "alice", note_atom_v, string{"a"});
    CHECK(written.apply(command)->view() == std::string_view{"\0\0\1a", 4});
    const std::vector<std::byte> bytes{command.span().begin(), command.span().end()};
    CHECK(golden(file + ".command", bytes) == bytes);
    const auto snapshot = golden(file + ".snapshot", written.snapshot());
    CHECK(snapshot == written.snapshot());

    lone_machine read{group};
    REQUIRE(read.restore(snapshot).ok());
    CHECK(read.apply(command)->view() == std::string_view{"\1\0\1a", 4});
    CHECK(read.read("alice") == "a");
  }
}

TEST_CASE("the commands and snapshots of shards, and of groups with messages, keep their bytes") {
  for (const auto& [group, file] : {std::pair<string, string>{"book/@0-of-1", "shard_1"},
                                    {"ledger", "group_with_messages_1"}}) {
    lone_machine written{group};
    testing::memory_sink log;
    for (const auto& command : sample_commands(written)) {
      const auto section = encode_section(command.view());
      REQUIRE(log.write(std::as_bytes(std::span{section})).ok());
      REQUIRE(written.apply(command).ok());
    }
    CHECK(golden(file + ".commands", log.bytes) == log.bytes);
    const auto snapshot = golden(file + ".snapshot", written.snapshot());
    CHECK(snapshot == written.snapshot());

    lone_machine read{group};
    REQUIRE(read.restore(snapshot).ok());
    CHECK(read.machine->digest() == written.machine->digest());
    CHECK(read.read("alice") == (group == "ledger" ? "a#sent=1" : "ab"));
    CHECK(read.gauge().undelivered == 2);
    CHECK(read.gauge().dead_letters == (group == "ledger" ? 2 : 1));
    for (size_t size = 0; size < snapshot.size(); ++size)
      CHECK_FALSE(
        read.restore({snapshot.begin(), snapshot.begin() + static_cast<ptrdiff_t>(size)}).ok());
  }
}

} // namespace notebooks
