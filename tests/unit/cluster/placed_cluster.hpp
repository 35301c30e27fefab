#pragma once

#include "actors/cluster/service.hpp"
#include "actors/interfaces/error_words.hpp"
#include "testing/virtual_nodes.hpp"
#include "tests/unit/cluster/writers_tally.hpp"

#include <caf/event_based_actor.hpp>
#include <doctest/doctest.h>

namespace caucus::testing {

/// Whole nodes in virtual time, with a catalog. Each offers the kind `tally`.
class placed_cluster : public virtual_nodes {
public:
  explicit placed_cluster(uint64_t founders, uint64_t seed = 1,
                          std::function<void(node_options&)> adjust = {},
                          const cluster::node_set& missing = {})
    : virtual_nodes{
      {.nodes = founders, .seed = seed, .adjust = std::move(adjust), .has_directory = true}} {
    for (uint64_t id = 1; id <= founders; ++id)
      if (!missing.contains(id))
        run(id);
  }

  ~placed_cluster() {
    if (std::getenv("CAUCUS_SHOW_LOG") != nullptr)
      MESSAGE(log());
    for (const auto key : keys_)
      if (is_running(key))
        crash(key);
    advance(std::chrono::seconds{20}); // Handles outlive their nodes, and need time to end.
  }
  placed_cluster(const placed_cluster&) = delete;
  placed_cluster& operator=(const placed_cluster&) = delete;

  [[nodiscard]] node at(uint64_t key) { return node{node_of(key).shared_from_this()}; }
  [[nodiscard]] const cluster::catalog_copy& books(uint64_t key) {
    return (*node_of(key).cluster_service())->copy();
  }

  /// Starts a founder, or another node with the help of `via`.
  result<void> try_run(uint64_t key, uint64_t via = 1) {
    keys_.insert(key);
    const auto started = key <= size() ? start(key) : join(key, via);
    return started ? at(key).offer("tally", make_writers_tally()) : started;
  }
  void wipe(uint64_t key) {
    const auto files = must(disk(key).open());
    for (const auto& name : must(files->list()))
      must(files->remove(name));
    must(files->sync());
    change_directory_of(key);
  }
  /// The node comes back with a new disk, and the others take it in.
  void replace_disk(uint64_t key) {
    if (is_running(key))
      crash(key);
    wipe(key);
    run(key, key == 1 ? 2 : 1);
    pass(std::chrono::seconds{8});
  }
  /// Like `advance`, but nodes that were refused dial again.
  void pass(std::chrono::seconds time) {
    for (; time.count() > 0; --time) {
      network().redial();
      advance(std::chrono::seconds{1});
    }
  }
  /// Submits a request to a node's cluster service, and waits for the answer.
  template <class T, class Request>
  result<T> submit(uint64_t key, Request what) {
    std::optional<result<T>> answer;
    (*node_of(key).cluster_service())->submit(what, [&](const result<T>& x) { answer = x; });
    REQUIRE(run_until([&] { return answer.has_value(); }));
    return *answer;
  }
  void run(uint64_t key, uint64_t via = 1) { must(try_run(key, via)); }

  template <class T>
  static T must(result<T> x) {
    REQUIRE_MESSAGE(x.ok(), (x ? "" : x.reason().what));
    if constexpr (!std::is_void_v<T>)
      return *std::move(x);
  }
  writers_actor begin(uint64_t key, const std::string& name, const cluster::node_set& on = {}) {
    group_options how;
    for (const auto id : on)
      how.nodes.insert(node_id{id});
    return must(at(key).begin_group<writers_actor>(name, how));
  }
  writers_actor find(uint64_t key, const std::string& name) {
    return must(at(key).find_group<writers_actor>(name));
  }

  template <class T, class Atom>
  void send(const writers_actor& to, Atom what, const T& argument,
            const std::type_identity_t<cluster::callback<T>>& done) {
    system().spawn(
      [=](caf::event_based_actor* self, const writers_actor& asked) {
        self->request(asked, caf::infinite, what, argument)
          .then([done, to](const T& x) { done(x); },
                [done](const caf::error& why) {
                  done(error{static_cast<errc>(why.code()), words_of(why)});
                });
      },
      to);
  }
  template <class T, class Atom>
  result<T> ask(const writers_actor& to, Atom what, const T& argument) {
    std::optional<result<T>> answer;
    send(to, what, argument, [&](const result<T>& x) { answer = x; });
    REQUIRE(run_until([&] { return answer.has_value(); }));
    return *answer;
  }
  result<uint64_t> try_add(const writers_actor& to) {
    return ask(to, caf::add_atom_v, uint64_t{0});
  }
  uint64_t add(const writers_actor& to) { return must(try_add(to)); }

  /// The group rests on these nodes, soon, as the node `key` hears it.
  bool comes_to(uint64_t key, const std::string& name, const cluster::node_set& nodes) {
    return run_until([&] {
      const auto group = books(key).find(name);
      return group && !group->is_moving() && group->voters() == nodes;
    });
  }
  bool is_removed_soon(uint64_t key, uint64_t id) {
    return run_until([&] { return books(key).all()->removed.contains(id); });
  }
  /// Once it has heard what the catalog has committed.
  size_t replicas_on(uint64_t key) {
    advance(std::chrono::milliseconds{200});
    return node_of(key).parts().reports->board.size();
  }

private:
  cluster::node_set keys_;
};

template <class T>
bool is_refused_with(const result<T>& x, std::string_view words) {
  if (!x && x.reason().what.find(words) == std::string::npos)
    MESSAGE(x.reason().what);
  return !x && x.reason().what.find(words) != std::string::npos;
}

} // namespace caucus::testing
