#pragma once

// A program without a node and the nodes that it finds, in one system and in virtual time.

#include "actors/clients/client_connection.hpp"
#include "actors/clients/port_connector.hpp"
#include "actors/replicated/remote/connected_handle.hpp"
#include "caucus/connect.hpp"
#include "caucus/node_connector.hpp"
#include "tests/support/bank.hpp"
#include "tests/support/memory_line.hpp"

#include <caf/actor_registry.hpp>
#include <doctest/doctest.h>

namespace caucus::testing {

/// What stands for a node behind a connection.
struct gate_state {
  std::optional<errc> refuses; ///< All commands, with this; `none`: without a word.
  size_t opened_sessions = 0;
  size_t closed_sessions = 0;
  bool loses_replies = false; ///< Of queries: they are too long for its frames.
  bool holds_queries = false; ///< Until somebody says `ok_atom`, as a machine that takes its time.
  size_t queries = 0;
};
using gate_ptr = std::shared_ptr<gate_state>;

inline caf::behavior gate(caf::event_based_actor* self, const caf::actor& node,
                          const gate_ptr& state) {
  const auto held = std::make_shared<std::vector<std::function<void()>>>();
  return {
    [=](handlers_request x) { return self->delegate(node, x); },
    [=](const open_session& x) {
      ++state->opened_sessions;
      return self->delegate(node, x);
    },
    [=](const close_session& x) {
      ++state->closed_sessions;
      return self->delegate(node, x);
    },
    [=](members_request x) -> caf::result<group_members> {
      if (state->refuses)
        return caf::make_error(caf::sec::runtime_error);
      self->delegate(node, x);
      return caf::delegated<group_members>{};
    },
    [=](const query_batch& x) -> caf::result<std::vector<outcome>> {
      ++state->queries;
      if (state->loses_replies)
        return std::vector<outcome>(x.payloads.size(),
                                    {.reason = errc::reply_lost, .detail = "too long"});
      if (!state->holds_queries) {
        self->delegate(node, x);
        return caf::delegated<std::vector<outcome>>{};
      }
      auto promise = self->make_response_promise<std::vector<outcome>>();
      held->emplace_back([=]() mutable {
        self->request(node, caf::infinite, x).then([=](std::vector<outcome>& told) mutable {
          promise.deliver(std::move(told));
        });
      });
      return promise;
    },
    [=](caf::ok_atom) {
      for (auto& next : std::exchange(*held, {}))
        next();
    },
    [=](const caf::error& why) { self->quit(why); },
    [=](const command_batch& x) -> caf::result<std::vector<outcome>> {
      if (state->refuses && *state->refuses != errc::none)
        return std::vector<outcome>(
          x.commands.size(), {.kind = outcome_kind::not_executed, .reason = *state->refuses});
      if (!state->refuses)
        self->delegate(node, x);
      return caf::delegated<std::vector<outcome>>{};
    },
  };
}

/// How a program reaches an actor.
enum class way { published, by_port };
struct published {
  static constexpr auto value = way::published;
};
struct by_port {
  static constexpr auto value = way::by_port;
};

/// What stands for CAF's network.
inline caf::behavior finding(caf::event_based_actor*, const std::map<uint64_t, caf::actor>* open) {
  return {[=](const connect_to& x) -> caf::result<caf::strong_actor_ptr> {
            const auto found = open->find(x.where.port);
            if (found == open->end())
              return caf::make_error(caf::sec::cannot_connect_to_node);
            return caf::actor_cast<caf::strong_actor_ptr>(found->second);
          },
          [](const disconnect_from&) {}};
}

/// A program that knows of the nodes 1, 2 and 3 in this order, and of nothing else.
struct distant_program {
  bank there;
  std::map<uint64_t, caf::actor> doors; ///< What is found at an address.
  account_example::account_actor alice;
  uint64_t founding = 1; ///< Of the nodes' cluster, as they tell by their ports.
  std::shared_ptr<memory_dialler> dialler = std::make_shared<memory_dialler>();

  explicit distant_program(way how) : how_{how} {
    for (const auto& [id, handle] : there.alice)
      doors[id] = caf::actor_cast<caf::actor>(handle);
  }
  ~distant_program() {
    alice = nullptr;
    there.nodes.run_until([&] { return running() <= running_before_; });
  }

  void connect(std::chrono::milliseconds patience = std::chrono::seconds{10}) {
    running_before_ = running();
    using signatures = signatures_of<account_example::account_actor, handlers::list>;
    alice = caf::actor_cast<account_example::account_actor>(make_connected_handle(
      there.nodes.system(), {.addresses = {{"node", 1}, {"node", 2}, {"node", 3}},
                             .messages = handlers::rows_of_sent(static_cast<signatures*>(nullptr)),
                             .patience = patience,
                             .connector = make_connector()}));
  }
  gate_ptr put_gate_before(uint64_t id) {
    auto state = std::make_shared<gate_state>();
    doors[id] = there.nodes.system().spawn(gate, doors[id], state);
    return state;
  }
  void crash(uint64_t id) {
    doors.erase(id);
    dialler->crash(static_cast<uint16_t>(id));
    there.alice.erase(id);
    there.nodes.crash(id);
  }
  /// Has the actor's first answer, by which it is connected.
  void begin() {
    connect();
    there.ask(alice, account_example::deposit_atom_v, int64_t{1});
    REQUIRE(there.hears(1));
    REQUIRE(there.told->errors.empty());
  }
  const heard& told() { return *there.told; }
  size_t running() { return there.nodes.system().registry().running(); }

private:
  caf::actor make_connector() {
    auto& system = there.nodes.system();
    if (how_ == way::published)
      return system.spawn(finding, &doors);
    for (uint16_t id = 1; id <= 3; ++id)
      dialler->nodes[id] = [&, id](transport::client_link_ptr link) {
        const auto find = [this, id](const std::string& name) -> result<caf::strong_actor_ptr> {
          const auto found = doors.find(id);
          if (found == doors.end() || name != "alice")
            return error{errc::no_such_group, "no " + name + " here"};
          return caf::actor_cast<caf::strong_actor_ptr>(found->second);
        };
        return std::make_shared<client_connection>(
          client_connection::setup{.system = &system,
                                   .find = find,
                                   .frame_bytes_max = node_options{}.frame_bytes_max,
                                   .founding = [this] { return founding; }},
          std::move(link));
      };
    caf::actor_config config;
    return caf::actor_cast<caf::actor>(caf::make_actor<port_connector, caf::strong_actor_ptr>(
      system.next_actor_id(), system.node(), &system, config,
      port_connector::setup{"alice", dialler, std::chrono::seconds{1}}));
  }

  const way how_;
  size_t running_before_ = 0;
};

} // namespace caucus::testing
