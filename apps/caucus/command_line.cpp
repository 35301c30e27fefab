#include "apps/caucus/command_line.hpp"

#include "apps/caucus/actors/message_caller.hpp"
#include "apps/caucus/cert/cert_commands.hpp"
#include "apps/caucus/cert/secret_command.hpp"
#include "apps/caucus/cluster/command_line.hpp"
#include "apps/caucus/project/new_command.hpp"
#include "apps/caucus/users/user_commands.hpp"
#include "apps/serving/command_line_error.hpp"
#include "apps/wal/command_line.hpp"
#include "base/printable.hpp"

#include <iostream>

namespace caucus_tool {

namespace {

constexpr auto description = R"(Shows and steers programs that are built with Caucus.

  caucus new shop                       a project with an actor and its test
  caucus status --nodes host1:7101      the nodes, and the groups in trouble
  caucus why orders                     what is wrong with a group, and what to do
  caucus may-i-stop 2 && reboot         on node 2
  caucus call account/alice balance     send an exposed message to an actor
  caucus log verify DIR                 the log of a stopped node
  caucus console                        the cluster in your browser
  caucus secret cluster.secret          what nodes need to listen on other addresses than loopback

One address is enough. It can also be in the variable CAUCUS_NODES, or in ~/.config/caucus/nodes.
Exit status: 0 done, 1 refused or not executed, 2 wrong command line, 3 unknown,
4 the called actor has returned an error.
)";

int parse_and_run(int argc, char** argv, const std::string& version) {
  CLI::App app{description, "caucus"};
  app.set_version_flag("--version", "caucus " + version);
  app.require_subcommand(1);
  command selected;
  add_cluster_commands(app, selected);
  add_secret_command(app, selected);
  add_user_commands(app, selected);
  add_cert_commands(app, selected);
  add_new_command(app, selected);
  auto* log = app.add_subcommand("log", "look at the log of a stopped node, or repair it");
  log->footer(caucus::wal_tool::log_examples());
  caucus::wal_tool::describe_log(*log, selected);
  try {
    app.parse(argc, argv);
  } catch (const CLI::Success& help_or_version) {
    return app.exit(help_or_version);
  } catch (const CLI::ParseError& parse_error) {
    std::cerr << "caucus: " << serving::describe_command_line_error(app, parse_error) << '\n';
    return 2;
  }
  const auto status = selected();
  if (std::cout.flush())
    return status;
  std::cerr << "caucus: standard output can't be written\n";
  return 1;
}

} // namespace

int run_command_line(int argc, char** argv, const std::string& version) {
  try {
    return parse_and_run(argc, argv, version);
  } catch (const failure& command_failure) {
    std::cout.flush();
    std::string text = command_failure.what();
    // An actor's own error stays as it is, although a hash in it looks like a secret.
    if (command_failure.status() != message_caller::handler_failed_status)
      text = caucus::without_secrets(std::move(text));
    std::cerr << "caucus: " << caucus::printable_lines(text) << '\n';
    return command_failure.status();
  } catch (const std::exception& exception) {
    std::cerr << "caucus: " << caucus::without_secrets(exception.what()) << '\n';
    return 1;
  }
}

} // namespace caucus_tool
