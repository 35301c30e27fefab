// caucus: what people need around their Caucus programs.

#include "apps/caucus/command_line.hpp"

#include <csignal>

int main(int argc, char** argv) {
  std::signal(SIGXFSZ, SIG_IGN); // A file that may not grow is an error with a text.
  return caucus_tool::run_command_line(argc, argv, CAUCUS_VERSION);
}
