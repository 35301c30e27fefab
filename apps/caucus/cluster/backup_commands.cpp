#include "actors/node/startup/backup_generation.hpp"
#include "apps/caucus/cluster/backup_gaps.hpp"
#include "apps/caucus/cluster/cluster_backup.hpp"
#include "apps/caucus/cluster/commands.hpp"
#include "apps/caucus/cluster/group_listing.hpp"
#include "apps/caucus/cluster/inspect_backups.hpp"
#include "apps/caucus/nodes/member_address.hpp"
#include "apps/caucus/text/shell_quote.hpp"
#include "apps/caucus/text/terminal_table.hpp"
#include "apps/serving/remove_at_signal.hpp"
#include "base/printable.hpp"
#include "persistence/snapshots/backup_file.hpp"

#include <caucus/backup.hpp>

#include <filesystem>
#include <iostream>

namespace caucus_tool {

using caucus::backup_info;
using caucus::errc;

namespace {

terminal_table make_backup_table() {
  return terminal_table{{"GROUP", "INDEX", "TERM", "BYTES", "FILE"}};
}

void add_backup_row(terminal_table& table, const std::string& file, const backup_info& backup) {
  table.add({name_or_id(backup), std::to_string(backup.index.value()),
             std::to_string(backup.term.value()), std::to_string(backup.file_bytes), file});
}

/// The members of the new cluster: those on the command line, or else those in the backup.
std::vector<member_address> new_members(const cluster_options& options, const backup_info& backup) {
  std::vector<member_address> members;
  for (const auto& [id, address] : backup.members)
    if (options.members.empty())
      members.push_back({id.value(), address});
  for (std::string_view rest = options.members; !rest.empty();) {
    const auto item = rest.substr(0, rest.find(','));
    rest.remove_prefix(std::min(item.size() + 1, rest.size()));
    auto member = member_address::parse(item);
    if (!member)
      throw failure{2, "--members: " + member.reason().what};
    members.push_back(*std::move(member));
  }
  return members;
}

/// The shell commands that start each member from the backup, for the operator to copy.
std::string restore_commands(const std::vector<member_address>& members, const std::string& files) {
  std::string list;
  for (const auto& member : members)
    list += (list.empty() ? "" : ",") + std::to_string(member.id) + "=" + to_string(member.address);
  auto text = "M=" + shell_quote(list) + '\n';
  for (const auto& member : members)
    text += "PROGRAM --id=" + std::to_string(member.id)
            + " --members=$M --data=DIRECTORY --restore=" + shell_quote(files) + '\n';
  return text;
}

} // namespace

int run_snapshot(const cluster_options& options) {
  auto client = options.make_client();
  auto group = value_or_throw(client.get(options.group_path()));
  auto target = group.from;
  // Prefer the leader's node, which has every committed entry.
  if (const auto leader = int_field(group.fields, "leader"); leader != 0)
    for (const auto& member : array_field(group.fields, "members"))
      if (const auto address = address_in_list(group, member);
          address && int_field(member, "node") == leader)
        target = *address;
  const auto path = options.group_path() + "/snapshot";
  auto response = client.post_to(target, path, json::object());
  if (!response && response.reason().code == errc::unreachable && target != group.from)
    response = client.post_to(group.from, path, json::object());
  const auto snapshot = value_or_throw(std::move(response));
  if (options.as_json) {
    std::cout << caucus::printable_json(snapshot.text) << '\n';
    return 0;
  }
  terminal_table table{{"INDEX", "SIZE", "NODE"}};
  table.add({std::to_string(int_field(snapshot.fields, "index")),
             string_field(snapshot.fields, "size"), to_string(snapshot.from)});
  std::cout << table.text();
  return 0;
}

int run_backup(const cluster_options& options) {
  auto client = options.make_client();
  const auto& file = options.files.front();
  const auto idle_timeout = std::chrono::milliseconds{options.timeout_ms};
  serving::remove_at_signal(caucus::persistence::backup_file::temporary_of(file));
  const auto written =
    fetch_backup([&] { return client.open_stream(options.group_path() + backup_path_suffix); },
                 file, options.may_replace, idle_timeout);
  if (!written)
    throw failure{
      1, (written.reason().what.starts_with("no backup: ") ? "" : "no backup: ")
           + written.reason().what
           + (written.reason().code == errc::already_exists ? "; --force replaces it" : "")};
  auto table = make_backup_table();
  add_backup_row(table, file, *written);
  std::cout << table.text();
  if (const auto verdict =
        client.get(options.group_path() + "/why", cluster_client::diagnosis_timeout);
      verdict && has_differing_replicas(verdict->fields))
    warn_of_differing_replicas({options.group});
  return 0;
}

int run_restore(const cluster_options& options) {
  if (std::error_code ignored;
      options.files.size() == 1 && std::filesystem::is_directory(options.files.front(), ignored)) {
    const auto folder = std::filesystem::absolute(options.files.front(), ignored).string();
    const auto summary = check_cluster_backup(folder);
    const auto commands =
      restore_commands(new_members(options, {.members = summary.members}), folder);
    if (!summary.missing.empty() && !options.accepts_partial)
      throw failure{1,
                    "the backup is partial: it lacks " + format_group_names(summary.missing)
                      + ". Keep your older backups. To use this one all the same, add --partial"};
    if (!summary.missing.empty())
      std::cout << "The backup lacks " << format_group_names(summary.missing)
                << ".\nThe new cluster reports them as lost, and 'caucus why' says what to do.\n";
    std::cout << (summary.missing.empty() ? "The backup is" : "The other files are")
              << " whole; groups: " << summary.groups
              << ".\nTo restore it, start nodes with --join-at and empty directories, and "
                 "run\n'caucus init --restore FOLDER'.\n\nIf your nodes have --id and --members "
                 "instead, start each once with an empty directory:\n\n"
              << caucus::printable_lines(commands)
              << "\nFrom then on start it without --restore. For other nodes or addresses, "
                 "add\n--members 1=HOST:PORT,... to this command.\n";
    return 0;
  }
  auto table = make_backup_table();
  std::string files;
  std::vector<member_address> members;
  const auto backups = inspect_backups(options.files);
  bool has_placed_group = false;
  for (size_t i = 0; i < backups.size(); ++i) {
    const auto& file = options.files[i];
    add_backup_row(table, file, backups[i]);
    has_placed_group |= caucus::is_backup_of_placed_group(backups[i].group, backups[i].group_name);
    if (members.empty())
      members = new_members(options, backups[i]);
    std::error_code ignored;
    files += (files.empty() ? "" : ",") + std::filesystem::absolute(file, ignored).string();
  }
  std::cout << table.text() << (options.files.size() == 1 ? "\nThe backup is" : "\nThe backups are")
            << " whole. With --yes, a placed group goes into the cluster that runs.\n";
  if (has_placed_group) {
    std::cout << "For a new cluster, run 'caucus init' first. 'caucus init --restore FOLDER' takes "
                 "the backup of a whole cluster.\n";
    return 0;
  }
  std::cout
    << "For a new cluster, start your program once for each node, with an empty directory and the "
       "same files:"
       "\n\n"
    << caucus::printable_lines(restore_commands(members, files))
    << "\nFrom then on start it without --restore. For other nodes or addresses, add\n"
       "--members 1=HOST:PORT,... to this command. caucus-counter and caucus-kv need 'serve' "
       "and --client, too.\n";
  return 0;
}

} // namespace caucus_tool
