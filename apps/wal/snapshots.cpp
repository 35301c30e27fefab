#include "apps/serving/text_table.hpp"
#include "apps/wal/commands.hpp"
#include "apps/wal/opened_log.hpp"
#include "apps/wal/record_json.hpp"
#include "persistence/database/saved_states.hpp"
#include "persistence/snapshots/snapshot_catalog.hpp"

#include <iostream>

namespace caucus::wal_tool {

using namespace persistence;

namespace {

/// What one file is found to be. The last two are there if it could be opened.
struct found_snapshot {
  std::string file;
  std::string state; ///< "sound", "damaged", "unreadable" or, for temporaries, "unfinished".
  std::string reason;
  std::optional<snapshot_header> header;
  snapshot_offer offer;
  uint64_t content_bytes = 0;
  uint64_t chunks = 0;
  bool is_in_database = false;
};

void judge(found_snapshot& found, const result<void>& sound) {
  found.state = sound ? "sound" : sound.reason().code == errc::malformed ? "damaged" : "unreadable";
  found.reason = sound ? "" : sound.reason().what;
}

void look_at_database(directory& dir, std::vector<found_snapshot>& into) {
  const auto states = saved_states::open_to_read(dir);
  const auto listed = states->tables->names();
  auto names = listed ? *listed : table_names{};
  names.insert(0); // No group has it, so it shows whether all heads can be read.
  for (const auto name : names) {
    const auto state = states->find(group_id{name});
    if (state && !*state)
      continue;
    auto& found = into.emplace_back(found_snapshot{.file = "db-*", .is_in_database = true});
    judge(found, state ? (*state)->verify() : state.reason());
    found.offer.identity.name = {group_id{name}, state ? (*state)->last : raft::entry_id{}};
    found.content_bytes = state ? (*state)->bytes() : 0;
  }
}

found_snapshot look_at(directory& dir, const snapshot_name& name) {
  found_snapshot found{.file = file_name(name)};
  found.offer.identity.name = name;
  auto reader = snapshot_reader::open(dir, name);
  judge(found, reader ? reader->verify() : reader.reason());
  if (reader) {
    found.header = reader->header();
    found.offer = reader->offer();
    found.content_bytes = reader->content_bytes();
    found.chunks = reader->chunks();
  }
  return found;
}

json describe_snapshot(const found_snapshot& x) {
  json out{{"file", x.file}, {"state", x.state}};
  if (!x.reason.empty())
    out["reason"] = x.reason;
  if (x.state == "unfinished")
    return out;
  const auto& name = x.offer.identity.name;
  out["group"] = to_hex(name.group.value());
  out["index"] = name.last.index.value();
  out["term"] = name.last.term.value();
  if (x.is_in_database)
    out["content_bytes"] = x.content_bytes;
  if (!x.header)
    return out;
  out["cluster"] = to_hex(x.header->cluster.value());
  out["uid"] = to_hex(x.header->uid.value());
  if (!x.header->group_name.empty())
    out["name"] = x.header->group_name;
  out["wall_ns"] = x.header->wall_ns;
  out["members_index"] = x.header->at.members.id.value();
  out["voters"] = to_json(x.header->at.members.members->voters);
  out["learners"] = to_json(x.header->at.members.members->learners);
  out["file_bytes"] = x.offer.file_bytes;
  out["content_bytes"] = x.content_bytes;
  out["chunk_bytes"] = x.header->chunk_bytes;
  out["chunks"] = x.chunks;
  return out;
}

std::string to_table(const std::vector<found_snapshot>& found) {
  serving::table lines{{"GROUP", "INDEX", "TERM", "MEMBERS OF", "FILE", "CHUNKS", "STATE"}};
  for (const auto& x : found) {
    const auto& name = x.offer.identity.name;
    if (x.state != "unfinished")
      lines.push_back({to_hex(name.group.value()), std::to_string(name.last.index.value()),
                       std::to_string(name.last.term.value()),
                       x.header ? std::to_string(x.header->at.members.id.value()) : "?",
                       x.header           ? to_size(x.offer.file_bytes)
                       : x.is_in_database ? "database"
                                          : "?",
                       x.header ? std::to_string(x.chunks) : "?", x.state});
  }
  auto text = serving::aligned(lines, {.aligns_right = true});
  for (const auto& x : found)
    if (!x.reason.empty())
      text += x.state + " " + x.reason + '\n';
    else if (x.state == "unfinished")
      text += "note " + x.file + " was never finished; a start removes it\n";
  return text;
}

} // namespace

int run_snapshots(const settings& x) {
  auto dir = open_posix_directory_to_read(x.directory);
  auto catalog = dir ? snapshot_catalog::read(**dir) : result<snapshot_catalog>{dir.reason()};
  if (!catalog)
    return refuse(catalog.reason().what);
  std::vector<found_snapshot> found;
  for (const auto& [group, snapshots] : catalog->groups)
    for (const auto& name : snapshots)
      found.push_back(look_at(**dir, name));
  look_at_database(**dir, found);
  const bool is_damaged =
    std::ranges::any_of(found, [](const auto& one) { return one.state != "sound"; });
  for (const auto& file : catalog->leftovers)
    found.push_back({.file = file, .state = "unfinished"});
  if (x.as_json)
    for (const auto& snapshot : found)
      std::cout << to_line(describe_snapshot(snapshot));
  else
    std::cout << to_table(found);
  return finish_output(is_damaged ? 1 : 0);
}

} // namespace caucus::wal_tool
