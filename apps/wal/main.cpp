// caucus-wal: looks at the log of a stopped node, judges it and, if told so, repairs it.

#include "apps/wal/program.hpp"

int main(int argc, char** argv) {
  return caucus::wal_tool::run_program(argc, argv, CAUCUS_VERSION);
}
