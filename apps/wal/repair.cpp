#include "actors/skips/skip_registry.hpp"
#include "apps/serving/text_table.hpp"
#include "apps/wal/commands.hpp"
#include "apps/wal/opened_log.hpp"
#include "apps/wal/record_json.hpp"
#include "apps/wal/snapshot_files.hpp"
#include "persistence/disk/checked_file.hpp"
#include "persistence/log/leading_snapshot.hpp"
#include "persistence/log/log_rescue.hpp"
#include "persistence/log/log_survey.hpp"
#include "persistence/log/skipped_commands.hpp"
#include "raft/newcomer.hpp"

#include <algorithm>
#include <filesystem>
#include <iostream>

namespace caucus::wal_tool {

using namespace persistence;

namespace {

/// Whose log it is, and in which directory.
struct log_owner {
  wal_identity identity;
  directory_id directory; ///< 0: no header says it.
};

/// By the first header that can be read, else as the command line says.
result<log_owner> owner_of(directory& dir, const settings& x) {
  struct first_header final : log_visitor {
    std::optional<wal_identity> found;
    directory_id directory;
    void on_segment(const surveyed_segment& x) override {
      if (found || !x.header)
        return;
      found = x.header->identity;
      directory = x.header->directory;
    }
  } headers;
  if (auto done = log_survey{dir, headers}.run(); !done)
    return std::move(done).reason();
  if (headers.found && x.node != 0 && headers.found->node != node_id{x.node})
    return error{errc::identity_mismatch, "the log in " + dir.path() + " is that of node "
                                            + std::to_string(headers.found->node.value())
                                            + ", as its headers say; leave out --id"};
  if (headers.found)
    return log_owner{*headers.found, headers.directory};
  if (x.node == 0)
    return error{errc::wal_corrupt, "no segment in " + dir.path()
                                      + " has a readable header, which would say whose log it is; "
                                        "add --id N and --cluster-name NAME, as the node has them"};
  std::cout << "No segment has a readable header. This is assumed to be the log of node " << x.node
            << " of the cluster '" << x.cluster << "', as the command line says.\n";
  return log_owner{{hash_cluster_name(x.cluster), node_id{x.node}}, {}};
}

/// The node's peers let it in as the replacement of the damaged directory. If votes or acknowledged
/// entries may be lost, it gives no vote in a group until its leader has taken it in again.
result<void> mark_as_replacement(directory& made, const log_owner& owner, bool has_loss) {
  auto opened = wal::open(made, owner.identity);
  if (!opened)
    return std::move(opened).reason();
  auto& log = *opened->log;
  const auto replaced = owner.directory ? owner.directory : directory_id{1};
  log.add(peer_identity{owner.identity.node, replaced});
  for (const auto& group : opened->recovery.groups)
    if (has_loss && !group.damaged && group.latest_members().voters.size() > 1) {
      raft::persist_batch forgotten;
      forgotten.hard = group.hard;
      forgotten.hard->voted_for = raft::forgotten_vote;
      log.add(group.descriptor.group, forgotten);
    }
  return log.commit(true);
}

/// A directory that isn't there yet or is empty.
result<std::unique_ptr<directory>> open_new(const std::string& path) {
  std::error_code ignored;
  if (std::filesystem::exists(path, ignored) && !std::filesystem::is_empty(path, ignored))
    return error{errc::already_exists, "directory " + path + " isn't empty; name a new one"};
  return open_posix_directory(path);
}

struct verdict {
  bool needs_repair = false;
  bool has_loss = false; ///< Something that was durable is gone, or may be.
};

verdict judge(const log_rescue& x) {
  verdict told;
  for (const auto& problem : x.problems()) {
    told.needs_repair |= problem.is_damage;
    told.has_loss |= problem.is_damage && !problem.costs_nothing;
  }
  const auto groups = x.groups();
  told.has_loss |=
    x.orphans() != 0 || std::any_of(groups.begin(), groups.end(), [](const auto& group) {
      return !group.second.set_apart.empty();
    });
  told.needs_repair |= told.has_loss;
  return told;
}

void show(const log_rescue& x) {
  for (const auto& problem : x.problems())
    std::cout << to_list_line(problem);
  for (const auto& [id, group] : x.groups())
    if (!group.set_apart.empty())
      std::cout << "DAMAGED group " << group.name
                << ": an earlier start found it damaged and kept the part shown here: "
                << group.set_apart << '\n';
  const bool has_lost_file = std::ranges::any_of(x.problems(), [](const auto& problem) {
    return problem.part == "file" && problem.hides_records;
  });
  serving::table lines{{"GROUP", "KEPT UP TO", "LOST", "DAMAGED RECORDS"}};
  for (const auto& [id, group] : x.groups())
    lines.push_back({group.name, std::to_string(group.kept.value()),
                     group.lost_first == 0
                       ? (has_lost_file ? "unknown" : "none seen")
                       : std::to_string(group.lost_first) + ".." + std::to_string(group.lost_last),
                     std::to_string(group.damaged_records)});
  std::cout << serving::aligned(lines, {.aligns_right = true});
  if (x.orphans() != 0)
    std::cout << x.orphans()
              << " records are lost: the creation of their groups can't be read\n"
                 "Keep the snap-* files, from which such groups can be restored: "
                 "docs/how-to/repair-a-group.md#a-snapshot-is-newer-than-the-log\n";
}

/// Makes a file of a group's state in the database, and has the new log begin after it. A state
/// beyond that log's end becomes a backup at the next start.
result<void> rescue_saved_state(const saved_states& from, group_id group, cluster_id cluster,
                                opened_wal& repaired, directory& into) {
  const auto& groups = repaired.recovery.groups;
  const auto known =
    std::ranges::find(groups, group, [](const auto& x) { return x.descriptor.group; });
  const auto file = known != groups.end() ? copy_saved_state(from, *known, cluster, into)
                                          : error{errc::not_found, "the log lacks its group"};
  if (!file)
    return file.reason();
  if (!leads_to_log(*known, file->at.last))
    return error{errc::wal_corrupt, "the state in the database doesn't fit the repaired log; it is "
                                    "now in "
                                      + file_name({group, file->at.last})};
  repaired.log->add(group, snapshot_mark{*file, file->at});
  const auto written = repaired.log->commit(true);
  return written ? result<void>{} : written.reason();
}

/// Each is told: whether all of them could be copied.
bool copy_snapshots(const log_rescue& counted, const wal_identity& owner, directory& from,
                    directory& into) {
  const auto states = saved_states::open_to_read(from);
  const auto saved = states->ends();
  std::optional<result<opened_wal>> repaired;
  std::set<group_id> rescued;
  bool has_all = true;
  for (const auto& name : counted.snapshot_files()) {
    auto done = rescued.contains(name.group) ? result<void>{} : copy_snapshot(from, into, name);
    if (!done && !saved) {
      done = saved.reason();
    } else if (!done && saved->contains(name.group) && saved->at(name.group) >= name.last.index) {
      auto& log = repaired ? *repaired : repaired.emplace(wal::open(into, owner));
      done =
        log ? rescue_saved_state(*states, name.group, owner.cluster, *log, into) : log.reason();
      if (done)
        rescued.insert(name.group);
    }
    if (!done) {
      std::cout << "DAMAGED " << file_name(name) << " was not copied: " << done.reason().what
                << '\n';
      has_all = false;
    }
  }
  if (!has_all)
    std::cout << "A group without a snapshot or a complete log needs another member, or a backup. "
                 "Run 'caucus log verify' on the new directory.\n";
  return has_all;
}

constexpr auto harmless =
  "Only segment headers are damaged. All that they led to can be read, so nothing is lost. Start\n"
  "the node with the new directory, and never again with the old one.\n";
constexpr auto consequence =
  "Acknowledged commands and votes may be lost. A group's only voter goes on with what is kept.\n"
  "In other groups, the node doesn't vote until the leader has sent it what it lacks. If too few\n"
  "members are left for a leader, run 'caucus recover' with the new directory and theirs.\n"
  "Never start the node with the old directory.\n";

} // namespace

int run_repair(const settings& x) {
  auto dir = open_to_read(x.directory);
  if (!dir)
    return 2;
  auto self = owner_of(*dir, x);
  if (!self)
    return refuse(self.reason().what);
  log_rescue counted;
  if (auto done = log_survey{*dir, counted}.run(); !done)
    return refuse(done.reason().what);
  const auto found = judge(counted);
  if (!found.needs_repair) {
    std::cout << "the log is sound; there is nothing to repair\n";
    return finish_output(0);
  }
  show(counted);
  std::cout << (found.has_loss ? consequence : harmless);
  if (x.is_dry_run)
    return finish_output(1);
  if (found.has_loss && !x.is_confirmed) {
    std::cerr
      << "caucus log: nothing was written; add --accept-loss to write the repaired log into "
      << x.into << '\n';
    return finish_output(1);
  }
  const auto skipped = read_skipped_commands(*dir); // Forgotten, they would be executed after all.
  if (!skipped)
    return refuse(skipped.reason().what);
  const auto skipped_calls = read_checked_file(*dir, skips::skip_file_name);
  if (!skipped_calls && skipped_calls.reason().code != errc::not_found)
    return refuse(skipped_calls.reason().what);
  auto made = open_new(x.into);
  if (!made)
    return refuse(made.reason().what);
  {
    auto opened = wal::open(**made, self->identity);
    if (!opened)
      return refuse(opened.reason().what);
    if (auto done = counted.write(*dir, *opened->log); !done)
      return refuse(done.reason().what);
  }
  const bool is_known = bool{self->directory}; // Else no peer can tell whom it replaces.
  if (auto done = mark_as_replacement(**made, *self, found.has_loss || !is_known); !done)
    return refuse(done.reason().what);
  if (!skipped->empty())
    if (auto done = write_skipped_commands(**made, *skipped); !done)
      return refuse(done.reason().what);
  if (skipped_calls)
    if (auto done = write_checked_file(**made, skips::skip_file_name, *skipped_calls); !done)
      return refuse(done.reason().what);
  const bool has_all = copy_snapshots(counted, self->identity, *dir, **made);
  std::cout << x.into << " has the repaired log; " << x.directory << " is unchanged\n";
  return finish_output(has_all ? 0 : 1);
}

} // namespace caucus::wal_tool
