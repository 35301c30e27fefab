#include "actors/node/startup/backup_index.hpp"
#include "apps/caucus/cluster/cluster_backup.hpp"
#include "apps/caucus/cluster/commands.hpp"
#include "apps/caucus/nodes/named_member.hpp"
#include "apps/caucus/text/for_shell.hpp"
#include "apps/caucus/text/page_table.hpp"
#include "apps/caucus/text/printable.hpp"
#include "apps/serving/remove_at_signal.hpp"
#include "apps/wal/opened_log.hpp"
#include "persistence/snapshots/backup_file.hpp"

#include <caucus/backup.hpp>

#include <filesystem>
#include <iostream>

namespace caucus_tool {

using caucus::backup_info;
using caucus::errc;

namespace {

page_table empty_table() { return page_table{{"GROUP", "INDEX", "TERM", "BYTES", "FILE"}}; }

void add(page_table& table, const std::string& file, const backup_info& x) {
  table.add({x.group_name.empty() ? caucus::wal_tool::to_hex(x.group.value()) : x.group_name,
             std::to_string(x.index.value()), std::to_string(x.term.value()),
             std::to_string(x.file_bytes), file});
}

/// The members of the new cluster: those on the command line, else the old ones.
std::vector<named_member> new_members(const cluster_line& x, const backup_info& from) {
  std::vector<named_member> members;
  for (const auto& [id, address] : from.members)
    if (x.members.empty())
      members.push_back({id.value(), address});
  for (std::string_view rest = x.members; !rest.empty();) {
    const auto item = rest.substr(0, rest.find(','));
    rest.remove_prefix(std::min(item.size() + 1, rest.size()));
    auto member = named_member::parse(item);
    if (!member)
      throw failure{2, "--members: " + member.reason().what};
    members.push_back(*std::move(member));
  }
  return members;
}

/// What an operator types, to be copied.
std::string to_commands(const std::vector<named_member>& members, const std::string& files) {
  std::string list;
  for (const auto& x : members)
    list += (list.empty() ? "" : ",") + std::to_string(x.id) + "=" + to_string(x.address);
  auto text = "M=" + for_shell(list) + '\n';
  for (const auto& x : members)
    text += "PROGRAM --id=" + std::to_string(x.id)
            + " --members=$M --data=DIRECTORY --restore=" + for_shell(files) + '\n';
  return text;
}

} // namespace

int run_snapshot(const cluster_line& x) {
  auto nodes = x.open();
  auto group = or_fail(nodes.get(x.group_path()));
  auto where = group.from;
  // The leader has all that is committed.
  if (const auto leader = number_of(group.fields, "leader"); leader != 0)
    for (const auto& member : list_of(group.fields, "members"))
      if (const auto address = caucus::parse_endpoint(text_of(member, "address"));
          address && number_of(member, "node") == leader
          && leader != number_of(group.fields, "node"))
        where = *address;
  const auto path = x.group_path() + "/snapshot";
  auto told = nodes.post_to(where, path, json::object());
  if (!told && told.reason().code == errc::unreachable && where != group.from)
    told = nodes.post_to(group.from, path, json::object());
  const auto made = or_fail(std::move(told));
  if (x.as_json) {
    std::cout << printable_json(made.text) << '\n';
    return 0;
  }
  page_table table{{"INDEX", "SIZE", "NODE"}};
  table.add({std::to_string(number_of(made.fields, "index")), text_of(made.fields, "size"),
             to_string(made.from)});
  std::cout << table.text();
  return 0;
}

int run_backup(const cluster_line& x) {
  auto nodes = x.open();
  const auto& file = x.files.front();
  const auto silence = std::chrono::milliseconds{x.timeout_ms};
  serving::remove_at_signal(caucus::persistence::backup_file::temporary_of(file));
  const auto written = fetch_backup([&] { return nodes.open_stream(x.group_path() + backup_page); },
                                    file, x.may_replace, silence);
  if (!written)
    throw failure{
      1, (written.reason().what.starts_with("no backup: ") ? "" : "no backup: ")
           + written.reason().what
           + (written.reason().code == errc::already_exists ? "; --force replaces it" : "")};
  auto table = empty_table();
  add(table, file, *written);
  std::cout << table.text();
  return 0;
}

int run_restore(const cluster_line& x) {
  if (std::error_code ignored;
      x.files.size() == 1 && std::filesystem::is_directory(x.files.front(), ignored)) {
    const auto folder = std::filesystem::absolute(x.files.front(), ignored).string();
    const auto whole = check_cluster_backup(folder);
    const auto commands = to_commands(new_members(x, {.members = whole.members}), folder);
    bool lacks_shards = false;
    for (const auto& [kind, counts] : whole.shards)
      if (const auto [present, all] = counts; present < all) {
        lacks_shards = true;
        std::cout << "The kind '" << printable(kind) << "' lacks " << all - present << " of its "
                  << all << " shards, which were lost or deleted. Their actors\nare unavailable "
                  << "until 'caucus restore' or 'caucus begin' brings each shard back.\n";
      }
    std::cout << (lacks_shards ? "The other files are" : "The backup is")
              << " whole; groups: " << whole.groups
              << ".\nStart your program once for each node, with an empty directory and the same "
                 "folder:\n\n"
              << printable_lines(commands)
              << "\nFrom then on start it without --restore. For other nodes or addresses, "
                 "add\n--members 1=HOST:PORT,... to this command. If your nodes have --join-at, "
                 "start them\nas ever, and run 'caucus init --restore FOLDER' instead.\n";
    return 0;
  }
  auto table = empty_table();
  std::string files;
  std::vector<named_member> members;
  for (const auto& file : x.files) {
    if (std::filesystem::path{file}.filename() == caucus::backup_index_name)
      throw failure{2, "name the folder of " + file};
    const auto found = caucus::inspect_backup(file);
    if (!found)
      throw failure{1, found.reason().what};
    add(table, file, *found);
    if (members.empty())
      members = new_members(x, *found);
    std::error_code ignored;
    files += (files.empty() ? "" : ",") + std::filesystem::absolute(file, ignored).string();
  }
  std::cout
    << table.text() << (x.files.size() == 1 ? "\nThe backup is" : "\nThe backups are")
    << " whole. With --yes, a placed group goes into the cluster that runs.\n"
       "For a new cluster, start your program once for each node, with an empty directory and the "
       "same files:"
       "\n\n"
    << printable_lines(to_commands(members, files))
    << "\nFrom then on start it without --restore. For other nodes or addresses, add\n"
       "--members 1=HOST:PORT,... to this command. caucus-counter and caucus-kv need 'serve' "
       "and --client, too.\n";
  return 0;
}

} // namespace caucus_tool
