// Named actors on whole nodes, as a user sees them.

#include "tests/unit/named/notebook_cluster.hpp"

namespace notebooks {

TEST_CASE_FIXTURE(notebook_cluster, "requests wait for a new kind's shards, in their order") {
  nodes.request(book("alice"), note_atom_v, "a");
  nodes.request(book("alice"), note_atom_v, "b");
  CHECK(nodes.ask(book("alice"), read_atom_v) == "ab");
  CHECK(nodes.ask(book("alice", 2), note_atom_v, "name") == "abalice");
  CHECK(nodes.ask(book("bob", 3), read_atom_v) == "");
}

TEST_CASE_FIXTURE(notebook_cluster, "queries of a named actor take consistency levels") {
  CHECK(nodes.ask(book("alice"), note_atom_v, "a") == "a");
  const auto local = caucus::reading(book("alice"), caucus::consistency::local);
  nodes.advance(1s); // Until each replica has executed it.
  nodes.cut({1});
  CHECK(nodes.ask(local, read_atom_v) == "a");
  CHECK_FALSE(nodes.ask(book("alice"), read_atom_v));
}

TEST_CASE_FIXTURE(notebook_cluster, "a wrong name or kind is refused in words") {
  CHECK(says(nodes.ask(book(""), read_atom_v), "1 to 512 bytes"));
  CHECK(says(nodes.ask(book("\xff"), note_atom_v, "a"), "UTF-8"));
  auto node = nodes.node(1);
  CHECK(says(nodes.ask(node.actor<notebook_actor>("a/b", "x"), read_atom_v), "a kind has"));
  CHECK(
    says(nodes.ask(node.actor<notebook_actor>("boook", "x"), note_atom_v, "a"), "offer_actors"));
  CHECK(says(nodes.ask(node.actor<odd_actor>("book", "x"), odd_atom_v, 1), "no handler for odd"));
  CHECK(node.begin_group<notebook_actor>("book/own").reason().what.find("has named actors")
        != string::npos);
  CHECK_FALSE(node.offer("book", make_notebook()).ok());
  CHECK_FALSE(node.offer_actors("page", make_notebook(), {.shards = 1025}).ok());
  CHECK_FALSE(node.offer_actors("page", make_notebook(), {.settings = {{"x", 1}}}).ok());
}

TEST_CASE_FIXTURE(notebook_cluster, "the first offer decides the number of shards") {
  for (int i = 0; i < 20; ++i)
    CHECK(nodes.ask(book(std::to_string(i)), note_atom_v, "name"));
  nodes.offer_actors("book", make_notebook(), {.shards = 7});
  for (const uint64_t id : {1U, 2U, 3U}) {
    nodes.stop(id);
    nodes.start(id);
  }
  nodes.advance(5s);
  for (int i = 0; i < 20; ++i)
    CHECK(nodes.ask(book(std::to_string(i), 2), read_atom_v) == std::to_string(i));
  CHECK(nodes.log().find("-of-7") == string::npos);
}

TEST_CASE_FIXTURE(notebook_cluster, "names are listed by prefix, in pages") {
  std::set<string> wanted;
  for (int i = 0; i < 25; ++i) {
    nodes.request(book(*wanted.insert("user/\xc3\xa4" + std::to_string(i)).first), note_atom_v,
                  "a");
    nodes.request(book("users" + std::to_string(i)), note_atom_v, "a");
  }
  CHECK(nodes.ask(book("user/queried"), read_atom_v));
  CHECK(nodes.ask(book(wanted.extract(wanted.begin()).value()), erase_atom_v));
  nodes.advance(1s);
  const auto names = nodes.node(2).actors<notebook_actor>("book").names();
  std::set<string> found;
  for (const size_t size : {10U, 10U, 4U}) {
    auto page =
      *nodes.ask(names, caf::get_atom_v, "user/", found.empty() ? "" : *found.rbegin(), 10);
    CHECK(page.size() == size);
    found.merge(page);
  }
  CHECK(found == wanted);
  CHECK(says(nodes.ask(names, caf::get_atom_v, "", "", 1001), "1 to 1,000"));
  CHECK(nodes.node(1).close_group("book/@2-of-4").ok());
  nodes.advance(1s);
  CHECK(says(nodes.ask(names, caf::get_atom_v, "", "", 10), "is closed")); // No page with a hole.
}

TEST_CASE("actors and timers that are in files survive snapshots, crashes and a drain") {
  notebook_cluster x{{.nodes = 4, .adjust = [](auto& options) {
                        options.actor_memory_bytes = 4096;
                        options.snapshot_entries = 20;
                        options.snapshot_interval_ms = 100;
                        options.compare_entries = 10;
                      }}};
  CHECK(x.nodes.ask(x.book("first"), later_atom_v, 20, "rang"));
  for (int i = 0; i < 200; ++i)
    CHECK(x.nodes.ask(x.book(std::to_string(i)), note_atom_v, string(200, 'a')));
  CHECK(x.nodes.node(2).drain(caucus::node_id{1}).ok());
  x.nodes.advance(5s);
  for (const uint64_t id : {1U, 2U, 3U, 4U})
    x.nodes.crash(id);
  for (const uint64_t id : {2U, 3U, 4U})
    x.nodes.start(id);
  CHECK(x.text_soon(x.book("first", 2), "rang") == "rang");
  for (int i = 0; i < 200; i += 7)
    CHECK(x.nodes.ask(x.book(std::to_string(i), 3), read_atom_v) == string(200, 'a'));
  CHECK(x.nodes.log().find("quarantined") == string::npos);
}

struct paged_notebook {
  string text;
  uint32_t pages = 7;
  uint32_t forgotten = 0; ///< Not in `inspect`.
};

template <class F>
auto inspect(F& f, paged_notebook& x) {
  return caucus::versioned<2>(f, "notebook", caucus::field("text", x.text),
                              caucus::removed<1, 2, std::map<string, uint64_t>>([](auto&&) {}),
                              caucus::since<2>("pages", x.pages));
}

TEST_CASE_FIXTURE(notebook_cluster,
                  "a new version reads old states, and a state is only its bytes") {
  using paged_actor = caucus::interface<caf::result<string>(note_atom, string)>;
  CHECK(nodes.ask(book("alice"), note_atom_v, "a") == "a");
  nodes.offer_actors("book", caucus::replicated<paged_actor, paged_notebook>().command(
                               [](paged_notebook& x, note_atom, const string& word) {
                                 return (x.text += word) + std::to_string(x.pages)
                                        + std::to_string(++x.forgotten);
                               }));
  for (const uint64_t id : {1U, 2U, 3U}) {
    nodes.stop(id);
    nodes.start(id);
  }
  const auto alice = nodes.node(1).actor<paged_actor>("book", "alice");
  CHECK(nodes.ask(alice, note_atom_v, "b") == "ab71");
  CHECK(nodes.ask(alice, note_atom_v, "c") == "abc71");
}

} // namespace notebooks
