#include "actors/modules/timers/commands.hpp"
#include "actors/replicated/handles/command_check.hpp"
#include "tests/unit/named/lone_machines.hpp"

namespace notebooks {

const string only_shard = "book/@0-of-1";

TEST_CASE("the hash of names and the names of shards never change") {
  // Computed from docs/internals/typed-values.md with Python.
  CHECK(hash_actor_name("alice") == 0xc5d1556dU);
  CHECK(hash_actor_name("\xc3\xa4") == 0xe60a42a1U);
  CHECK(shard_name("account", shard_for(hash_actor_name("alice"), 32)) == "account/@24-of-32");
  CHECK(shard_for(UINT32_MAX, 3).number == 2);
  CHECK(parse_shard_name("a-b/@3-of-32") == shard_id{3, 32});
  for (const auto* name :
       {"a/@32-of-32", "a/@03-of-32", "a/@", "a/b/@0-of-1", "a/@0-of-2000", "a-/@"})
    CHECK_FALSE(parse_shard_name(name));
}

TEST_CASE("an actor's name is UTF-8 text of a limited length") {
  for (const auto& name : {string{"a\n\"<b>/\0", 8}, string{"\xf0\x9f\x98\x80"}, string(512, 'x')})
    CHECK(check_actor_name(name).ok());
  for (const string& name :
       std::vector<string>{"", "\xc3", "\xc0\x80", "\xed\xa0\x80", "\xf4\x90\x80\x80", "a\x80"})
    CHECK_FALSE(check_actor_name(name).ok());
  CHECK_FALSE(check_actor_name(string(513, 'x')).ok());
}

TEST_CASE("an actor exists from its first command until it erases itself") {
  lone_machine shard{only_shard};
  const auto empty = shard.machine->digest();
  CHECK(shard.read("alice").empty());
  CHECK(shard.gauge().actors == 0);
  CHECK(shard.command("alice", note_atom_v, string{"name"}).ok());
  CHECK(shard.read("alice") == "alice");
  CHECK(shard.read("bob").empty());
  CHECK(shard.gauge().actors == 1);
  CHECK(shard.command("alice", erase_atom_v).ok());
  CHECK(shard.read("alice").empty());
  CHECK(shard.gauge().actors == 0);
  CHECK(shard.machine->digest() == empty);
}

TEST_CASE("an exception, or a state or message over its limit, leaves the actor as it was") {
  lone_machine shard{only_shard};
  CHECK(shard.command("alice", note_atom_v, string{"a"}).ok());
  const auto before = shard.machine->digest();
  CHECK(answer_of<string>(*shard.command("alice", note_atom_v, string{"throw"})).error()
        == caf::sec::runtime_error);
  CHECK(says(shard.command("alice", note_atom_v, string{"huge"}), "has at most 1048576"));
  CHECK(says(shard.command("alice", tell_atom_v, string{"book:bob"}, string(300'000, 'x')),
             "has at most 262144"));
  CHECK(says(shard.command("alice", tell_atom_v, string{"book:"}, string{"x"}), "1 to 512 bytes"));
  CHECK(says(shard.command("alice", tell_atom_v, string{":counter"}, string{"x"}), "a kind has"));
  CHECK(shard.machine->digest() == before);
  CHECK(shard.read("alice") == "a");
}

TEST_CASE("an actor cancels only its own timers, and erasing cancels them all") {
  lone_machine shard{only_shard};
  const auto later = [&](const string& actor) {
    return *answer_of<uint64_t>(*shard.command(actor, later_atom_v, uint32_t{1}, string{"rang"}));
  };
  const auto of_alice = later("alice");
  const auto of_bob = later("bob");
  const auto of_carol = later("carol");
  CHECK(shard.command("bob", cancel_atom_v, of_alice).ok());
  CHECK(shard.command("bob", cancel_atom_v, of_bob).ok());
  CHECK(shard.command("carol", erase_atom_v).ok());
  REQUIRE(shard.restore(shard.snapshot()).ok());
  for (const auto id : {of_alice, of_alice, of_bob, of_carol})
    CHECK(shard.apply(encode_own(commands::due, id)).ok());
  CHECK(shard.read("alice") == "rang");
  CHECK(shard.read("bob").empty());
  CHECK(shard.gauge().actors == 2);
}

TEST_CASE("a timer whose command fails becomes a dead letter, which can be retried") {
  lone_machine shard{only_shard};
  for (const string& word : std::vector<string>{"fail", "throw", "huge"})
    CHECK(shard
            .apply(encode_own(commands::due, *answer_of<uint64_t>(*shard.command(
                                               "alice", later_atom_v, uint32_t{1}, word))))
            .ok());
  REQUIRE(shard.dead_letters().size() == 3);
  CHECK(shard.dead_letters().front().reason == "as wished");
  CHECK(shard.command("alice", note_atom_v, string{"lenient "}).ok());
  CHECK(shard.own<uint64_t>(commands::dead_letters, messaging::dead_letter_order{true, 1, 1}) == 1);
  shard.deliver_to(shard);
  CHECK(shard.read("alice") == "lenient fail");
}

TEST_CASE("replicas with different budgets have the same digests and snapshots") {
  lone_machine small{only_shard, 4096};
  lone_machine large{only_shard, 1 << 30};
  rng random{5};
  const auto any_name = [&] { return "n" + std::to_string(random.below(300)); };
  for (int step = 0; step < 3000; ++step) {
    const auto command =
      random.chance(10) ? small.request(any_name(), erase_atom_v)
      : random.chance(30)
        ? small.request(any_name(), tell_atom_v, "book:" + any_name(), "#" + any_name())
        : small.request(any_name(), note_atom_v, "#" + any_name());
    REQUIRE(small.apply(command)->view() == large.apply(command)->view());
    if (step % 400 == 0)
      for (auto* x : {&small, &large})
        x->deliver_to(*x);
    REQUIRE(small.machine->digest() == large.machine->digest());
  }
  CHECK(small.gauge().file_bytes > 0);
  CHECK(large.gauge().file_bytes == 0);
  CHECK(small.snapshot() == large.snapshot());
}

TEST_CASE("a shard refuses the snapshot of another shard, and other shards' actors") {
  lone_machine first{"book/@0-of-2"};
  lone_machine second{"book/@1-of-2"};
  CHECK(second.restore(first.snapshot()).reason().what.find("book/@0-of-2") != string::npos);
  CHECK(first.command("alice", note_atom_v, string{"a"}).ok()
        != lone_machine{"book/@1-of-2"}.command("alice", note_atom_v, string{"a"}).ok());
}

TEST_CASE("a node lets into a log only commands that its program can read") {
  const lone_machine shard{only_shard};
  auto table = make_notebook().table();
  const auto named = shard.request("alice", note_atom_v, string{"a"});
  const auto plain = payload_of<notebook_actor>(note_atom_v, string{"a"});
  CHECK(can_read(table, plain));
  CHECK_FALSE(can_read(table, named));
  table.is_sharded = true;
  CHECK_FALSE(can_read(table, plain));
  CHECK_FALSE(can_read(table, shard.request("\xff", note_atom_v, string{"a"})));
  CHECK_FALSE(can_read(table, shard.request("alice", read_atom_v)));
  CHECK_FALSE(can_read(table, encode_own(commands::hold, messaging::hold{})));
  for (auto size = own_prefix.size() + 1; size <= named.size(); ++size)
    CHECK(can_read(table, shared_bytes::copy_of(named.view().substr(0, size)))
          == (size == named.size()));
}

TEST_CASE("a plain group undoes a command whose answer can't be sent, except in an old log") {
  for (const bool is_new_entry : {true, false}) {
    lone_machine group{"plain"};
    const string word(actor_message_bytes_max * 2 / 3, 'x');
    REQUIRE(group.command("", note_atom_v, word).ok());
    messaging::envelope asked{
      {"", "plain", handlers::encode_message(nullptr, note_atom_v, word)}, "", "sender"};
    asked.message.on_result.name = "then";
    asked.message.on_error.name = "or_else";
    asked.needs_fitting_answer = is_new_entry;
    group.own<messaging::receipt>(commands::deliver, messaging::delivery{1, 0, 1, {asked}});
    CHECK(group.read("").size() == (is_new_entry ? 1 : 2) * word.size());
    CHECK(group.dead_letters().size() == (is_new_entry ? 0 : 1));
  }
}

} // namespace notebooks
