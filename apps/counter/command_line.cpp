#include "command_line.hpp"

#include "apps/serving/number_option.hpp"
#include "backup_command.hpp"
#include "client_system.hpp"
#include "group_commands.hpp"
#include "serve_command.hpp"
#include "shell_command.hpp"
#include "single_commands.hpp"

#include <CLI/CLI.hpp>

#include <iostream>

namespace counter {

namespace {

using serving::whole_number;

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

void describe_serve(CLI::App& app, serving::serve_line& line) {
  app.add_option("--id", line.id, "id of this node in the list of members; not with --join-at")
    ->type_name("N")
    ->transform(whole_number<uint64_t>(1));
  app
    .add_option(
      "--client", line.client,
      "address for clients; they speak CAF's protocol, which has no authentication: use a "
      "loopback address or a trusted network")
    ->type_name("HOST:PORT")
    ->required();
  app.add_option("--data", line.data, serving::data_help)->type_name("DIR")->required();
  serving::describe_node(app, line);
  app.callback([&line] {
    if (line.id == 0 && line.join_at.empty())
      throw CLI::RequiredError{"--id"};
  });
}

/// What was written on the command line of a client.
struct client_line {
  std::string nodes;
  uint64_t timeout_ms = 10000;
  uint64_t try_timeout_ms = 1500;
  shell_options shell;
  bool as_json = false;
  int64_t amount = 0;
  std::string consistency = "linearizable";
  std::string member; ///< ID=HOST:PORT
  uint64_t node = 0;
  bool as_learner = false;
  std::optional<uint64_t> expected_configuration;
  std::string file;
  bool may_replace = false;
};

client_options to_options(const client_line& line) {
  client_options options;
  options.nodes = parse_addresses(line.nodes);
  options.timeout = std::chrono::milliseconds{line.timeout_ms};
  options.try_timeout = std::chrono::milliseconds{std::min(line.try_timeout_ms, line.timeout_ms)};
  return options;
}

CLI::App* describe_client(CLI::App& parent, client_line& line, const char* name, const char* help) {
  auto* app = parent.add_subcommand(name, help);
  app->add_option("--nodes", line.nodes, "client addresses of the nodes: HOST:PORT,HOST:PORT,…")
    ->type_name("LIST")
    ->required();
  app
    ->add_option("--timeout", line.timeout_ms,
                 "milliseconds until the client gives up an operation [default 10000]")
    ->type_name("MS")
    ->check(CLI::Range(1, 3600000));
  app
    ->add_option("--try-timeout", line.try_timeout_ms,
                 "milliseconds until the client tries another node [default 1500]")
    ->type_name("MS")
    ->check(CLI::Range(1, 3600000));
  return app;
}

/// The commands that change the members, and the one that tells them.
struct member_commands {
  CLI::App* members;
  CLI::App* add;
  CLI::App* remove;
  CLI::App* promote;
  CLI::App* demote;
  CLI::App* update;

  member_commands(CLI::App& app, client_line& line) {
    members = describe_client(app, line, "members",
                              "list the members, as the leader knows them if it answers");
    members->add_flag("--json", line.as_json, "print one JSON object");
    add =
      describe_client(app, line, "add-member",
                      "add a node that was started with --join; it votes once it has caught up");
    add->add_option("MEMBER", line.member, "the node's id and peer address, 4=HOST:PORT")
      ->required();
    add->add_flag("--learner", line.as_learner,
                  "add it as a learner, which gets the log but never votes");
    remove =
      describe_client(app, line, "remove-member",
                      "remove a node, dead or alive; refused if too few of the remaining nodes "
                      "have answered recently");
    promote =
      describe_client(app, line, "promote", "turn a learner into a voter, once it has caught up");
    demote = describe_client(app, line, "demote", "turn a voter into a learner");
    update = describe_client(app, line, "update-member",
                             "change the peer address of a member, before or after it moves");
    update->add_option("MEMBER", line.member, "the member's id and new peer address, 4=HOST:PORT")
      ->required();
    for (auto* one : {remove, promote, demote})
      one->add_option("NODE", line.node, "the node's id")
        ->required()
        ->transform(whole_number<uint64_t>(1));
    for (auto* one : {add, remove, promote, demote, update})
      one
        ->add_option("--expect", line.expected_configuration,
                     "refuse the change unless the current configuration has this number (see "
                     "members); the first one has 0")
        ->type_name("N")
        ->transform(whole_number<uint64_t>()); // The first configuration's is 0.
  }

  [[nodiscard]] bool is_change() const {
    return add->parsed() || remove->parsed() || promote->parsed() || demote->parsed()
           || update->parsed();
  }

  [[nodiscard]] caucus::change_members change(const client_line& line) const {
    using kind = caucus::member_change_kind;
    caucus::member_change one{.kind = kind::remove, .node = line.node};
    if (add->parsed() || update->parsed()) {
      auto named = caucus::parse_members(line.member);
      if (!named || named->size() != 1)
        throw std::invalid_argument{"'" + line.member + "' is not a member; expected ID=HOST:PORT"};
      one.kind = update->parsed() ? kind::update : line.as_learner ? kind::add_learner : kind::add;
      one.node = named->begin()->first.value();
      one.address = to_string(named->begin()->second);
    } else if (promote->parsed()) {
      one.kind = kind::promote;
    } else if (demote->parsed()) {
      one.kind = kind::demote;
    }
    return {.changes = {one}, .expected_configuration = line.expected_configuration};
  }
};

/// The commands that make a copy of the state.
struct snapshot_commands {
  CLI::App* take;
  CLI::App* backup;

  snapshot_commands(CLI::App& app, client_line& line) {
    take = describe_client(app, line, "snapshot",
                           "make a snapshot now, on the leader if it is among --nodes");
    backup =
      describe_client(app, line, "backup",
                      "write the counter's state at one log index to FILE, for serve --restore; "
                      "--timeout applies to each part");
    backup
      ->add_option("FILE", line.file, "the new file; it gets this name only when it is complete")
      ->required();
    backup->add_flag("--force", line.may_replace, "replace FILE if it exists");
  }
};

} // namespace

int run_command_line(int argc, char** argv) {
  CLI::App app{description};
  app.name("caucus-counter");
  app.require_subcommand(1);
  serving::serve_line own;
  client_line asking;
  auto* serve = app.add_subcommand("serve", "run one node");
  describe_serve(*serve, own);
  auto* shell = describe_client(
    app, asking, "shell",
    "run operations from standard input, one a line: add N, get (through the log, like "
    "add), get linearizable|lease|stale (without the log), status; "
    "answers: ok VALUE, rejected REASON, unknown REASON");
  shell
    ->add_option("--window", asking.shell.window,
                 "most operations in flight at a time; they still execute in order [default 64]")
    ->check(CLI::Range(1, 200));
  shell->add_flag("--terms", asking.shell.shows_term, "also print the term: ok VALUE TERM");
  auto* add = describe_client(app, asking, "add", "add N to the count");
  add->add_option("N", asking.amount, "the amount; may be negative")
    ->required()
    ->transform(whole_number<int64_t>());
  auto* get = describe_client(app, asking, "get", "read the count without writing to the log");
  get
    ->add_option(
      "--consistency", asking.consistency,
      "linearizable: includes all that was acknowledged before; lease: the same, without a "
      "round trip while the leader's lease holds; stale: the node's own state, works "
      "without a leader [default linearizable]")
    ->check(CLI::IsMember({"linearizable", "lease", "stale"}));
  member_commands members{app, asking};
  auto* transfer = describe_client(app, asking, "transfer", "hand leadership to a node");
  transfer->add_option("NODE", asking.node, "id of the new leader [default: the leader chooses]")
    ->transform(whole_number<uint64_t>(1));
  auto* down = describe_client(app, asking, "step-down", "make the leader step down");
  snapshot_commands snapshots{app, asking};
  auto* status = describe_client(app, asking, "status", "show the state of each node");
  status->add_flag("--json", asking.as_json, "print one JSON object a line, for each node");
  describe_client(app, asking, "watch", "print each change of the leader");
  try {
    app.parse(argc, argv);
  } catch (const CLI::CallForHelp& asked) {
    return app.exit(asked);
  } catch (const CLI::ParseError& wrong) {
    std::string text = wrong.what();
    if (argc > 1 && *argv[1] != '-' && app.get_subcommands().empty())
      text = std::string{"there is no command "} + argv[1];
    std::cerr << "caucus-counter: " << text.substr(0, text.find('\n'))
              << " (see caucus-counter --help)" << std::endl;
    return 2;
  }
  for (auto* one : {status, members.members})
    if (one->parsed() && !one->count("--timeout"))
      asking.timeout_ms = 3000; // A dead node is an answer, too.
  try {
    if (serve->parsed())
      return run_serve(to_options(own, *serve, group_name));
    auto options = to_options(asking);
    if (shell->parsed()) {
      asking.shell.client = options;
      leave(run_shell(asking.shell));
    }
    if (add->parsed())
      leave(run_add(options, asking.amount));
    if (get->parsed())
      leave(run_get(options, *to_freshness(asking.consistency)));
    if (members.members->parsed())
      leave(run_members(options, asking.as_json));
    if (members.is_change())
      leave(run_change(options, members.change(asking)));
    if (transfer->parsed())
      leave(run_transfer(options, asking.node));
    if (down->parsed())
      leave(run_step_down(options));
    if (snapshots.take->parsed())
      leave(run_snapshot(options));
    if (snapshots.backup->parsed())
      leave(run_backup(options, asking.file, asking.may_replace));
    if (status->parsed())
      leave(run_status(options, asking.as_json));
    leave(run_watch(options));
  } catch (const std::invalid_argument& wrong) {
    std::cerr << "caucus-counter: " << wrong.what() << std::endl;
  }
  return 2;
}

} // namespace counter
