#include "apps/kv/command_line.hpp"

#include "apps/kv/client/commands.hpp"
#include "apps/kv/dry_run/dry_run.hpp"
#include "apps/kv/etcd_flags/flag_table.hpp"
#include "apps/kv/etcd_flags/invocation.hpp"
#include "apps/kv/etcd_flags/to_store_options.hpp"
#include "apps/kv/fail.hpp"
#include "apps/kv/server/etcd_named_options.hpp"
#include "apps/kv/server/serve_arguments.hpp"
#include "apps/serving/command_line_error.hpp"
#include "apps/serving/number_option.hpp"

#include <CLI/CLI.hpp>

#include <algorithm>
#include <unistd.h>

namespace kv {

namespace {

constexpr auto description =
  R"(A key-value store that survives the loss of any minority of its nodes.
It has a small HTTP API at /v1/data, and etcd's v3 API over HTTP and gRPC, with TLS and users.

Start three nodes on one machine, each in its own terminal (or append &):
  M=1=127.0.0.1:7101,2=127.0.0.1:7102,3=127.0.0.1:7103
  caucus-kv serve --id 1 --members $M --client 127.0.0.1:7777
  caucus-kv serve --id 2 --members $M --client 127.0.0.1:7778
  caucus-kv serve --id 3 --members $M --client 127.0.0.1:7779
Then use the store:
  caucus-kv put a 1
  caucus-kv get a
  curl localhost:7778/v1/data/a

A node also starts with the flags, ETCD_* variables or --config-file of an etcd member:
  caucus-kv --name a --data-dir a.data
  caucus-kv --name a --help
  caucus-kv restore etcd.snapshot --dry-run --config-file etcd.yaml
)";

/// The options of a client's command as they were written.
struct client_arguments {
  std::string nodes = "127.0.0.1:7777,127.0.0.1:7778,127.0.0.1:7779";
  uint64_t timeout_ms = 10'000;
  std::optional<std::string> user;
  client_options options;
  std::string key;
  std::string value;
  int64_t revision = 0;
  std::string file;
  bool may_replace = false;
};

client_options to_options(const client_arguments& arguments) {
  auto options = arguments.options;
  options.target.timeout = std::chrono::milliseconds{arguments.timeout_ms};
  set_nodes(options.target, arguments.nodes);
  if (arguments.user)
    set_user(options.target, *arguments.user);
  return options;
}

/// Whether the command line begins with an option of `serve`, which then needn't be named.
bool implies_serve(const std::vector<std::string>& arguments) {
  return !arguments.empty() && arguments.front().starts_with("--") && arguments.front() != "--help"
         && arguments.front() != "--version";
}

etcd_flags::invocation describe_invocation(int argc, char** argv, const CLI::App& restore) {
  etcd_flags::invocation call{.program = argc > 0 ? argv[0] : "",
                              .words = {argv + std::min(argc, 1), argv + argc},
                              .is_own_option = [&restore](const std::string& name) {
                                return restore.get_option_no_throw("--" + name) != nullptr;
                              }};
  for (char** variable = environ; variable != nullptr && *variable != nullptr; ++variable)
    call.variables.emplace_back(*variable);
  return call;
}

int run_with_etcd_flags(const etcd_flags::invocation& call, const char* version) {
  auto flags = etcd_flags::read_flags(call);
  if (flags.has("help")) {
    std::cout << etcd_flags::help_text();
    return 0;
  }
  if (flags.is_on("version")) {
    if (call.is_called_etcd())
      std::cout << "etcd Version: 3.6.5\n";
    std::cout << "caucus-kv " << version << '\n';
    return 0;
  }
  if (flags.is_on("dry-run"))
    return run_dry_run(std::move(flags));
  auto options = etcd_flags::to_store_options(flags);
  for (const auto& warning : flags.warnings())
    warn(warning);
  return run_serve(std::move(options));
}

class client_commands {
public:
  client_commands(CLI::App& app, client_arguments& arguments) : arguments_{arguments} {
    put_ = add_command(app, "put", "store a value under a key");
    add_key_argument(put_, false);
    put_->add_option("VALUE", arguments.value, "the value")->required();
    get_ = add_command(app, "get", "show a key's value");
    add_key_argument(get_, true);
    get_->add_flag("--raw", arguments.options.is_raw, "write the value's bytes and nothing else");
    delete_ = add_command(app, "del", "delete a key; it needn't exist");
    add_key_argument(delete_, true);
    watch_ = add_command(app, "watch", "print each change of a key");
    add_key_argument(watch_, true);
    watch_->add_option("--revision", arguments.revision, "also those since this revision")
      ->type_name("N")
      ->transform(serving::whole_number<int64_t>(1));
    status_ = add_command(app, "status", "show the state of each node");
    snapshot_ = add_command(app, "snapshot", "make a node write its state to disk now");
    backup_ = add_command(app, "backup", "write the store's state to FILE, for restore");
    backup_
      ->add_option("FILE", arguments.file,
                   "the new file; it gets this name only when it is complete")
      ->required();
    backup_->add_flag("--force", arguments.may_replace, "replace FILE if it exists");
  }

  int run() {
    auto options = to_options(arguments_);
    if (put_->parsed())
      return run_put(options, arguments_.key, arguments_.value);
    if (get_->parsed())
      return run_get(options, arguments_.key);
    if (delete_->parsed())
      return run_delete(options, arguments_.key);
    if (watch_->parsed())
      return run_watch(options, arguments_.key, arguments_.revision);
    if (snapshot_->parsed())
      return run_snapshot(options);
    if (backup_->parsed())
      return run_backup(options, arguments_.file, arguments_.may_replace);
    if (status_->count("--timeout") == 0)
      options.target.timeout = std::chrono::seconds{2}; // Don't wait long for a dead node.
    return run_status(options);
  }

private:
  CLI::App* add_command(CLI::App& parent, const char* name, const char* help) {
    auto* app = parent.add_subcommand(name, help);
    app
      ->add_option("--nodes", arguments_.nodes,
                   "client addresses of the nodes, with https:// for TLS [default: ports 7777 to "
                   "7779 of this machine]")
      ->type_name("HOST:PORT,…");
    app
      ->add_option("--timeout", arguments_.timeout_ms,
                   "milliseconds for each request; probing several nodes can take as long again "
                   "[default 10000; for status, 2000]")
      ->type_name("MS")
      ->check(CLI::Range(1, 3600000));
    app->add_flag("--json", arguments_.options.as_json, "print one JSON object a line");
    add_security_options(app);
    return app;
  }

  void add_security_options(CLI::App* app) {
    auto& target = arguments_.options.target;
    const auto add_file = [app](const char* name, std::string& path, const char* help) {
      const auto is_named = [](const std::string& text) {
        return text.empty() ? "it is empty" : "";
      };
      return app->add_option(name, path, help)->type_name("FILE")->check(is_named);
    };
    add_file("--cacert", target.ca_file,
             "use TLS, and trust the authorities in this PEM file [default: the system's]");
    auto* cert = add_file("--cert", target.cert_file, "use TLS, and show this certificate");
    auto* key = add_file("--key", target.key_file, "the key of that certificate");
    cert->needs(key);
    key->needs(cert);
    app
      ->add_option_function<std::string>(
        "--user", [this](const std::string& text) { arguments_.user = text; },
        "log in as this user; the password may be in the variable CAUCUS_KV_PASSWORD instead")
      ->type_name("NAME:PASSWORD");
  }

  void add_key_argument(CLI::App* app, bool may_be_prefix) {
    app->add_option("KEY", arguments_.key, "the key")->required();
    if (may_be_prefix)
      app->add_flag("--prefix", arguments_.options.is_prefix, "all keys that begin with KEY");
  }

  client_arguments& arguments_;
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
  serve_arguments for_serve;
  client_arguments for_client;
  auto* serve = app.add_subcommand("serve", "run one node; implied if the first word is an option");
  describe_serve(*serve, for_serve);
  serve_arguments for_restore;
  auto* restore =
    app.add_subcommand("restore", "run one node of a new cluster that begins with a backup or a "
                                  "snapshot of etcd; options as for serve");
  restore->add_option("FILE", for_restore.node.restore, "the backup or snapshot")->required();
  describe_import_options(*restore);
  describe_serve(*restore, for_restore);
  restore->footer("With etcd's flags or --config-file, --dry-run only lists what the move would "
                  "refuse or change.\n"
                  "--client-certs FILE,... also checks these certificates of clients.\n\n"
                  + restore->get_footer());
  client_commands client{app, for_client};
  try {
    const auto call = describe_invocation(argc, argv, *restore);
    if (etcd_flags::uses_etcd_flags(call))
      return run_with_etcd_flags(call, version);
    auto words = call.words;
    if (implies_serve(words))
      words.insert(words.begin(), "serve");
    std::reverse(words.begin(), words.end()); // CLI11 takes them from the back.
    app.parse(words);
    if (const auto warning = etcd_flags::unread_variables_warning(call);
        !warning.empty() && (serve->parsed() || restore->parsed()))
      warn(warning);
    if (serve->parsed())
      return run_serve(to_options(for_serve, *serve));
    if (restore->parsed())
      return run_serve(to_options(for_restore, *restore));
    return client.run();
  } catch (const CLI::Success& help) {
    return app.exit(help);
  } catch (const CLI::ParseError& error) {
    fail(serving::describe_command_line_error(app, error));
  } catch (const std::invalid_argument& error) {
    fail(error.what());
  }
  return 2;
}

} // namespace kv
