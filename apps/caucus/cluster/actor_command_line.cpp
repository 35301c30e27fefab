#include "apps/caucus/cluster/actor_command_line.hpp"

#include "actors/shards/workflow_orders.hpp"
#include "apps/caucus/cluster/commands.hpp"
#include "apps/serving/number_option.hpp"

namespace caucus_tool {

using serving::whole_number;

namespace {

constexpr auto actor_help = "KIND/NAME, or _/NAME for an actor that the program opens itself";

void add_message_commands(command_builder& builder) {
  builder.add("actors",
              "show the kinds of named actors, their busiest shards and undelivered messages",
              run_actors);
  builder.add_connection_options();
  builder.add_json_flag();
  auto* letters = builder.add("dead-letters",
                              "list, retry or discard the messages between actors that have failed",
                              run_dead_letters);
  letters->add_option("GROUP", builder.options().group, "only those that this group keeps");
  auto* id = letters->add_option("ID", builder.options().dead_letter_id, "only this one")
               ->transform(whole_number<uint64_t>(1));
  auto* retry =
    letters->add_flag("--retry", builder.options().retries, "send them again, as new messages");
  letters->add_flag("--discard", builder.options().discards, "forget them for good")
    ->excludes(retry);
  letters->add_flag("--all", builder.options().selects_all, "retry or discard without an ID")
    ->excludes(id);
  letters
    ->add_flag("--yes", builder.options().is_confirmed,
               "retry this one although it is in doubt, and may be executed twice")
    ->needs(id, retry);
  builder.add_connection_options(catalog_timeout_ms);
  builder.add_json_flag();
}

void add_destinations_command(command_builder& builder) {
  auto* destinations = builder.add(
    "destinations", "show waiting and failing outside calls, or pause them", run_destinations);
  auto* name =
    destinations->add_option("NAME", builder.options().destination, "only this destination");
  auto* pause =
    destinations->add_flag("--pause", builder.options().pauses, "begin no further attempts")
      ->needs(name);
  destinations->add_flag("--resume", builder.options().resumes, "end the pause")
    ->needs(name)
    ->excludes(pause);
  destinations
    ->add_flag("--release", builder.options().releases_calls,
               "let restored and recovered groups send their calls")
    ->excludes(name);
  destinations
    ->add_option("--receiver-keys", builder.options().receiver,
                 "print the keys with which this receiver verifies its webhooks")
    ->type_name("ID")
    ->needs(name)
    ->excludes("--pause", "--resume");
  builder.add_connection_options(catalog_timeout_ms);
  builder.add_json_flag();
}

void add_call_commands(command_builder& builder) {
  auto* call =
    builder.add("call", "send an exposed message to an actor, and print the result", run_call);
  call->add_option("ACTOR", builder.options().actor, actor_help)->required();
  call->add_option("MESSAGE", builder.options().message, "the message's name")->required();
  call->add_option("JSON", builder.options().arguments,
                   "its arguments; - reads them from standard input");
  auto* key = call
                ->add_option("--idempotency-key", builder.options().idempotency_key,
                             "calls with the same key are executed once [default: a random one]")
                ->type_name("KEY");
  call
    ->add_flag("--watch", builder.options().watches,
               "print a query's result now and after each change, a line each; until Ctrl-C")
    ->excludes(key);
  builder.add_connection_options(catalog_timeout_ms);
  builder.add_json_flag();
  builder.add("show", "print an actor's state as JSON", run_show_state)
    ->add_option("ACTOR", builder.options().actor, actor_help)
    ->required();
  builder.add_connection_options();
  builder.add_json_flag();
}

void add_control_commands(command_builder& builder) {
  const auto add = [&](const char* name, const char* help, const command_function& run) {
    auto* subcommand = builder.add(name, help, run);
    subcommand->add_option("ACTOR", builder.options().actor, actor_help)->required();
    builder.add_connection_options(catalog_timeout_ms);
    builder.add_json_flag();
    return subcommand;
  };
  const auto add_order = [&](const char* verb, const char* help) {
    auto* subcommand = add(verb, help, [verb](const cluster_options& options) {
      return run_actor_control(options, verb);
    });
    subcommand->add_flag("--dry-run", builder.options().is_dry_run, "only show the actor");
    return subcommand;
  };
  add("inspect", "show an actor's size, timers, waiting messages and dead letters", run_inspect);
  add_order("pause", "refuse an actor's commands, and park its messages and timers");
  add_order("resume",
            "end an actor's pause, so that it executes what was parked, and forget its crashes");
  add_order("erase", "erase a named actor's state, timers and parked messages")
    ->add_flag("--yes", builder.options().is_confirmed, "without this nothing is erased")
    ->excludes("--dry-run");
}

void add_data_commands(command_builder& builder) {
  constexpr uint64_t page_timeout_ms = 60'000;
  const auto add = [&](const char* name, const char* help, const command_function& run) {
    auto* subcommand = builder.add(name, help, run);
    subcommand->add_option("KIND", builder.options().group, "a kind of named actors")->required();
    builder.add_connection_options(page_timeout_ms);
    return subcommand;
  };
  add("export", "write all actors of a kind to standard output, as JSON Lines", run_export);
  auto* importing = add("import", "check a file of JSON Lines, and create its actors", run_import);
  importing->add_option("FILE", builder.options().files, "as caucus export writes it")
    ->required()
    ->expected(1);
  importing->add_flag("--replace", builder.options().may_replace,
                      "overwrite the actors that exist");
  importing->add_flag("--partial", builder.options().accepts_partial,
                      "also if the export says that it couldn't carry everything");
  importing->add_flag("--yes", builder.options().is_confirmed,
                      "also if the file's timers can make outside calls here");
  importing->add_flag("--dry-run", builder.options().is_dry_run, "only check the file");
  builder.add_json_flag();
  auto* changes = add(
    "changes", "print a kind's changed and erased actors as JSON Lines; until Ctrl-C", run_changes);
  changes
    ->add_option("--from", builder.options().cursor,
                 "a cursor that was printed, states or now [default: now]")
    ->type_name("CURSOR");
  changes->add_flag("--no-wait", builder.options().no_wait, "end once all changes are printed");
}

void add_workflow_list_command(command_builder& builder) {
  auto* subcommand = builder.add("workflows", "list workflows by their status", run_workflows);
  auto& options = builder.options().workflow;
  options.statuses.assign(caucus::workflows::statuses.begin(), caucus::workflows::statuses.end());
  subcommand->add_option("KIND", builder.options().group, "only those of this kind");
  subcommand->add_option("--status", options.statuses, "only those with this status")
    ->check(CLI::IsMember(options.statuses))
    ->allow_extra_args(false);
  subcommand->add_option("--limit", options.limit, "so many of each kind and status [default: 20]")
    ->transform(whole_number<uint64_t>(1));
  builder.add_connection_options(catalog_timeout_ms);
  builder.add_json_flag();
}

void add_workflow_command(command_builder& builder) {
  auto* subcommand =
    builder.add("workflow", "show a workflow's steps and what it waits for, or cancel or resume it",
                run_workflow);
  auto& options = builder.options().workflow;
  subcommand->add_option("WORKFLOW", builder.options().actor, "KIND/NAME")->required();
  std::vector exclusive{
    subcommand
      ->add_option("--from", options.first_event,
                   "show the journal from this event on [default: its last page]")
      ->transform(whole_number<uint64_t>(0))};
  const auto add_action = [&](CLI::Option* added) {
    for (auto* other : exclusive)
      added->excludes(other);
    exclusive.push_back(added);
    return added->each(
      [&options, name = added->get_single_name()](const std::string&) { options.action = name; });
  };
  const auto add_flag = [&](const std::string& name, const std::string& help) {
    return add_action(subcommand->add_flag(name, help)->disable_flag_override());
  };
  add_flag("--cancel", "wait for its open steps, and undo those that have succeeded");
  add_flag("--resume", "run a paused workflow again");
  add_flag("--dismiss", "stop reporting its failed compensations");
  auto* step =
    subcommand->add_option("--step", options.step, "a step whose outcome is unknown or unreadable")
      ->transform(whole_number<uint64_t>(1));
  add_flag("--retry", "send that step again; it needs --force")->needs(step);
  add_flag("--fail", "declare that it has had no effect")->needs(step);
  add_action(subcommand->add_option("--succeed", options.result,
                                    "declare that it has this result; null if it has none"))
    ->needs(step)
    ->type_name("JSON");
  subcommand
    ->add_flag("--force", options.is_forced, "also if the step may still be executed, or twice")
    ->needs(step);
  builder.add_connection_options(catalog_timeout_ms);
  builder.add_json_flag();
}

void add_delete_kind_command(command_builder& builder) {
  auto* subcommand = builder.add(
    "delete-kind", "delete all actors or groups of a kind on all nodes", run_delete_kind);
  auto& options = builder.options();
  subcommand->add_option("KIND", options.group, "the kind's name")->required();
  subcommand->add_flag("--dry-run", options.is_dry_run, "only list the groups and their contents");
  subcommand->add_flag("--yes", options.is_confirmed, "without this nothing is deleted")
    ->excludes("--dry-run");
  subcommand->add_flag("--force", options.deletes_offered,
                       "also if a node's program still offers the kind");
  builder.add_connection_options(catalog_timeout_ms);
  builder.add_json_flag();
}

void add_snapshot_kind_command(command_builder& builder) {
  builder
    .add("snapshot-kind",
         "make snapshots on all replicas of a kind, so that none executes old commands again",
         run_snapshot_kind)
    ->add_option("KIND", builder.options().group,
                 "the kind's name, or _/NAME for a program's own actor")
    ->required();
  builder.add_connection_options(60'000);
}

void add_skip_command(command_builder& builder) {
  auto* subcommand = builder.add(
    "skip", "let the message that has stopped a group fail, unless a replica may have executed it",
    run_skip);
  builder.add_group_argument();
  subcommand->add_flag("--dry-run", builder.options().is_dry_run, "only ask the replicas");
  subcommand->add_flag("--yes", builder.options().is_confirmed, "without this nothing is skipped")
    ->excludes("--dry-run");
  builder.add_connection_options();
}

} // namespace

void add_actor_commands(command_builder& builder) {
  add_message_commands(builder);
  add_destinations_command(builder);
  add_call_commands(builder);
  add_control_commands(builder);
  add_data_commands(builder);
  add_workflow_list_command(builder);
  add_workflow_command(builder);
  add_delete_kind_command(builder);
  add_snapshot_kind_command(builder);
  add_skip_command(builder);
}

} // namespace caucus_tool
