// caucus: the command-line tool that inspects and administers any program built with Caucus.

#include "apps/caucus/command_line.hpp"

#include <csignal>

int main(int argc, char** argv) {
  // Exceeding the file size limit then fails the write with an error message, instead of killing
  // the process.
  std::signal(SIGXFSZ, SIG_IGN);
  return caucus_tool::run_command_line(argc, argv, CAUCUS_VERSION);
}
