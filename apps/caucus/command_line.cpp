#include "apps/caucus/command_line.hpp"

#include "apps/caucus/cert/cert_commands.hpp"
#include "apps/caucus/cluster/command_line.hpp"
#include "apps/caucus/text/printable.hpp"
#include "apps/wal/command_line.hpp"
#include "apps/wal/own_name.hpp"

#include <iostream>

namespace caucus_tool {

namespace {

constexpr auto description = R"(Shows and steers programs that are built with Caucus.

  caucus status --nodes host1:7101      the nodes, and the groups in trouble
  caucus why orders                     what is wrong with a group, and what to do
  caucus may-i-stop 2 && reboot         on node 2
  caucus call account/alice balance     send an exposed message to an actor
  caucus log verify DIR                 the log of a stopped node
  caucus cert ca                        certificates: then "cert node HOST", "cert client NAME"

One address is enough. It can also be in the variable CAUCUS_NODES, or in ~/.config/caucus/nodes.
Exit status: 0 done, 1 refused or not executed, 2 wrong command line, 3 unknown,
4 the called actor has returned an error.
)";

/// The first word that is no command where one is needed. Nothing if that isn't what is wrong.
const char* unknown_command(const CLI::App& app, int argc, char** argv) {
  const auto* at = &app;
  int words = 1;
  for (; !at->get_subcommands().empty(); ++words)
    at = at->get_subcommands().front();
  const bool needs_one = !at->get_subcommands([](const CLI::App*) { return true; }).empty();
  return needs_one && words < argc && *argv[words] != '-' ? argv[words] : nullptr;
}

int parse_and_run(int argc, char** argv, const std::string& version) {
  CLI::App app{description, "caucus"};
  app.set_version_flag("--version", "caucus " + version);
  app.require_subcommand(1);
  command chosen;
  describe_cluster(app, chosen);
  describe_cert(app, chosen);
  caucus::wal_tool::own_name = "caucus log";
  auto* log = app.add_subcommand("log", "look at the log of a stopped node, or repair it");
  log->footer(caucus::wal_tool::log_examples());
  caucus::wal_tool::describe_log(*log, chosen);
  try {
    app.parse(argc, argv);
  } catch (const CLI::Success& asked) {
    return app.exit(asked);
  } catch (const CLI::ParseError& wrong) {
    std::string text = wrong.what();
    if (const auto* unknown = unknown_command(app, argc, argv))
      text = std::string{"there is no command "} + unknown;
    std::cerr << "caucus: " << text.substr(0, text.find('\n')) << "; see --help\n";
    return 2;
  }
  const auto status = chosen();
  if (std::cout.flush())
    return status;
  std::cerr << "caucus: standard output can't be written\n";
  return 1;
}

} // namespace

int run_command_line(int argc, char** argv, const std::string& version) {
  try {
    return parse_and_run(argc, argv, version);
  } catch (const failure& ended) {
    std::cout.flush();
    std::cerr << "caucus: " << printable_lines(ended.what()) << '\n';
    return ended.status();
  } catch (const std::exception& problem) {
    std::cerr << "caucus: " << problem.what() << '\n';
    return 1;
  }
}

} // namespace caucus_tool
