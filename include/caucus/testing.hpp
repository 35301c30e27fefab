#pragma once

// For tests of replicated actors: a cluster inside the test, with disks and a network in memory,
// and a time that passes only when the test lets it. Link caucus::testing, and any test framework.
//
//     caucus::testing::cluster nodes{{.seed = 7}};
//     auto account = nodes.spawn_replicated("account", make_account());
//     nodes.ask(account[1], deposit_atom_v, 100);
//     nodes.cut({1});
//     CHECK(nodes.ask(account[2], balance_atom_v) == 100);

#include "caucus/detail/message_instances.hpp"
#include "caucus/detail/testing_answer.hpp"
#include "caucus/node.hpp"
#include "caucus/options.hpp"
#include "caucus/outcome_error.hpp"
#include "caucus/replicated.hpp"

#include <caf/actor_cast.hpp>
#include <caf/actor_system.hpp>

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <stdexcept>
#include <string>
#include <vector>

namespace caucus::testing {

struct cluster_options {
  uint64_t nodes = 3; ///< Numbered from 1.
  /// Decides the order of all that could happen in more than one: the same seed, the same run.
  uint64_t seed = 1;
  /// Changes what the nodes are told (`snapshot_entries`, say).
  std::function<void(node_options&)> adjust{};
  /// If a command's handler gives different outcomes on two nodes, or in a replay, the next call
  /// that lets time pass throws `std::logic_error`. If there is no such call, the test aborts.
  bool checks_determinism = true;
};

/// By node; of a node that isn't running its last one, which refuses.
using handles_by_node = std::map<uint64_t, caf::strong_actor_ptr>;

/// A replicated actor's handles, one a node.
template <class Interface>
class handles {
public:
  explicit handles(std::shared_ptr<const handles_by_node> known) : known_{std::move(known)} {}

  /// As it is now: the node's next start makes another.
  Interface operator[](uint64_t node) const {
    const auto found = known_->find(node);
    if (found == known_->end())
      throw std::out_of_range{"the actor was never on a node " + std::to_string(node)};
    return caf::actor_cast<Interface>(found->second);
  }

private:
  std::shared_ptr<const handles_by_node> known_;
};

/// Nodes that have all that real ones have, except for disks, a network and a clock. All happens in
/// the calls of this class, on the test's thread. What a test can't want (to stop a node that isn't
/// running) throws.
class cluster {
public:
  /// Starts all nodes.
  explicit cluster(const cluster_options& how = {});
  ~cluster();
  cluster(const cluster&) = delete;
  cluster& operator=(const cluster&) = delete;

  /// As `node::spawn_replicated`, on every node, and again whenever one starts.
  template <class Type>
  handles<typename Type::handle_type> spawn_replicated(const std::string& name, const Type& type) {
    return handles<typename Type::handle_type>{spawn(name, type.table())};
  }
  /// After a mistake in the handlers: the compiler has said which.
  handlers::refused spawn_replicated(const std::string&, const handlers::refused&) { return {}; }
  /// Another version of the program: each node runs it from its next start on. With the earlier
  /// version, it takes an upgrade back.
  template <class Type>
  handles<typename Type::handle_type> upgrade(const std::string& name, const Type& type) {
    return handles<typename Type::handle_type>{replace(name, type.table())};
  }

  /// As `node::offer_actors`, on every node, and again whenever one starts. A second offer of a
  /// kind is another version of the program, which each node runs from its next start on.
  template <class Type>
  void offer_actors(const std::string& kind, const Type& type, const kind_options& how = {}) {
    add_offer(kind, [=](caucus::node& on) { return on.offer_actors(kind, type, how); });
  }
  /// The same for `node::offer`: a kind of placed groups.
  template <class Type>
  void offer(const std::string& kind, const Type& type) {
    add_offer(kind, [=](caucus::node& on) { return on.offer(kind, type); });
  }
  /// A running node, for `actor`, `actors`, `begin_group`, `find_group`, `drain` and the like. Time
  /// passes while its functions wait. Its handles refuse once it has stopped; neither it nor they
  /// may outlive the cluster.
  [[nodiscard]] caucus::node node(uint64_t id);

  /// Sends a message and lets time pass until it is answered, a minute at most. A replicated actor
  /// answers sooner, be it that no leader was found. Any typed actor can be asked; arguments are
  /// converted as in a call.
  template <class Interface, class... Ts>
  auto ask(const Interface& actor, Ts&&... what) {
    return send(true, actor, std::forward<Ts>(what)...);
  }
  /// Sends a message and doesn't wait: the answer comes while time passes.
  template <class Interface, class... Ts>
  auto request(const Interface& actor, Ts&&... what) {
    return send(false, actor, std::forward<Ts>(what)...);
  }

  /// Nothing passes any more between the nodes of both sides. If only one is given, the other is
  /// all the rest.
  void cut(const std::vector<uint64_t>& side, const std::vector<uint64_t>& other = {});
  /// What one node sends to the other vanishes, and neither is told: half a connection.
  void silence(uint64_t from, uint64_t to);
  /// All can reach each other again.
  void heal();

  /// The power fails: what wasn't synced may be lost.
  void crash(uint64_t node);
  /// An orderly end.
  void stop(uint64_t node);
  /// A node that isn't running loses its disk. It gets its groups from the others again.
  void wipe(uint64_t node);
  /// Starts it again with what its disk has, and its replicated actors. If an offer is refused, as
  /// that of an outdated program is, it throws and the node stays stopped.
  void start(uint64_t node);

  void advance(std::chrono::milliseconds time);
  /// Lets days or years pass quickly, by skipping the time in which no timer of a replicated actor
  /// is due. Those timers come in order and on time. CAF's own timeouts don't count skipped time.
  void jump(std::chrono::milliseconds time);
  /// Lets time pass until the condition holds; false if it doesn't within `limit`.
  bool run_until(const std::function<bool()>& condition,
                 std::chrono::milliseconds limit = std::chrono::minutes{1});
  /// The node that leads this replicated actor or placed group, and that a majority follows. Lets
  /// time pass until there is one; 0 if there is none within a minute.
  uint64_t leader(const std::string& name);

  /// Effects find this actor of the test's own at HOST:PORT from now on, as if another process had
  /// published it there.
  template <class Handle>
  void publish(const std::string& address, const Handle& who) {
    set_published(address, caf::actor_cast<caf::strong_actor_ptr>(who));
  }
  void unpublish(const std::string& address) { set_published(address, nullptr); }

  /// For actors of the test's own; they run while time passes, too.
  [[nodiscard]] caf::actor_system& system();
  /// What all nodes have logged: for a test that fails, and nobody sees why.
  [[nodiscard]] const std::string& log() const;

private:
  class state;

  template <class Interface, class... Ts>
  auto send(bool is_awaited, const Interface& actor, Ts&&... what) {
    if constexpr (understands<Interface, Ts...>) {
      using message = chosen_message<Interface, Ts...>;
      answer<typename message::result> heard;
      post(caf::actor_cast<caf::strong_actor_ptr>(actor), message::make(std::forward<Ts>(what)...),
           heard.listen());
      if (is_awaited)
        run_until([&] { return heard.has_come(); });
      return heard;
    } else {
      static_assert(sizeof(Interface) == 0,
                    "caucus: these arguments fit no message of the actor, or several");
    }
  }

  std::shared_ptr<const handles_by_node> spawn(const std::string& name, const handler_table& table);
  std::shared_ptr<const handles_by_node> replace(const std::string& name,
                                                 const handler_table& table);
  void add_offer(const std::string& kind, std::function<result<void>(caucus::node&)> offer);
  void set_published(const std::string& address, const caf::strong_actor_ptr& who);
  void post(const caf::strong_actor_ptr& to, caf::message what, caf::behavior listener);

  std::unique_ptr<state> state_;
};

} // namespace caucus::testing
