// A node that runs accounts (accounts.hpp) until SIGTERM. Start it alone, or on each machine with
// the same --join-at. example-accounts_client talks to it.

#include "accounts.hpp"

int main(int argc, char** argv) { return caucus::serve<accounts::account>(argc, argv); }
