#include "apps/wal/commands.hpp"
#include "apps/wal/opened_log.hpp"
#include "persistence/log/log_reader.hpp"
#include "persistence/log/skipped_commands.hpp"

#include <algorithm>
#include <iostream>

namespace caucus::wal_tool {

using namespace persistence;

int run_skip(const settings& x) {
  const index_t which{x.index};
  group_id group;
  raft::entry_id skipped;
  {
    auto dir = open_to_read(x.directory);
    if (!dir)
      return 2;
    auto index = std::make_shared<log_index>();
    auto found = recover(*dir, index);
    if (!found)
      return refuse(found.reason().what);
    const auto& groups = found->recovery.groups;
    const auto known = std::ranges::find_if(
      groups, [&](const auto& one) { return is_named(one.descriptor, *x.group); });
    if (known == groups.end())
      return refuse("there is no group '" + *x.group + "' in " + x.directory
                    + "; 'caucus log inspect' lists the groups");
    group = known->descriptor.group;
    if (!known->snapshots.empty() && known->snapshots.front().at.last.index >= which)
      return refuse("this node has executed entry " + std::to_string(x.index)
                    + ": its newest snapshot includes it");
    log_reader reader{*dir, index, wal_options{}.batch_bytes_max};
    const auto entry = reader.read(group, which, which, 1);
    if (!entry || !is_command(entry->front()->body.kind))
      return refuse(
        "entry " + std::to_string(x.index) + " of group " + known->descriptor.name
        + " isn't a command in this log; 'caucus log export --group' lists the entries");
    skipped = entry->front()->id;
    std::cout << "entry " << x.index << " of group " << known->descriptor.name << ", "
              << entry->front()->body.payload.size() << " bytes"
              << (entry->front()->body.kind == raft::entry_kind::compressed ? ", compressed" : "");
  }
  if (x.is_dry_run) {
    std::cout << ": would be skipped\n";
    return finish_output(0);
  }
  auto dir = open_posix_directory(x.directory);
  auto all = dir ? read_skipped_commands(**dir) : result<skipped_commands>{dir.reason()};
  if (!all)
    return refuse(all.reason().what);
  (*all)[group].insert(skipped);
  if (auto done = write_skipped_commands(**dir, *all); !done)
    return refuse(done.reason().what);
  std::cout
    << ": this node skips it from its next start on\n"
       "Do this only if the group has stopped on all nodes, and then on every node. Include nodes "
       "whose error doesn't name the entry: they don't know yet that it is committed. If the "
       "command fails on one node only, skipping it would make that node's state differ.\n";
  return finish_output(0);
}

} // namespace caucus::wal_tool
