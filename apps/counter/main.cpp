// caucus-counter: a replicated counter, its nodes and its clients. Read counter_actor.hpp first,
// then serve_command.cpp and counter_client.hpp.

#include "apps/counter/commands.hpp"
#include "apps/serving/command_line_error.hpp"

#include <iostream>
#include <thread>

namespace {

constexpr auto description = R"(A counter that survives the loss of any minority of its nodes.

Start three nodes on one machine, each in its own terminal (or append &):
  M=1=127.0.0.1:7101,2=127.0.0.1:7102,3=127.0.0.1:7103
  caucus-counter serve --id 1 --members $M --client 127.0.0.1:7201 --data counter-1
  caucus-counter serve --id 2 --members $M --client 127.0.0.1:7202 --data counter-2
  caucus-counter serve --id 3 --members $M --client 127.0.0.1:7203 --data counter-3
Then use the counter:
  N=127.0.0.1:7201,127.0.0.1:7202,127.0.0.1:7203
  caucus-counter add 5 --nodes $N
  caucus-counter status --nodes $N
)";

int report(int status, const std::string& message) {
  std::cerr << "caucus-counter: " << caucus::without_secrets(message) << '\n';
  return status;
}

/// Returns 0 for success, 1 if nothing was executed, 2 for a wrong command line, and 3 if the
/// outcome is unknown.
int run(int argc, char** argv, counter::client_context& client) {
  CLI::App app{description, "caucus-counter"};
  app.require_subcommand(1);
  counter::add_serve_command(app);
  counter::add_client_commands(app, client);
  counter::add_status_commands(app, client);
  counter::add_member_commands(app, client);
  counter::add_backup_commands(app, client);
  try {
    app.parse(argc, argv); // Also runs the subcommand.
    return 0;
  } catch (const CLI::CallForHelp& help) {
    return app.exit(help);
  } catch (const CLI::ParseError& mistake) {
    return report(2, serving::describe_command_line_error(app, mistake));
  } catch (const counter::failure& problem) {
    return report(problem.status(), problem.what());
  } catch (const std::invalid_argument& mistake) {
    return report(2, mistake.what());
  } catch (const std::exception& problem) {
    return report(1, problem.what());
  }
}

} // namespace

int main(int argc, char** argv) {
  counter::client_context client;
  const int status = run(argc, argv, client);
  std::cout.flush();
  // As the actor system ends, it closes the client's session. It would also wait for silent hosts,
  // and for commands with an unknown outcome.
  std::thread{[status] {
    std::this_thread::sleep_for(std::chrono::seconds{1});
    std::quick_exit(status);
  }}.detach();
  return status;
}
