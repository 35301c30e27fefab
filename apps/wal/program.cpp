#include "apps/wal/program.hpp"

#include "apps/wal/command_line.hpp"

#include <iostream>

namespace caucus::wal_tool {

int run_program(int argc, char** argv, const std::string& version) {
  std::function<int()> chosen;
  CLI::App app{log_examples(), "caucus-wal"};
  app.set_version_flag("--version", "caucus-wal " + version);
  describe_log(app, chosen);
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

} // namespace caucus::wal_tool
