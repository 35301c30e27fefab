// caucus-kv: a replicated key-value store, its nodes and its clients.

#include "apps/kv/command_line.hpp"

#include <exception>
#include <iostream>

int main(int argc, char** argv) {
  try {
    return kv::run_command_line(argc, argv, CAUCUS_VERSION);
  } catch (const std::exception& problem) {
    std::cerr << "caucus-kv: " << problem.what() << std::endl;
    return 1;
  }
}
