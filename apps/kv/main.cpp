// caucus-kv: a replicated key-value store, its nodes and its clients.

#include "apps/kv/command_line.hpp"
#include "apps/kv/fail.hpp"

#include <exception>

int main(int argc, char** argv) {
  try {
    return kv::run_command_line(argc, argv, CAUCUS_VERSION);
  } catch (const std::exception& problem) {
    return kv::fail(problem.what());
  }
}
