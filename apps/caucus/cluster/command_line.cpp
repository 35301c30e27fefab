#include "apps/caucus/cluster/command_line.hpp"

#include "apps/caucus/cluster/commands.hpp"
#include "apps/serving/number_option.hpp"

namespace caucus_tool {

using serving::whole_number;

namespace {

constexpr uint64_t copy_timeout_ms = 600'000; ///< Large states take a while.

constexpr uint64_t wish_timeout_ms = 15'000; ///< A node says within 10 s why it can't.

using runner = std::function<int(const cluster_line&)>;

/// Adds commands, each of which has its own values: they outlive the parser's callbacks.
class describer {
public:
  describer(CLI::App& app, command& chosen) : app_{app}, chosen_{chosen} {}

  CLI::App* add(const char* name, const char* help, const runner& run) {
    line_ = std::make_shared<cluster_line>();
    at_ = app_.add_subcommand(name, help);
    at_->callback(
      [&chosen = chosen_, line = line_, run] { chosen = [line, run] { return run(*line); }; });
    return at_;
  }
  [[nodiscard]] cluster_line& line() const { return *line_; }

  void add_access(uint64_t timeout_ms = 10'000) const {
    line_->timeout_ms = timeout_ms;
    at_
      ->add_option("--nodes", line_->nodes,
                   "addresses of nodes, as in --members: HOST:PORT,…; one is enough [default: "
                   "CAUCUS_NODES, else the file's, else 127.0.0.1:7101]")
      ->type_name("LIST");
    at_
      ->add_option("--config", line_->config,
                   "file with nodes=LIST, tls-cert=FILE, … [default ~/.config/caucus/nodes]")
      ->type_name("FILE");
    at_->add_option("--tls-cert", line_->tls.certificate, "PEM file with your certificate")
      ->type_name("FILE");
    at_->add_option("--tls-key", line_->tls.key, "PEM file with the key of that certificate")
      ->type_name("FILE");
    at_
      ->add_option("--tls-ca", line_->tls.authorities,
                   "PEM file with the authorities that certify the cluster")
      ->type_name("FILE");
    at_
      ->add_option("--token-file", line_->token_file,
                   "file with your token, in place of a certificate; with TLS it needs --tls-ca")
      ->type_name("FILE");
    at_
      ->add_option("--timeout", line_->timeout_ms,
                   "milliseconds until the command gives up [default " + std::to_string(timeout_ms)
                     + "]")
      ->type_name("MS")
      ->transform(whole_number<uint64_t>(1))
      ->check(CLI::Range(1, 3'600'000));
  }
  void add_json() const {
    at_->add_flag("--json", line_->as_json, "print what the node says, for scripts");
  }
  void add_group() const { at_->add_option("GROUP", line_->group, "the group's name")->required(); }
  CLI::Option* add_node(const char* help) const {
    return at_->add_option("NODE", line_->node, help)->transform(whole_number<uint64_t>(1));
  }

private:
  CLI::App& app_;
  command& chosen_;
  std::shared_ptr<cluster_line> line_;
  CLI::App* at_ = nullptr;
};

void describe_questions(describer& to) {
  const auto add = [&](const char* name, const char* help, const runner& run) {
    auto* sub = to.add(name, help, run);
    to.add_access();
    to.add_json();
    return sub;
  };
  add("status", "show the nodes, since when each is there or gone, and the groups in trouble",
      run_status);
  add("nodes", "list the nodes with their replicas, and what is under way", run_nodes);
  auto* groups = add("groups", "list the groups of a node", [](const cluster_line& x) {
    return x.lists_all ? run_all_groups(x) : run_groups(x);
  });
  auto* trouble =
    groups->add_flag("--trouble", to.line().only_trouble, "only those that have a problem");
  groups->add_flag("--all", to.line().lists_all, "those of the whole cluster, and their nodes")
    ->excludes(trouble);
  add("why", "say why a group is unavailable, and what to do", run_why);
  to.add_group();
  auto* may_stop =
    add("may-i-stop",
        "say whether a node or a zone can be stopped without harm; the exit status is 1 for no",
        run_may_stop);
  may_stop->add_flag("--wait", to.line().waits, "ask again until the answer is yes");
  auto* node = to.add_node("the node's id [default: the node at the one address in --nodes]");
  may_stop->add_option("--zone", to.line().zone, "all nodes of this zone at once, in place of NODE")
    ->type_name("NAME")
    ->excludes(node);
  add("members", "list the members of a group, as its leader knows them if it answers",
      run_members);
  to.add_group();
  to.add("watch", "print what changes: nodes that go and come, leaders; until Ctrl-C", run_watch);
  to.add_access();
}

void describe_changes(describer& to) {
  const auto add = [&](const char* name, const char* help, const runner& run) {
    auto* sub = to.add(name, help, run);
    to.add_group();
    to.add_access();
    to.add_json();
    return sub;
  };
  const auto add_change = [&](const char* name, const char* kind, const char* help) {
    auto* sub = add(name, help, [kind](const cluster_line& x) {
      return run_change(x, x.as_learner ? "add-learner" : kind);
    });
    const bool has_address = std::string_view{kind} == "add" || std::string_view{kind} == "update";
    if (has_address)
      sub->add_option("MEMBER", to.line().member, "the node's id and address, 4=HOST:PORT")
        ->required();
    else
      to.add_node("the node's id")->required();
    sub
      ->add_option("--expect", to.line().expected_configuration,
                   "refuse the change unless the current configuration has this number (see "
                   "members)")
      ->type_name("N")
      ->transform(whole_number<uint64_t>());
    return sub;
  };
  add_change("add-member", "add",
             "add a node that was started with --join; it votes once it has caught up")
    ->add_flag("--learner", to.line().as_learner,
               "add it as a learner, which gets the log but never votes");
  add_change("remove-member", "remove", "remove a node from a group, dead or alive");
  add_change("promote", "promote", "turn a learner into a voter, once it has caught up");
  add_change("demote", "demote", "turn a voter into a learner");
  add_change("move-member", "update",
             "change the address of a member, before or after it moves there");
  add("transfer", "hand a group's leadership to another node", run_transfer);
  to.add_node("id of the new leader [default: whoever suits best]");
  add("step-down", "make a group's leader step down", run_step_down);

  auto* level = to.add("log-level", "set how much a node logs, or all nodes, until they restart",
                       run_log_level);
  level->add_option("LEVEL", to.line().level, "error, warning, info or debug")
    ->required()
    ->check(CLI::IsMember({"error", "warning", "info", "debug"}));
  to.add_node("the node's id [default: all nodes]");
  to.add_access();
  to.add_json();
}

void add_group_options(CLI::App& to, cluster_line& line, const char* replicas_help) {
  to.add_option("--replicas", line.replicas, replicas_help)
    ->type_name("N")
    ->transform(whole_number<uint64_t>(1));
  to.add_option("--on", line.places,
                "ids of nodes that keep a replica; the cluster chooses the rest")
    ->type_name("ID,…")
    ->delimiter(',')
    ->allow_extra_args(false)
    ->transform(whole_number<uint64_t>(1));
  to.add_option("--set", line.settings, "a setting of the group; may be repeated")
    ->type_name("NAME=N")
    ->allow_extra_args(false);
}

void describe_wishes(describer& to) {
  const auto add = [&](const char* verb, const char* help, auto* run) {
    auto* sub = to.add(verb, help, [verb, run](const cluster_line& x) { return run(x, verb); });
    to.add_access(wish_timeout_ms);
    to.add_json();
    return sub;
  };
  for (const auto& [verb, help] :
       {std::pair{"drain", "move all leaderships and replicas away from a node"},
        std::pair{"leave", "drain a node that runs, then remove it for good"},
        std::pair{"remove", "replace the replicas of a dead node, then remove it for good"}}) {
    auto* sub = add(verb, help, run_node_wish);
    to.add_node("the node's id")->required();
    sub->add_flag("--no-wait", to.line().returns_at_once, "don't follow the progress");
  }
  add("keep", "take a drain, leave or remove back", run_node_wish);
  to.add_node("the node's id")->required();
  auto* begin =
    add("begin", "begin a group KIND/NAME on nodes that offer its kind, or open a closed one",
        run_group_wish);
  to.add_group();
  add_group_options(*begin, to.line(), "how many [default: those of --on, else 3]");
  add("close", "take a group out of memory on all nodes; it stays on disk", run_group_wish);
  to.add_group();
  auto* erase = add("delete", "delete a group and its state on all nodes", run_group_wish);
  to.add_group();
  erase->add_flag("--yes", to.line().is_confirmed, "without this nothing is deleted");
}

void describe_placement(describer& to) {
  auto* configure =
    to.add("configure", "change the replicas, nodes or settings of a placed group or a kind",
           [](const cluster_line& x) { return run_group_wish(x, "configure"); });
  configure->add_option("GROUP", to.line().group, "KIND/NAME, or KIND for all its groups or shards")
    ->required();
  add_group_options(*configure, to.line(), "how many [default: as before]");
  configure->add_flag("--anywhere", to.line().is_anywhere, "let the cluster choose all nodes again")
    ->excludes("--on");
  configure->add_option("--unset", to.line().unset, "use the nodes' option again; may be repeated")
    ->type_name("NAME")
    ->allow_extra_args(false);
  configure->add_flag("--yes", to.line().is_confirmed, "allow fewer than three replicas");
  to.add_access(wish_timeout_ms);
  to.add_json();
  auto* balance = to.add(
    "balance", "show how replicas and leaders are spread; the cluster evens them out by itself",
    run_balance);
  auto* dry_run = balance->add_flag("--dry-run", to.line().is_dry_run, "list the next steps");
  auto* pause = balance->add_flag("--pause", to.line().pauses, "take no more steps until --resume")
                  ->excludes(dry_run);
  balance->add_flag("--resume", to.line().resumes, "end the pause")->excludes(dry_run, pause);
  to.add_access(wish_timeout_ms);
  to.add_json();
}

void describe_versions(describer& to) {
  to.add("kinds",
         "show which node runs which version of the program, and what an upgrade waits for",
         run_kinds);
  to.add_access();
  to.add_json();
  auto* upgrade =
    to.add("upgrade",
           "switch to the new program although the nodes have defer-upgrades; there is no way back",
           run_upgrade);
  upgrade->add_option("KIND", to.line().group, "as caucus kinds lists it");
  upgrade->add_flag("--all", to.line().lists_all, "all kinds that have a new program");
  to.add_access(wish_timeout_ms);
  to.add_json();
}

void describe_actors(describer& to) {
  to.add("actors", "show the kinds of named actors, their busiest shards and undelivered messages",
         run_actors);
  to.add_access();
  to.add_json();
  auto* letters =
    to.add("dead-letters", "list, retry or discard the messages between actors that have failed",
           run_dead_letters);
  letters->add_option("GROUP", to.line().group, "only those that this group keeps");
  auto* id = letters->add_option("ID", to.line().dead_letter, "only this one")
               ->transform(whole_number<uint64_t>(1));
  auto* retry = letters->add_flag("--retry", to.line().retries, "send them again, as new messages");
  letters->add_flag("--discard", to.line().discards, "forget them for good")->excludes(retry);
  letters->add_flag("--all", to.line().lists_all, "retry or discard without an ID")->excludes(id);
  to.add_access(wish_timeout_ms);
  to.add_json();
}

void describe_calls(describer& to) {
  constexpr auto actor_help = "KIND/NAME, or _/NAME for an actor that the program opens itself";
  auto* call =
    to.add("call", "send an exposed message to an actor, and print the result", run_call);
  call->add_option("ACTOR", to.line().actor, actor_help)->required();
  call->add_option("MESSAGE", to.line().message, "the message's name")->required();
  call->add_option("JSON", to.line().arguments, "its arguments; - reads them from standard input");
  auto* key = call
                ->add_option("--idempotency-key", to.line().idempotency_key,
                             "calls with the same key are executed once [default: a random one]")
                ->type_name("KEY");
  call
    ->add_flag("--watch", to.line().watches,
               "print a query's result now and after each change, a line each; until Ctrl-C")
    ->excludes(key);
  to.add_access(wish_timeout_ms);
  to.add_json();
  to.add("show", "print an actor's state as JSON", run_show_state)
    ->add_option("ACTOR", to.line().actor, actor_help)
    ->required();
  to.add_access();
  to.add_json();
}

void describe_copies(describer& to) {
  to.add("snapshot", "make a snapshot of a group now, on its leader's node", run_snapshot);
  to.add_group();
  to.add_access(copy_timeout_ms);
  to.add_json();
  auto* backup = to.add("backup", "write a group's state to a file", run_backup);
  to.add_group();
  backup
    ->add_option("FILE", to.line().files,
                 "the new file; it gets this name only when it is complete")
    ->required()
    ->expected(1);
  backup->add_flag("--force", to.line().may_replace, "replace FILE if it exists");
  to.add_access(copy_timeout_ms);
  auto* whole = to.add("backup-cluster", "write the states of all groups into a new folder",
                       run_cluster_backup);
  whole->add_option("FOLDER", to.line().files, "must be empty or missing")->required()->expected(1);
  to.add_access(copy_timeout_ms);
  auto* restore = to.add("restore",
                         "bring a placed group back from its backup, or print the commands that "
                         "begin a new cluster with backups",
                         [](const cluster_line& x) {
                           const bool is_online =
                             x.is_confirmed || x.is_dry_run || !x.nodes.empty();
                           return is_online ? run_group_restore(x) : run_restore(x);
                         });
  restore
    ->add_option("FILE", to.line().files,
                 "the backup, one of each group, or the folder of a cluster")
    ->required();
  auto* members =
    restore
      ->add_option("--members", to.line().members,
                   "members of the new cluster, 1=HOST:PORT,… [default: the old ones]")
      ->type_name("LIST");
  auto* confirmed =
    restore->add_flag("--yes", to.line().is_confirmed, "restore into the cluster that runs")
      ->excludes(members);
  restore->add_flag("--dry-run", to.line().is_dry_run, "say what --yes would do")
    ->excludes(members, confirmed);
  restore
    ->add_option("--replicas", to.line().replicas,
                 "how many the group gets [default: as many as it had, else 3]")
    ->type_name("N")
    ->transform(whole_number<uint64_t>(1));
  to.add_access(copy_timeout_ms);
}

void describe_init(describer& to) {
  to.add("init", "found a cluster of the nodes that were started with --join-at; once", run_init)
    ->add_option("--restore", to.line().files,
                 "begin with this backup, which all nodes must have at the same path")
    ->type_name("FOLDER|FILE");
  to.add_access(60'000);
  to.add_json();
}

void describe_recovery(describer& to) {
  auto* recover =
    to.add("recover",
           "after the loss of a majority for good: compare the nodes that are left, "
           "and go on with one of them",
           [](const cluster_line& x) {
             return x.is_about_catalog || !x.group.empty() ? run_group_recovery(x) : run_recover(x);
           });
  auto* directories =
    recover->add_option("DIRECTORY", to.line().files,
                        "data directories of stopped nodes, or copies of them [default: the nodes "
                        "that run are asked]");
  auto* group =
    recover->add_option("--group", to.line().group, "only this placed group, while the nodes run")
      ->type_name("KIND/NAME")
      ->excludes(directories);
  recover
    ->add_flag("--catalog", to.line().is_about_catalog, "only the catalog, while the nodes run")
    ->excludes(directories, group);
  recover->add_flag("--yes", to.line().is_confirmed,
                    "go on with the survivor; with DIRECTORY, make its node the only member of its "
                    "groups; without this nothing is written");
  to.add_access(wish_timeout_ms);
  to.add_json();
}

} // namespace

void describe_cluster(CLI::App& app, command& chosen) {
  describer to{app, chosen};
  describe_init(to);
  describe_questions(to);
  describe_changes(to);
  describe_wishes(to);
  describe_placement(to);
  describe_versions(to);
  describe_actors(to);
  describe_calls(to);
  describe_copies(to);
  describe_recovery(to);
}

} // namespace caucus_tool
