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
#include "caucus/simulated_cluster.hpp"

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

/// A simulated cluster with the parts that need CAF: its nodes, its actor system, and messages with
/// atoms.
class cluster : public simulated_cluster {
public:
  /// Starts all nodes.
  explicit cluster(const cluster_options& how = {}) : simulated_cluster{how} {}

  using simulated_cluster::offer;
  using simulated_cluster::offer_actors;
  using simulated_cluster::spawn_replicated;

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

  /// Effects find this actor of the test's own at HOST:PORT from now on, as if another process had
  /// published it there.
  template <class Handle>
  void publish(const std::string& address, const Handle& who) {
    set_published(address, caf::actor_cast<caf::strong_actor_ptr>(who));
  }
  void unpublish(const std::string& address) { set_published(address, nullptr); }

  /// For actors of the test's own; they run while time passes, too.
  [[nodiscard]] caf::actor_system& system();

private:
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
};

} // namespace caucus::testing
