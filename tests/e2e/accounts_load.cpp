// Many clients of example-accounts, in a program without a node. It answers each line of its input:
//
//     open COUNT CENTS     deposits into the accounts a0, a1, …   → the number of failures
//     start COUNT CLIENTS  transfers at random among them         → started
//     stop                                                        → transfers done, and others
//     total COUNT                                                 → cents, and the number of
//     failures

#include "apps/examples/accounts_with_atoms.hpp"
#include "tests/support/thread_sanitizer.hpp"

#include <caf/event_based_actor.hpp>
#include <caf/scoped_actor.hpp>
#include <caucus/config.hpp>
#include <caucus/connect.hpp>

#include <iostream>
#include <sstream>

namespace accounts {

constexpr uint64_t batch_clients = caucus::testing::has_thread_sanitizer ? 100 : 500;

class load_config : public caucus::config {
public:
  std::string nodes;

  load_config() { opt_group{custom_options_, "global"}.add(nodes, "nodes", "HOST:PORT,…"); }
};

/// What the clients of one line share.
struct job {
  caucus::named_actors<account_actor> all;
  std::string verb;
  uint64_t count = 0;
  int64_t cents = 0;
  std::atomic<uint64_t> next{0};
  std::atomic<bool> is_stopped{false};
  std::atomic<int64_t> sum{0};
  std::atomic<uint64_t> done{0};
  std::atomic<uint64_t> failed{0};
};

void work(caf::event_based_actor* self, job* shared) {
  const auto number = shared->next++;
  const auto name = [&](uint64_t x) { return "a" + std::to_string(x % shared->count); };
  const auto go_on = [self, shared](int64_t cents) {
    shared->sum += cents;
    ++shared->done;
    work(self, shared);
  };
  const auto fail = [self, shared](const caf::error& error) {
    if (shared->failed++ == 0)
      std::cerr << shared->verb << ": first failure: " << caf::to_string(error) << '\n';
    work(self, shared);
  };
  caucus::rng random{number};
  if (shared->verb == "start" ? shared->is_stopped.load() : number >= shared->count)
    self->quit();
  else if (shared->verb == "start")
    self
      ->request(shared->all[name(random.next())], caf::infinite, transfer_atom_v,
                name(random.next()), static_cast<int64_t>(1 + random.below(20)))
      .then(go_on, fail);
  else if (shared->verb == "open")
    self->request(shared->all[name(number)], caf::infinite, deposit_atom_v, shared->cents)
      .then(go_on, fail);
  else
    self->request(shared->all[name(number)], caf::infinite, balance_atom_v).then(go_on, fail);
}

void caf_main(caf::actor_system& system, const load_config& config) {
  const auto all = caucus::connect_actors<account_actor>(system, "account", {config.nodes});
  caf::scoped_actor self{system};
  for (std::string line; std::getline(std::cin, line);) {
    std::istringstream words{line};
    job shared{all, {}};
    words >> shared.verb >> shared.count >> shared.cents;
    const bool is_load = shared.verb == "start";
    std::vector<caf::actor> clients(is_load ? static_cast<size_t>(shared.cents) : batch_clients);
    for (auto& client : clients)
      client = system.spawn(work, &shared);
    if (is_load) {
      std::cout << "started" << std::endl;
      std::getline(std::cin, line);
      shared.is_stopped = true;
    }
    self->wait_for(clients);
    if (shared.verb != "open")
      std::cout << (is_load ? static_cast<int64_t>(shared.done) : shared.sum.load()) << ' ';
    std::cout << shared.failed << std::endl;
  }
}

} // namespace accounts

using accounts::caf_main;
CAF_MAIN(caf::id_block::accounts)
