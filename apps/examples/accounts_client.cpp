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

template <class Result>
void print(const caucus::response<Result>& response, const char* label = "") {
  if (!response)
    std::cout << "error: " << response.message() << std::endl;
  else if constexpr (std::is_void_v<Result>)
    std::cout << label << std::endl;
  else
    std::cout << label << *response << std::endl;
}

void run_line(caf::scoped_actor& self, const caucus::named_actors<account>& all,
              std::istringstream words) {
  std::string verb, name, other;
  int64_t cents = 0;
  uint32_t seconds = 0;
  uint64_t id = 0;
  words >> verb >> name;
  const auto actor = all[name];
  if (verb == "deposit" && words >> cents)
    print(actor.call<&account::deposit>(cents));
  else if (verb == "transfer" && words >> other >> cents)
    print(actor.call<&account::transfer>(other, cents));
  else if (verb == "balance")
    print(actor.call<&account::balance>());
  else if (verb == "cheque" && words >> other >> cents >> seconds)
    print(actor.call<&account::cheque>(other, cents, seconds), "cheque ");
  else if (verb == "cash" && words >> other >> id)
    print(actor.call<&account::cash>(other, id), "presented");
  else if (verb == "list")
    self->request(all.names(), caf::infinite, caf::get_atom_v, name, std::string{}, uint32_t{100})
      .receive(
        [](const std::set<std::string>& names) {
          for (const auto& one : names)
            std::cout << one << ' ';
          std::cout << std::endl;
        },
        [&](const caf::error& why) {
          std::cout << "error: " << caucus::render(self->system(), why) << std::endl;
        });
  else
    std::cout << usage << std::endl;
}

void caf_main(caf::actor_system& system, const client_config& config) {
  const auto all = caucus::connect_actors<account>(system, {config.nodes});
  caf::scoped_actor self{system};
  for (std::string line; std::getline(std::cin, line);)
    run_line(self, all, std::istringstream{line});
}

} // namespace accounts

using accounts::caf_main;
CAF_MAIN()
