// Uses the accounts of example-accounts from a program without a node. It reads one request a line:
//
//     echo 'deposit alice 100' | example-accounts_client --nodes=127.0.0.1:7101

#include "accounts.hpp"

#include <caf/scoped_actor.hpp>
#include <caucus/config.hpp>
#include <caucus/connect.hpp>
#include <iostream>
#include <sstream>

namespace accounts {

constexpr auto usage = "say: deposit NAME CENTS | transfer NAME TO CENTS | balance NAME | "
                       "cheque NAME TO CENTS SECONDS | cash NAME FROM ID | list [PREFIX]";

class client_config : public caucus::config {
public:
  std::string nodes = "127.0.0.1:7101";

  client_config() {
    opt_group{custom_options_, "global"}.add(nodes, "nodes", "HOST:PORT,… [127.0.0.1:7101]");
  }
};

void run_line(caf::scoped_actor& self, const caucus::named_actors<account_actor>& all,
              std::istringstream words) {
  const auto fail = [&](const caf::error& why) {
    std::cout << "error: " << caucus::render(self->system(), why) << std::endl;
  };
  const auto print_cents = [](int64_t x) { std::cout << x << std::endl; };
  std::string verb, name, other;
  int64_t cents = 0;
  uint32_t seconds = 0;
  uint64_t id = 0;
  words >> verb >> name;
  const account_actor account = all[name];
  if (verb == "deposit" && words >> cents)
    self->request(account, caf::infinite, deposit_atom_v, cents).receive(print_cents, fail);
  else if (verb == "transfer" && words >> other >> cents)
    self->request(account, caf::infinite, transfer_atom_v, other, cents).receive(print_cents, fail);
  else if (verb == "balance")
    self->request(account, caf::infinite, balance_atom_v).receive(print_cents, fail);
  else if (verb == "cheque" && words >> other >> cents >> seconds)
    self->request(account, caf::infinite, cheque_atom_v, other, cents, seconds)
      .receive([](uint64_t x) { std::cout << "cheque " << x << std::endl; }, fail);
  else if (verb == "cash" && words >> other >> id)
    self->request(account, caf::infinite, cash_atom_v, other, id)
      .receive([] { std::cout << "presented" << std::endl; }, fail);
  else if (verb == "list")
    self->request(all.names(), caf::infinite, caf::get_atom_v, name, std::string{}, uint32_t{100})
      .receive(
        [](const std::set<std::string>& names) {
          for (const auto& one : names)
            std::cout << one << ' ';
          std::cout << std::endl;
        },
        fail);
  else
    std::cout << usage << std::endl;
}

void caf_main(caf::actor_system& system, const client_config& config) {
  const auto all = caucus::connect_actors<account_actor>(system, "account", {config.nodes});
  caf::scoped_actor self{system};
  for (std::string line; std::getline(std::cin, line);)
    run_line(self, all, std::istringstream{line});
}

} // namespace accounts

using accounts::caf_main;
CAF_MAIN(caf::id_block::accounts)
