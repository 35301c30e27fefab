// caucus-wal: looks at the log of a stopped node, judges it and, if told so, repairs it.

#include "apps/wal/command_line.hpp"

#include <iostream>

int main(int argc, char** argv) {
  std::function<int()> chosen;
  CLI::App app{caucus::wal_tool::log_examples(), "caucus-wal"};
  app.set_version_flag("--version", "caucus-wal " CAUCUS_VERSION);
  caucus::wal_tool::describe_log(app, chosen);
  try {
    app.parse(argc, argv);
    return chosen();
  } catch (const CLI::Success& asked) {
    return app.exit(asked);
  } catch (const CLI::ParseError& wrong) {
    std::cerr << "caucus-wal: " << wrong.what() << "; see --help\n";
    return 2;
  } catch (const std::exception& problem) {
    std::cerr << "caucus-wal: " << problem.what() << '\n';
    return 2;
  }
}
