// caucus-kv: the server and the command-line client of a replicated key-value store.

#include "apps/kv/command_line.hpp"
#include "apps/kv/fail.hpp"

#include <exception>

int main(int argc, char** argv) {
  try {
    return kv::run_command_line(argc, argv, CAUCUS_VERSION);
  } catch (const std::exception& error) {
    return kv::fail(error.what());
  }
}
