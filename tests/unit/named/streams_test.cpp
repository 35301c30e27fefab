// The rules of messages between groups. The test plays the relay, and a careless one.

#include "actors/modules/mail/outgoing_queues.hpp"
#include "tests/unit/named/lone_machines.hpp"

namespace notebooks {

using messaging::hold_action;

struct two_groups {
  void tell(const string& word) {
    REQUIRE(sender.command("alice", tell_atom_v, string{"ledger"}, word).ok());
  }
  static bool change_hold(lone_machine& x, hold_action action, uint64_t milliseconds = 1000) {
    return x.own<bool>(commands::hold, messaging::hold{action, 7, milliseconds});
  }

  lone_machine sender{"book/@0-of-1"};
  lone_machine receiver{"ledger"};
};

TEST_CASE_FIXTURE(two_groups,
                  "repeated, overlapping and early deliveries execute each message once") {
  tell("a");
  const auto first = *sender.batch_for(receiver);
  tell("b");
  const auto both = *sender.batch_for(receiver);
  const auto second = sender.outgoing({{first.queue, {first.end, 10}}}).batches.at(0);
  CHECK(receiver.take(second).executed == 0);
  CHECK(receiver.take(first).executed == 1);
  CHECK(receiver.take(both).executed == 2);
  const auto receipt = receiver.take(first);
  CHECK(receipt.executed == 2);
  CHECK(sender.settle(first, receipt).ok());
  CHECK(sender.gauge().undelivered == 0);
  CHECK_FALSE(receiver.take(both).is_closed);
  CHECK(receiver.read("") == "ab");
}

TEST_CASE_FIXTURE(two_groups, "messages keep their order over the sender's terms") {
  for (const auto* word : {"a", "b", "c"}) {
    tell(word);
    sender.resolve_all();
    sender.now.term = sender.now.term + 1;
  }
  sender.deliver_to(receiver);
  CHECK(receiver.read("") == "abc");
}

TEST_CASE_FIXTURE(two_groups, "a restored sender repeats nothing, and its new messages arrive") {
  tell("a");
  sender.resolve_all();
  const auto backup = sender.snapshot();
  tell("b");
  tell("c");
  sender.deliver_to(receiver);
  for (const auto* word : {"d", "e"}) { // The same backup twice, in the same term and at one index.
    REQUIRE(sender.restore(backup).ok());
    sender.now.term = term_t{2};
    sender.now.index = index_t{10};
    tell(word);
    sender.deliver_to(receiver);
  }
  CHECK(receiver.read("") == "abcde");
  CHECK(sender.dead_letters().empty());
}

TEST_CASE_FIXTURE(two_groups, "what is under way to a receiver that has gone back is in doubt") {
  const auto backup = receiver.snapshot();
  tell("a");
  sender.deliver_to(receiver);
  tell("b");
  REQUIRE(sender.command("alice", ask_atom_v, string{"ledger"}, string{"c"}).ok());
  const auto late = *sender.batch_for(receiver);
  REQUIRE(receiver.restore(backup).ok());
  sender.deliver_to(receiver);
  const auto letters = sender.dead_letters();
  REQUIRE(letters.size() == 2);
  CHECK((letters[0].is_in_doubt && letters[1].is_in_doubt));
  CHECK(sender.gauge().undelivered == 0); // No error either: that would say "not executed".
  CHECK(receiver.take(late).is_closed);
  tell("d");
  CHECK(sender.own<uint64_t>(commands::dead_letters, messaging::dead_letter_order{true, 1, 1})
        == 1);
  CHECK(sender.own<uint64_t>(commands::dead_letters, messaging::dead_letter_order{true, 1, 1})
        == 0);
  sender.deliver_to(receiver);
  CHECK(receiver.read("") == "db");
  CHECK(sender.own<uint64_t>(commands::dead_letters, messaging::dead_letter_order{false, 0, 9})
        == 1);
  CHECK(sender.gauge().dead_letters == 0);
}

TEST_CASE("two full groups that send to each other refuse only commands that add to the queue") {
  constexpr auto full = static_cast<uint32_t>(messaging::outgoing_queues::messages_max);
  lone_machine shard{"book/@0-of-1", 64 << 10};
  lone_machine other{"page/@0-of-1", 64 << 10};
  lone_machine plain{"ledger", 64 << 10};
  CHECK(shard.command("a", flood_atom_v, string{"page:b"}, full, string{"#echo book:a"}).ok());
  CHECK(other.command("b", flood_atom_v, string{"book:a"}, full, string{"#echo page:b"}).ok());
  CHECK(plain.command("", flood_atom_v, string{"book:a"}, full, string{"#x"}).ok());
  for (auto* x : {&shard, &other, &plain}) {
    x->resolve_all();
    CHECK(x->gauge().file_bytes > 500'000);
    CHECK(x->gauge().memory_bytes < 100'000);
    const string to = x == &shard ? "page:b" : "book:a";
    const auto refused = x->command("c", tell_atom_v, to, string{"x"});
    CHECK(says(refused, "too many messages are waiting"));
    CHECK(refused.reason().code == errc::machine_busy);
    CHECK(x->command("c", tell_atom_v, string{"elsewhere"}, string{"x"}).ok());
    CHECK(x->read("c") == "#sent=1");
  }
  shard.deliver_to(other);
  other.deliver_to(shard);
  shard.deliver_to(other);
  CHECK(shard.read("a") == "#back=10000#echo=10000");
  CHECK(other.read("b") == "#back=10000#echo=10000");
  CHECK(shard.command("c", tell_atom_v, string{"page:b"}, string{"x"}).ok());
}

TEST_CASE_FIXTURE(two_groups,
                  "a hold stops deliveries and receipts, and says whether it has lasted") {
  tell("a");
  const auto batch = *sender.batch_for(receiver);
  const auto unheld = receiver.snapshot();
  CHECK_FALSE(change_hold(receiver, hold_action::renew));
  CHECK(change_hold(receiver, hold_action::begin));
  CHECK(change_hold(receiver, hold_action::end));
  CHECK(receiver.snapshot().size() == unheld.size()); // Older releases can read it again.

  CHECK(change_hold(receiver, hold_action::begin));
  CHECK(change_hold(sender, hold_action::begin));
  CHECK(sender.outgoing().is_held);
  CHECK(says(receiver.apply(encode_own(commands::deliver, batch.content)), "a backup holds"));
  tell("b");
  CHECK(change_hold(receiver, hold_action::renew));
  receiver.now.wall_ns += 2'000'000'000; // The tool was killed.
  const auto receipt = receiver.take(batch);
  CHECK_FALSE(change_hold(receiver, hold_action::renew));
  CHECK(says(sender.settle(batch, receipt), "a backup holds"));
  CHECK(change_hold(sender, hold_action::end));
  sender.deliver_to(receiver);
  CHECK(receiver.read("") == "ab");
}

TEST_CASE_FIXTURE(two_groups, "each message of an entry has random numbers of its own") {
  tell("random");
  tell("random");
  sender.deliver_to(receiver);
  const auto text = receiver.read("");
  CHECK(text.substr(0, text.find(' ') + 1) != text.substr(text.find(' ') + 1));
}

TEST_CASE_FIXTURE(two_groups, "a delivery that an operator skips becomes dead letters") {
  tell("throw");
  const auto batch = *sender.batch_for(receiver);
  CHECK_THROWS(receiver.take(batch)); // A group of its own is quarantined, as by any command.
  receiver.begin_anew();
  receiver.machine->skip(encode_own(commands::deliver, batch.content));
  tell("a");
  sender.deliver_to(receiver);
  CHECK(receiver.read("") == "a");
  CHECK(receiver.dead_letters().at(0).reason == "skipped by an operator");
}

TEST_CASE_FIXTURE(two_groups,
                  "a group of its own turns a message that nobody can get into a dead letter") {
  CHECK(receiver.command("", tell_atom_v, "book:" + string(2'000'000, 'x'), string{"a"}).ok());
  CHECK(receiver.command("", tell_atom_v, string{"book:a"}, string(8'000'000, 'x')).ok());
  CHECK(receiver.command("", tell_atom_v, string{"caucus/directory"}, string{"a"}).ok());
  REQUIRE(receiver.restore(receiver.snapshot()).ok());
  CHECK(receiver.own<uint64_t>(commands::dead_letters, messaging::dead_letter_order{true, 1, 3})
        == 3);
  CHECK(receiver.gauge().dead_letters == 3);
  CHECK(receiver.gauge().undelivered == 0);
}

} // namespace notebooks
