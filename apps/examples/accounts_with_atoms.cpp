// A node that runs accounts (accounts_with_atoms.hpp) until SIGTERM. Start it alone, or on each
// machine with the same --join-at. example-accounts_client talks to it.

#include "accounts_with_atoms.hpp"

#include <caf/exec_main.hpp>
#include <caucus/config.hpp>
#include <csignal>
#include <iostream>

namespace accounts {

sigset_t signals;
int status = 0; // CAF 0.17 ignores what caf_main returns.

void caf_main(caf::actor_system& system, const caucus::config&) {
  auto node = caucus::node::start(system);
  const auto offered = node ? node->offer_actors("account", make_account()) : node.reason();
  if (!offered) {
    std::cerr << to_string(offered.reason()) << '\n';
    status = 1;
    return;
  }
  std::cout << "node " << node->id().value() << " runs accounts at " << to_string(node->address())
            << std::endl;
  const timespec second{1, 0};
  while (sigtimedwait(&signals, nullptr, &second) < 0 && node->health().healthy) {
  }
  status = node->health().healthy ? 0 : 1;
  node->stop();
}

} // namespace accounts

int main(int argc, char** argv) {
  // Before the first thread starts, so that all threads leave these signals to `sigtimedwait`.
  sigemptyset(&accounts::signals);
  sigaddset(&accounts::signals, SIGTERM);
  sigaddset(&accounts::signals, SIGINT);
  pthread_sigmask(SIG_BLOCK, &accounts::signals, nullptr);
  const int failed = caf::exec_main<caf::id_block::accounts>(accounts::caf_main, argc, argv);
  return failed != 0 ? failed : accounts::status;
}
