#pragma once

#include "tests/support/account.hpp"
#include "tests/support/virtual_cluster.hpp"

namespace caucus::testing {

/// What one sender was answered, in the order of the answers.
struct heard {
  std::vector<int64_t> values;
  std::vector<caf::error> errors;
};
using heard_ptr = std::shared_ptr<heard>;

/// Three nodes with a replicated actor, and a sender of messages to it.
struct bank {
  virtual_cluster nodes{{}};
  std::map<uint64_t, account_example::account_actor> alice;
  heard_ptr told = std::make_shared<heard>();
  caf::actor sender;

  bank() {
    nodes.start_all();
    for (uint64_t id = 1; id <= 3; ++id)
      open(id);
    sender = nodes.system().spawn(
      [](caf::event_based_actor* self, heard_ptr hears) -> caf::behavior {
        return {[=](const caf::actor& to, caf::message what) {
          self->request(to, caf::infinite, std::move(what))
            .then([=](int64_t x) { hears->values.push_back(x); },
                  [=](const caf::error& x) { hears->errors.push_back(x); });
        }};
      },
      told);
  }
  ~bank() {
    caf::anon_send_exit(sender, caf::exit_reason::user_shutdown);
    nodes.settle();
  }
  void open(uint64_t id) {
    alice[id] = caf::actor_cast<account_example::account_actor>(
      nodes.node_of(id).groups().open_replicated("alice", account_example::make_account().table()));
  }
  template <class... Ts>
  void ask(uint64_t id, Ts... xs) {
    ask(alice[id], xs...);
  }
  template <class... Ts>
  void ask(const account_example::account_actor& who, Ts... xs) {
    caf::anon_send(sender, caf::actor_cast<caf::actor>(who), caf::make_message(xs...));
  }
  uint64_t leader() {
    uint64_t found = 0;
    nodes.run_until([&] {
      for (const auto& [id, handle] : alice) { // The group is there: no machine is made.
        auto group = nodes.node_of(id).groups().create_group("alice", [] { return nullptr; });
        if (group && nodes.status(*group).role == "leader")
          found = id;
      }
      return found != 0;
    });
    return found;
  }
  bool hears(size_t answers) {
    return nodes.run_until([&] { return told->values.size() + told->errors.size() >= answers; });
  }
};

} // namespace caucus::testing
