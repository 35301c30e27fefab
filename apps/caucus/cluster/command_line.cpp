#include "apps/caucus/cluster/command_line.hpp"

#include "apps/caucus/cluster/actor_command_line.hpp"
#include "apps/caucus/cluster/command_builder.hpp"
#include "apps/caucus/cluster/commands.hpp"
#include "apps/serving/number_option.hpp"

namespace caucus_tool {

using serving::whole_number;

namespace {

constexpr uint64_t copy_timeout_ms = 600'000; ///< Copying a large state takes minutes.

void add_may_stop_command(command_builder& builder) {
  auto* may_stop = builder.add(
    "may-i-stop",
    "say whether a node or a zone can be stopped without harm; the exit status is 1 for no",
    run_may_stop);
  builder.add_connection_options();
  builder.add_json_flag();
  auto& options = builder.options();
  auto* waits = may_stop->add_flag("--wait", options.waits, "ask again until the answer is yes");
  auto* node =
    builder.add_node_argument("the node's id [default: the node at the one address in --nodes]");
  auto* zone =
    may_stop->add_option("--zone", options.zone, "all nodes of this zone at once, in place of NODE")
      ->type_name("NAME")
      ->excludes(node);
  auto* reserves =
    may_stop
      ->add_flag("--reserve", options.reserves,
                 "after a yes, other nodes count this one as stopped until it is back; the exit "
                 "status is 4 if no wait helps, and 5 for a yes that can't be reserved")
      ->excludes(zone);
  may_stop
    ->add_option("--for", options.reserved_seconds, "when the reservation expires [default 60]")
    ->type_name("SECONDS")
    ->transform(whole_number<uint64_t>(1, 3600))
    ->needs(reserves);
  may_stop->add_flag("--cancel", options.cancels, "end the reservation of NODE")
    ->excludes(waits, zone, reserves);
}

void add_inspection_commands(command_builder& builder) {
  const auto add = [&](const char* name, const char* help, const command_function& run) {
    auto* subcommand = builder.add(name, help, run);
    builder.add_connection_options();
    builder.add_json_flag();
    return subcommand;
  };
  add("status", "show the nodes, since when each is there or gone, and the groups in trouble",
      run_status);
  add("nodes", "list the nodes with their replicas, and what is under way", run_nodes);
  auto* groups = add("groups", "list the groups of a node", [](const cluster_options& options) {
    return options.selects_all ? run_all_groups(options) : run_groups(options);
  });
  auto* unhealthy = groups->add_flag("--trouble", builder.options().only_unhealthy,
                                     "only those that have a problem");
  groups
    ->add_flag("--all", builder.options().selects_all,
               "those of the whole cluster, and their nodes")
    ->excludes(unhealthy);
  add("why", "say why a group is unavailable, and what to do", run_why);
  builder.add_group_argument();
  add_may_stop_command(builder);
  add("members", "list the members of a group, as its leader knows them if it answers",
      run_members);
  builder.add_group_argument();
  builder.add("watch", "print what changes: nodes that go and come, leaders; until Ctrl-C",
              run_watch);
  builder.add_connection_options();
  auto* console =
    builder.add("console", "open a node's console in your browser; until Ctrl-C", run_console);
  console
    ->add_option("--port", builder.options().console_port,
                 "the port on this machine's loopback [default: a free one]")
    ->type_name("N")
    ->transform(serving::whole_number<uint16_t>(1));
  console->add_flag("--no-browser", builder.options().no_browser, "only print the address");
  builder.add_connection_options();
}

void add_change_commands(command_builder& builder) {
  const auto add = [&](const char* name, const char* help, const command_function& run) {
    auto* subcommand = builder.add(name, help, run);
    builder.add_group_argument();
    builder.add_connection_options();
    builder.add_json_flag();
    return subcommand;
  };
  const auto add_change = [&](const char* name, const char* kind, const char* help) {
    auto* subcommand = add(name, help, [kind](const cluster_options& options) {
      return run_membership_change(options, options.as_learner ? "add-learner" : kind);
    });
    const bool has_address = std::string_view{kind} == "add" || std::string_view{kind} == "update";
    if (has_address)
      subcommand
        ->add_option("MEMBER", builder.options().member, "the node's id and address, 4=HOST:PORT")
        ->required();
    else
      builder.add_node_argument("the node's id")->required();
    subcommand
      ->add_option("--expect", builder.options().expected_configuration,
                   "refuse the change unless the current configuration has this number (see "
                   "members)")
      ->type_name("N")
      ->transform(whole_number<uint64_t>());
    return subcommand;
  };
  add_change("add-member", "add",
             "add a node that was started with --join; it votes once it has caught up")
    ->add_flag("--learner", builder.options().as_learner,
               "add it as a learner, which gets the log but never votes");
  add_change("remove-member", "remove", "remove a node from a group, dead or alive");
  add_change("promote", "promote", "turn a learner into a voter, once it has caught up");
  add_change("demote", "demote", "turn a voter into a learner");
  add_change("move-member", "update",
             "change the address of a member, before or after it moves there");
  add("transfer", "hand a group's leadership to another node", run_transfer);
  builder.add_node_argument("id of the new leader [default: whoever suits best]");
  add("step-down", "make a group's leader step down", run_step_down);

  auto* level = builder.add(
    "log-level", "set how much a node logs, or all nodes, until they restart", run_log_level);
  level->add_option("LEVEL", builder.options().level, "error, warning, info or debug")
    ->required()
    ->check(CLI::IsMember({"error", "warning", "info", "debug"}));
  builder.add_node_argument("the node's id [default: all nodes]");
  builder.add_connection_options();
  builder.add_json_flag();
}

void add_group_options(CLI::App& subcommand, cluster_options& options, const char* replicas_help) {
  subcommand.add_option("--replicas", options.replicas, replicas_help)
    ->type_name("N")
    ->transform(whole_number<uint64_t>(1));
  subcommand
    .add_option("--on", options.replica_nodes,
                "ids of nodes that keep a replica; the cluster chooses the rest")
    ->type_name("ID,…")
    ->delimiter(',')
    ->allow_extra_args(false)
    ->transform(whole_number<uint64_t>(1));
  subcommand.add_option("--set", options.settings, "a setting of the group; may be repeated")
    ->type_name("NAME=N")
    ->allow_extra_args(false);
}

void add_lifecycle_commands(command_builder& builder) {
  const auto add = [&](const char* verb, const char* help, auto* run) {
    auto* subcommand = builder.add(
      verb, help, [verb, run](const cluster_options& options) { return run(options, verb); });
    builder.add_connection_options(catalog_timeout_ms);
    builder.add_json_flag();
    return subcommand;
  };
  for (const auto& [verb, help] :
       {std::pair{"drain", "move all leaderships and replicas away from a node"},
        std::pair{"leave", "drain a node that runs, then remove it for good"},
        std::pair{"remove", "replace the replicas of a dead node, then remove it for good"}}) {
    auto* subcommand = add(verb, help, run_node_operation);
    builder.add_node_argument("the node's id")->required();
    subcommand->add_flag("--no-wait", builder.options().no_wait, "don't follow the progress");
  }
  add("keep", "take a drain, leave or remove back", run_node_operation);
  builder.add_node_argument("the node's id")->required();
  auto* begin =
    add("begin", "begin a group KIND/NAME on nodes that offer its kind, or open a closed one",
        run_group_operation);
  builder.add_group_argument();
  add_group_options(*begin, builder.options(), "how many [default: those of --on, else 3]");
  add("close", "take a group out of memory on all nodes; it stays on disk", run_group_operation);
  builder.add_group_argument();
  auto* erase = add("delete", "delete a group and its state on all nodes", run_group_operation);
  builder.add_group_argument();
  erase->add_flag("--dry-run", builder.options().is_dry_run, "only list what would be deleted");
  erase->add_flag("--yes", builder.options().is_confirmed, "without this nothing is deleted")
    ->excludes("--dry-run");
}

void add_data_options(CLI::App& configure, cluster_options& options) {
  auto* feed = configure.add_option("--feed", options.feed, "keep a feed of a kind's changes")
                 ->check(CLI::IsMember({"on", "off"}))
                 ->excludes("--replicas", "--on", "--set", "--unset", "--anywhere");
  configure.add_flag("--refill-indexes", options.refills_indexes, "build a kind's indexes again")
    ->excludes("--feed", "--replicas", "--on", "--set", "--unset", "--anywhere");
  configure.add_option("--feed-seconds", options.feed_seconds, "for how long [at first: a day]")
    ->type_name("N")
    ->transform(whole_number<uint64_t>(1))
    ->needs(feed);
  configure
    .add_option("--feed-changes", options.feed_changes, "how many in each shard [at first: 100000]")
    ->type_name("N")
    ->transform(whole_number<uint64_t>(1))
    ->needs(feed);
  configure
    .add_option("--feed-bytes", options.feed_bytes, "how many in each shard [at first: 256 MiB]")
    ->type_name("N")
    ->transform(whole_number<uint64_t>(1))
    ->needs(feed);
}

void add_placement_commands(command_builder& builder) {
  auto* configure =
    builder.add("configure", "change the replicas, nodes or settings of a placed group or a kind",
                [](const cluster_options& options) {
                  if (options.refills_indexes)
                    return run_refill_indexes(options);
                  return options.feed.empty() ? run_group_operation(options, "configure")
                                              : run_configure_feed(options);
                });
  configure
    ->add_option("GROUP", builder.options().group,
                 "KIND/NAME, or KIND for all its groups or shards")
    ->required();
  add_group_options(*configure, builder.options(), "how many [default: as before]");
  configure
    ->add_flag("--anywhere", builder.options().is_anywhere,
               "let the cluster choose all nodes again")
    ->excludes("--on");
  configure
    ->add_option("--unset", builder.options().unset, "use the nodes' option again; may be repeated")
    ->type_name("NAME")
    ->allow_extra_args(false);
  configure->add_flag("--yes", builder.options().is_confirmed, "allow fewer than three replicas");
  add_data_options(*configure, builder.options());
  builder.add_connection_options(catalog_timeout_ms);
  builder.add_json_flag();
  auto* balance = builder.add(
    "balance", "show how replicas and leaders are spread; the cluster evens them out by itself",
    run_balance);
  auto* dry_run =
    balance->add_flag("--dry-run", builder.options().is_dry_run, "list the next steps");
  auto* pause =
    balance->add_flag("--pause", builder.options().pauses, "take no more steps until --resume")
      ->excludes(dry_run);
  balance->add_flag("--resume", builder.options().resumes, "end the pause")
    ->excludes(dry_run, pause);
  builder.add_connection_options(catalog_timeout_ms);
  builder.add_json_flag();
}

void add_version_commands(command_builder& builder) {
  builder.add("kinds",
              "show which node runs which version of the program, and what an upgrade waits for",
              run_kinds);
  builder.add_connection_options();
  builder.add_json_flag();
  auto* upgrade = builder.add(
    "upgrade",
    "switch to the new program although the nodes have defer-upgrades; there is no way back",
    run_upgrade);
  upgrade->add_option("KIND", builder.options().group, "as caucus kinds lists it");
  upgrade->add_flag("--all", builder.options().selects_all, "all kinds that have a new program");
  builder.add_connection_options(catalog_timeout_ms);
  builder.add_json_flag();
}

void add_backup_commands(command_builder& builder) {
  builder.add("snapshot", "make a snapshot of a group now, on its leader's node", run_snapshot);
  builder.add_group_argument();
  builder.add_connection_options(copy_timeout_ms);
  builder.add_json_flag();
  auto* backup = builder.add("backup", "write a group's state to a file", run_backup);
  builder.add_group_argument();
  backup
    ->add_option("FILE", builder.options().files,
                 "the new file; it gets this name only when it is complete")
    ->required()
    ->expected(1);
  backup->add_flag("--force", builder.options().may_replace, "replace FILE if it exists");
  builder.add_connection_options(copy_timeout_ms);
  auto* backup_cluster = builder.add(
    "backup-cluster", "write the states of all groups into a new folder", run_cluster_backup);
  backup_cluster->add_option("FOLDER", builder.options().files, "must be empty or missing")
    ->required()
    ->expected(1);
  backup_cluster->add_flag("--partial", builder.options().accepts_partial,
                           "leave out placed groups that are lost or unavailable, and don't fail");
  builder.add_connection_options(copy_timeout_ms);
  auto* restore =
    builder.add("restore",
                "bring a placed group back from its backup, or print the commands that "
                "begin a new cluster with backups",
                [](const cluster_options& options) {
                  const bool is_online =
                    options.is_confirmed || options.is_dry_run || !options.nodes.empty();
                  return is_online ? run_group_restore(options) : run_restore(options);
                });
  restore
    ->add_option("FILE", builder.options().files,
                 "the backup, one of each group, or the folder of a cluster")
    ->required();
  auto* members =
    restore
      ->add_option("--members", builder.options().members,
                   "members of the new cluster, 1=HOST:PORT,… [default: the old ones]")
      ->type_name("LIST");
  auto* confirmed =
    restore->add_flag("--yes", builder.options().is_confirmed, "restore into the cluster that runs")
      ->excludes(members);
  restore->add_flag("--dry-run", builder.options().is_dry_run, "say what --yes would do")
    ->excludes(members, confirmed);
  restore
    ->add_flag("--partial", builder.options().accepts_partial,
               "accept the folder of a cluster although it lacks groups")
    ->excludes(confirmed);
  restore
    ->add_option("--replicas", builder.options().replicas,
                 "how many the group gets [default: as many as it had, else 3]")
    ->type_name("N")
    ->transform(whole_number<uint64_t>(1));
  builder.add_connection_options(copy_timeout_ms);
}

void add_init_command(command_builder& builder) {
  auto* init = builder.add("init", "found a cluster of the nodes that wait for it; once", run_init);
  init
    ->add_option("--restore", builder.options().files,
                 "begin with this backup, which all nodes must have at the same path")
    ->type_name("FOLDER|FILE");
  init
    ->add_option(
      "--despite-cluster", builder.options().despite_cluster,
      "give up this cluster, whose member has called the nodes; the refusal names the id")
    ->type_name("ID");
  builder.add_connection_options(60'000);
  builder.add_json_flag();
}

void add_keep_state_command(command_builder& builder) {
  auto* keep = builder.add(
    "keep-state", "if a group's replicas differ and none has a majority, give all the state of one",
    run_keep_state);
  builder.add_group_argument();
  builder.add_node_argument("the node whose state is kept")->required();
  keep->add_flag("--yes", builder.options().is_confirmed, "without this nothing is replaced");
  builder.add_connection_options(60'000);
}

void add_recover_command(command_builder& builder) {
  auto* recover =
    builder.add("recover",
                "after the loss of a majority for good: compare the nodes that are left, "
                "and go on with one of them",
                [](const cluster_options& options) {
                  return options.recovers_catalog || !options.group.empty()
                           ? run_group_recovery(options)
                           : run_recover(options);
                });
  auto* directories =
    recover->add_option("DIRECTORY", builder.options().files,
                        "data directories of stopped nodes, or copies of them; the first one goes "
                        "on [default: the nodes that run are asked]");
  auto* group = recover
                  ->add_option("--group", builder.options().group,
                               "only this placed group, while the nodes run")
                  ->type_name("KIND/NAME")
                  ->excludes(directories);
  recover
    ->add_flag("--catalog", builder.options().recovers_catalog,
               "only the catalog, while the nodes run")
    ->excludes(directories, group);
  recover->add_flag("--yes", builder.options().is_confirmed,
                    "go on with the survivor; with DIRECTORY, bring the newest replicas into the "
                    "first, and make its node their only member; without this nothing is written");
  builder.add_connection_options(catalog_timeout_ms);
  builder.add_json_flag();
}

} // namespace

void add_cluster_commands(CLI::App& app, command& selected) {
  command_builder builder{app, selected};
  add_init_command(builder);
  add_inspection_commands(builder);
  add_change_commands(builder);
  add_lifecycle_commands(builder);
  add_placement_commands(builder);
  add_version_commands(builder);
  add_actor_commands(builder);
  add_backup_commands(builder);
  add_recover_command(builder);
  add_keep_state_command(builder);
}

} // namespace caucus_tool
