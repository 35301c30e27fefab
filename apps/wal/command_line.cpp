#include "apps/wal/command_line.hpp"

#include "apps/wal/commands.hpp"

#include <array>
#include <format>
#include <memory>
#include <utility>

namespace caucus::wal_tool {

std::string log_examples() {
  constexpr std::array<std::pair<std::string_view, const char*>, 7> examples{{
    {"inspect DIR", "segments and groups, with their entries and sizes"},
    {"verify DIR", "all problems, and whether a node can start"},
    {"dump DIR | less", "all records, in the order of the log"},
    {"export DIR --group g", "the current entries of one group"},
    {"snapshots DIR", "checks all snapshot files"},
    {"skip DIR --group g --index 7", "skips a command that stops the group"},
    {"repair DIR --dry-run", "what a repair would lose"},
  }};
  std::string text = "Reads the log of a stopped node. DIR is the node's data directory or a copy "
                     "of it.\n\n";
  for (const auto& [line, what] : examples)
    text += std::format("  caucus log {:21}   {}\n", line, what);
  return text + "\nThe exit status is 1 if the log has a problem, and 2 if it can't be read.";
}

void describe_log(CLI::App& app, std::function<int()>& chosen) {
  app.require_subcommand(1);
  const auto x = std::make_shared<settings>();
  const auto add = [&](const char* name, const char* text, int (*what)(const settings&)) {
    auto* sub = app.add_subcommand(name, text);
    sub->add_option("DIR", x->directory, "The node's data directory")->required();
    sub->callback([&chosen, x, what] {
      if (what == run_repair && !x->is_dry_run && x->into.empty())
        throw CLI::RequiredError{"--into DIR (or --dry-run)"};
      chosen = [x, what] { return what(*x); };
    });
    return sub;
  };
  auto* inspect = add("inspect", "Lists segments and groups", run_inspect);
  auto* verify = add("verify", "Lists all problems of the log", run_verify);
  auto* dump = add("dump", "Lists all records in the order of the log", run_dump);
  auto* exported = add("export", "Prints the current entries of a group as JSON lines", run_export);
  auto* snapshots = add("snapshots", "Reads all snapshot files and checks them", run_snapshots);
  auto* skip = add("skip", "Skips a command that fails, from the node's next start on", run_skip);
  auto* repair =
    add("repair", "Writes the undamaged part of a log into a new directory", run_repair);
  for (auto* sub : {inspect, verify, dump, snapshots})
    sub->add_flag("--json", x->as_json, "Prints JSON lines, for scripts");
  skip
    ->add_option("--index", x->index,
                 "Log index of the command; the group's error message names it")
    ->required();
  skip->add_flag("--dry-run", x->is_dry_run, "Only shows the command");
  for (auto* sub : {dump, exported, skip})
    sub->add_option("--group", x->group, "Only this group: its name or number");
  for (auto* sub : {exported, skip})
    sub->get_option("--group")->required();
  for (auto* sub : {dump, exported})
    sub->add_flag("--payloads", x->shows_payloads, "Also prints payloads, in hex");
  auto* dry = repair->add_flag("--dry-run", x->is_dry_run, "Only shows what would be lost");
  auto* into = repair->add_option("--into", x->into, "The new directory for the repaired log");
  auto* accepted = repair->add_flag("--accept-loss", x->is_confirmed,
                                    "Accepts the loss and writes the new directory");
  accepted->needs(into)->excludes(dry);
  repair->add_option("--id", x->node,
                     "The node's id; needed only if no segment header can be read");
  repair->add_option("--cluster-name", x->cluster, "The same for its cluster's name [caucus]");
}

} // namespace caucus::wal_tool
