#include "actors/skips/skip_registry.hpp"
#include "apps/wal/commands.hpp"
#include "apps/wal/live_bytes.hpp"
#include "apps/wal/opened_log.hpp"
#include "apps/wal/record_json.hpp"
#include "apps/wal/snapshot_files.hpp"
#include "persistence/disk/checked_file.hpp"
#include "persistence/log/leading_snapshot.hpp"
#include "persistence/log/log_survey.hpp"
#include "persistence/log/missing_tail.hpp"
#include "persistence/log/segment_catalog.hpp"
#include "persistence/log/skipped_commands.hpp"
#include "persistence/snapshots/snapshot_reader.hpp"

#include <iostream>

namespace caucus::wal_tool {

using namespace persistence;

namespace {

/// What a start does with the log: "usable", "usable without some groups" or "refused".
json verdict_of(const result<recovered_log>& found, const result<skipped_commands>& skipped,
                const checked_snapshots& snapshots, const result<void>& log_end, node_id self) {
  if (!found)
    return {{"start", "refused"}, {"reason", found.reason().what}};
  if (!skipped)
    return {{"start", "refused"}, {"reason", skipped.reason().what}};
  if (!log_end)
    return {{"start", "refused"}, {"reason", log_end.reason().what}};
  json lost = json::array();
  for (const auto& group : found->recovery.groups)
    if (group.damaged)
      lost.push_back({{"group", group.descriptor.name}, {"reason", group.damaged->what}});
  json refilled = json::array();
  for (const auto& group : found->recovery.groups) {
    const auto& name = group.descriptor.name;
    const bool is_refilled = has_other_voters(group, self) && !snapshots.unreadable.contains(name);
    if (snapshots.lost.contains(name))
      (is_refilled ? refilled : lost)
        .push_back({{"group", name}, {"reason", snapshots.lost.at(name)}});
  }
  if (lost.empty() && refilled.empty())
    return {{"start", "usable"}};
  return {{"start", "usable without some groups"},
          {"quarantined", std::move(lost)},
          {"needs_state", std::move(refilled)}};
}

/// Adds a problem for each snapshot that is newer than the log. Fails if a start would.
result<void> verify_log_end(directory& dir, const saved_states& states, const wal_recovery& log,
                            std::vector<log_problem>& problems) {
  const auto saved = states.ends();
  const auto found =
    saved ? find_newer_snapshots(dir, log, identity_of(dir).node, *saved) : saved.reason();
  if (!found)
    return found.reason();
  result<void> outcome;
  for (const auto& snapshot : *found) {
    problems.push_back({snapshot.file.empty() ? "db-*" : snapshot.file, 0,
                        "snapshot of group " + snapshot.group,
                        std::string{"it is newer than the log, which may have lost its newest part"}
                          + (snapshot.is_only_voter
                               ? ""
                               : "; a start keeps the group's newest as " + snapshot.backup_file),
                        snapshot.is_only_voter});
    if (snapshot.is_only_voter)
      outcome = snapshot.refusal(dir.path());
  }
  return outcome;
}

/// Such a file may be the last copy of a state that the log has lost.
void verify_kept_backups(directory& dir, std::vector<log_problem>& problems) {
  const auto names = dir.list(); // The survey has reported a failure.
  for (const auto& name : names ? *names : std::vector<std::string>{}) {
    if (!name.ends_with(".backup"))
      continue;
    auto content = dir.open(name);
    auto reader = content ? snapshot_reader::open(*std::move(content), name) : content.reason();
    if (const auto sound = reader ? reader->verify() : reader.reason(); !sound)
      problems.push_back({name, 0, "backup", sound.reason().what});
  }
}

void show_verdict(const json& verdict) {
  if (verdict.contains("reason"))
    std::cout << "a node can't start with this log: " << verdict["reason"].get<std::string>();
  else
    std::cout << "a node can start with this log";
  std::cout << (verdict.contains("quarantined") ? ", but without some groups:\n" : "\n");
  for (const auto& [list, fate] : {std::pair{"quarantined", " is quarantined: "},
                                   {"needs_state", " needs its state from another node: "}})
    for (const auto& lost : verdict.value(list, json::array()))
      std::cout << "  group " << lost["group"].get<std::string>() << fate
                << lost["reason"].get<std::string>() << '\n';
}

} // namespace

int run_verify(const settings& x) {
  auto dir = open_to_read(x.directory);
  if (!dir)
    return 2;
  live_bytes counted;
  if (auto done = log_survey{*dir, counted}.run(); !done)
    return refuse(done.reason().what);
  const auto recovered = recover(*dir, std::make_shared<log_index>());
  const auto states = saved_states::open_to_read(*dir);
  auto snapshots =
    recovered ? check_snapshots(*dir, *states, recovered->recovery) : checked_snapshots{};
  const auto log_end = recovered
                         ? verify_log_end(*dir, *states, recovered->recovery, snapshots.problems)
                         : result<void>{};
  verify_kept_backups(*dir, snapshots.problems);
  auto malformed = check_skipped_commands(*dir);
  auto skipped = read_skipped_commands(*dir);
  if (const auto calls = read_checked_file(*dir, skips::skip_file_name);
      !calls && calls.reason().code != errc::not_found) {
    malformed.push_back(
      {std::string{skips::skip_file_name}, 0, "skipped calls", calls.reason().what});
    skipped = calls.reason();
  }
  size_t damages = 0;
  for (const auto* problems :
       {&counted.problems(), &std::as_const(snapshots.problems), &std::as_const(malformed)})
    for (const auto& problem : *problems) {
      damages += problem.is_damage ? 1 : 0;
      std::cout << (x.as_json ? to_line(to_json(problem)) : to_list_line(problem));
    }
  auto verdict = verdict_of(recovered, skipped, snapshots, log_end, identity_of(*dir).node);
  uint64_t batches = 0;
  uint64_t bytes = 0;
  for (const auto& segment : counted.segments()) {
    batches += segment.batches;
    bytes += segment.used_bytes;
  }
  if (x.as_json) {
    verdict["segments"] = counted.segments().size();
    verdict["batches"] = batches;
    verdict["bytes"] = bytes;
    verdict["damages"] = damages;
    std::cout << to_line(verdict);
  } else {
    std::cout << counted.segments().size() << " segments, " << batches << " batches, "
              << to_size(bytes) << ": " << damages << " damaged places\n";
    show_verdict(verdict);
  }
  return finish_output(damages == 0 && verdict["start"] == "usable" ? 0 : 1);
}

} // namespace caucus::wal_tool
