// `tell` and `ask` on whole nodes, as a user sees them.

#include "tests/unit/named/notebook_cluster.hpp"

namespace notebooks {

TEST_CASE_FIXTURE(notebook_cluster, "named actors, placed groups and own actors reach each other") {
  nodes.offer("page", make_notebook());
  const auto own = nodes.spawn_replicated("ledger", make_notebook());
  const std::map<string, notebook_actor> all{
    {"book:alice", book("alice")},
    {"page/one", *nodes.node(2).begin_group<notebook_actor>("page/one")},
    {"ledger", own[3]}};
  for (const auto& [from, sender] : all)
    for (const auto& [to, receiver] : all)
      CHECK(nodes.ask(sender, tell_atom_v, to, "#got"));
  for (const auto& [name, actor] : all)
    CHECK(text_soon(actor, "#got=3#sent=3") == "#got=3#sent=3");
  CHECK(nodes.leader("page/one") != 0);
}

TEST_CASE_FIXTURE(notebook_cluster, "ask brings back a result, an error, or why nobody got it") {
  string expected;
  const auto expect = [&](const string& to, const string& word, const string& heard) {
    CHECK(nodes.ask(book("alice"), ask_atom_v, to, word));
    expected += heard;
    CHECK(text_soon(book("alice"), expected) == expected);
  };
  expect("book:bob", "name", "[result: bob]");
  expect("book:bob", "fail", "[error: as wished]");
  expect("book:bob", "throw", "[error: note(text) threw: as wished]");
  expect("none:bob", "a", "[error: the cluster has no named actors of the kind 'none']");
  expect("nobody", "a", "[error: the cluster has no group 'nobody']");
  CHECK(nodes.ask(book("carol"), peek_atom_v, "book:bob"));
  CHECK(text_soon(book("carol"), "[peeked: bob]") == "[peeked: bob]");
  CHECK(nodes.ask(book("witness"), read_atom_v) == "");
}

TEST_CASE_FIXTURE(notebook_cluster, "a message that the receiver can't read holds up no other") {
  CHECK(nodes.ask(book("alice"), odd_atom_v, "book:bob"));
  CHECK(text_soon(book("bob"), "ab") == "ab");
  CHECK(nodes.log().find("quarantined") == string::npos);
}

TEST_CASE_FIXTURE(notebook_cluster,
                  "a closed receiver gets its messages later, and delays no other") {
  nodes.offer("page", make_notebook());
  auto node = nodes.node(1);
  REQUIRE(node.begin_group<notebook_actor>("page/one").ok());
  REQUIRE(node.close_group("page/one").ok());
  for (const auto* word : {"a", "b"}) {
    CHECK(nodes.ask(book("alice"), tell_atom_v, "page/one", word));
    CHECK(nodes.ask(book("alice"), tell_atom_v, "book:bob", word));
  }
  CHECK(text_soon(book("bob"), "ab") == "ab");
  nodes.advance(60s); // Far longer than any timeout.
  CHECK(text_soon(*node.begin_group<notebook_actor>("page/one"), "ab") == "ab");
}

class counting_machine final : public caucus::state_machine {
public:
  explicit counting_machine(int& commands) : commands_{commands} {}
  caucus::apply_result apply(const caucus::apply_context&, const caucus::shared_bytes&) override {
    ++commands_;
    return caucus::shared_bytes{};
  }
  [[nodiscard]] uint64_t digest() const override { return 0; }

private:
  int& commands_;
};

TEST_CASE("a state machine of the program's own never sees a delivery") {
  int commands = 0;
  notebook_cluster x;
  for (const uint64_t id : {1U, 2U, 3U})
    REQUIRE(x.nodes.node(id)
              .create_group("raw", [&] { return std::make_unique<counting_machine>(commands); })
              .ok());
  CHECK(x.nodes.ask(x.book("alice"), tell_atom_v, "raw", "a"));
  x.nodes.advance(10s);
  CHECK(commands == 0);
  CHECK(x.nodes.log().find("event=messages_not_delivered to=raw") != string::npos);
}

} // namespace notebooks
