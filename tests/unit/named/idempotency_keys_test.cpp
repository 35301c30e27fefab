// Idempotency keys in one machine. tests/unit/gateway has them on whole nodes.

#include "tests/unit/named/lone_machines.hpp"

namespace notebooks {

TEST_CASE("expired keys leave the state, wherever its records are") {
  lone_machine in_memory{"book/@0-of-1", 1 << 30};
  lone_machine in_files{"book/@0-of-1", 4096};
  for (auto* x : {&in_memory, &in_files}) {
    const auto note_once = [x](int key) {
      REQUIRE(
        x->apply(x->keyed(std::to_string(key), 60'000, "alice", note_atom_v, string{"#n"})).ok());
    };
    for (int key = 0; key < 5000; ++key) // More than one command removes.
      note_once(key);
    CHECK(x->snapshot().size() > 300'000);
    x->now.wall_ns += 50'000'000'000;
    note_once(0);
    CHECK(x->read("alice") == "#n=5000");
    x->now.wall_ns += 20'000'000'000;
    note_once(4999);
    note_once(0);
    CHECK(x->read("alice") == "#n=5002");
    CHECK(x->snapshot().size() < 1000);
  }
  CHECK(in_memory.snapshot() == in_files.snapshot());
}

TEST_CASE("a command listener hears a command with a key once, and without the key") {
  lone_machine x{"ledger"};
  const auto command = x.keyed("key", 1000, "", note_atom_v, string{"a"});
  REQUIRE(x.apply(command).ok());
  CHECK(x.machine->heard_as(command) == x.request("", note_atom_v, string{"a"}));
  REQUIRE(x.apply(command).ok());
  CHECK_FALSE(x.machine->heard_as(command));
}

} // namespace notebooks
