#include "apps/kv/command_line.hpp"

#include "apps/kv/client/commands.hpp"
#include "apps/kv/fail.hpp"
#include "apps/kv/http_address.hpp"
#include "apps/kv/server/store_line.hpp"
#include "apps/serving/number_option.hpp"

#include <CLI/CLI.hpp>

#include <algorithm>

namespace kv {

namespace {

constexpr auto description =
  R"(A key-value store that survives the loss of any minority of its nodes.
It has a small HTTP API at /v1/data, and etcd's v3 API over HTTP and gRPC.

Start three nodes on one machine, each in its own terminal (or append &):
  M=1=127.0.0.1:7101,2=127.0.0.1:7102,3=127.0.0.1:7103
  caucus-kv serve --id 1 --members $M --client 127.0.0.1:7777
  caucus-kv serve --id 2 --members $M --client 127.0.0.1:7778
  caucus-kv serve --id 3 --members $M --client 127.0.0.1:7779
Then use the store:
  caucus-kv put a 1
  caucus-kv get a
  curl localhost:7778/v1/data/a
)";

/// What was written on the command line of a client.
struct client_line {
  std::string nodes = "127.0.0.1:7777,127.0.0.1:7778,127.0.0.1:7779";
  uint64_t timeout_ms = 10'000;
  client_options options;
  std::string key;
  std::string value;
  int64_t revision = 0;
  std::string file;
  bool may_replace = false;
};

client_options to_options(const client_line& line) {
  auto options = line.options;
  options.timeout = std::chrono::milliseconds{line.timeout_ms};
  std::string_view rest = line.nodes;
  while (!rest.empty()) {
    const auto item = rest.substr(0, rest.find(','));
    rest.remove_prefix(std::min(rest.size(), item.size() + 1));
    const auto read = parse_http_address(item);
    if (!read)
      throw std::invalid_argument{"--nodes: " + read.reason().what};
    options.nodes.push_back(caucus::or_loopback(*read));
  }
  if (options.nodes.empty())
    throw std::invalid_argument{"--nodes is empty; expected HOST:PORT,HOST:PORT,…"};
  return options;
}

/// Whether the command line begins with an option of `serve`, which then needn't be named.
bool implies_serve(const std::vector<std::string>& arguments) {
  return !arguments.empty() && arguments.front().starts_with("--") && arguments.front() != "--help"
         && arguments.front() != "--version";
}

class client_commands {
public:
  client_commands(CLI::App& app, client_line& line) : line_{line} {
    put_ = describe(app, "put", "store a value under a key");
    take_key(put_, false);
    put_->add_option("VALUE", line.value, "the value")->required();
    get_ = describe(app, "get", "show a key's value");
    take_key(get_, true);
    get_->add_flag("--raw", line.options.is_raw, "write the value's bytes and nothing else");
    delete_ = describe(app, "del", "delete a key; it needn't exist");
    take_key(delete_, true);
    watch_ = describe(app, "watch", "print each change of a key");
    take_key(watch_, true);
    watch_->add_option("--revision", line.revision, "also those since this revision")
      ->type_name("N")
      ->transform(serving::whole_number<int64_t>(1));
    status_ = describe(app, "status", "show the state of each node");
    snapshot_ = describe(app, "snapshot", "make a node write its state to disk now");
    backup_ = describe(app, "backup", "write the store's state to FILE, for restore");
    backup_
      ->add_option("FILE", line.file, "the new file; it gets this name only when it is complete")
      ->required();
    backup_->add_flag("--force", line.may_replace, "replace FILE if it exists");
  }

  int run() {
    auto options = to_options(line_);
    if (put_->parsed())
      return run_put(options, line_.key, line_.value);
    if (get_->parsed())
      return run_get(options, line_.key);
    if (delete_->parsed())
      return run_delete(options, line_.key);
    if (watch_->parsed())
      return run_watch(options, line_.key, line_.revision);
    if (snapshot_->parsed())
      return run_snapshot(options);
    if (backup_->parsed())
      return run_backup(options, line_.file, line_.may_replace);
    if (status_->count("--timeout") == 0)
      options.timeout = std::chrono::seconds{2}; // A dead node is an answer, too.
    return run_status(options);
  }

private:
  CLI::App* describe(CLI::App& parent, const char* name, const char* help) {
    auto* app = parent.add_subcommand(name, help);
    app
      ->add_option("--nodes", line_.nodes,
                   "client addresses of the nodes [default: ports 7777 to 7779 of this machine]")
      ->type_name("HOST:PORT,…");
    app
      ->add_option("--timeout", line_.timeout_ms,
                   "milliseconds until the client gives up [default 10000]")
      ->type_name("MS")
      ->check(CLI::Range(1, 3600000));
    app->add_flag("--json", line_.options.as_json, "print one JSON object a line");
    return app;
  }

  void take_key(CLI::App* app, bool may_be_prefix) {
    app->add_option("KEY", line_.key, "the key")->required();
    if (may_be_prefix)
      app->add_flag("--prefix", line_.options.is_prefix, "all keys that begin with KEY");
  }

  client_line& line_;
  CLI::App* put_;
  CLI::App* get_;
  CLI::App* delete_;
  CLI::App* watch_;
  CLI::App* status_;
  CLI::App* snapshot_;
  CLI::App* backup_;
};

} // namespace

int run_command_line(int argc, char** argv, const char* version) {
  CLI::App app{description};
  app.name("caucus-kv");
  app.set_version_flag("--version", std::string{"caucus-kv "} + version);
  app.require_subcommand(1);
  store_line serving;
  client_line asking;
  auto* serve = app.add_subcommand("serve", "run one node; implied if the first word is an option");
  describe_serve(*serve, serving);
  store_line restoring;
  auto* restore = app.add_subcommand(
    "restore", "run one node of a new cluster that begins with a backup; options as for serve");
  restore->add_option("FILE", restoring.node.restore, "the backup")->required();
  describe_serve(*restore, restoring);
  client_commands client{app, asking};
  try {
    std::vector<std::string> arguments(argv + std::min(argc, 1), argv + argc);
    if (implies_serve(arguments))
      arguments.insert(arguments.begin(), "serve");
    std::reverse(arguments.begin(), arguments.end()); // CLI11 takes them from the back.
    app.parse(arguments);
    if (serve->parsed())
      return run_serve(to_options(serving, *serve));
    if (restore->parsed())
      return run_serve(to_options(restoring, *restore));
    return client.run();
  } catch (const CLI::Success& asked) {
    return app.exit(asked);
  } catch (const CLI::ParseError& wrong) {
    std::string text = wrong.what();
    if (argc > 1 && *argv[1] != '-' && app.get_subcommands().empty())
      text = std::string{"there is no command "} + argv[1];
    fail(text.substr(0, text.find('\n')) + " (see caucus-kv --help)");
  } catch (const std::invalid_argument& wrong) {
    fail(wrong.what());
  }
  return 2;
}

} // namespace kv
