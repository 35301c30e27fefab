#include "apps/caucus/recovery/stopped_node.hpp"

#include "apps/wal/opened_log.hpp"
#include "persistence/log/leading_snapshot.hpp"
#include "persistence/log/log_survey.hpp"
#include "persistence/log/segment_catalog.hpp"
#include "persistence/records/node_records.hpp"

#include <algorithm>

namespace caucus_tool {

using namespace caucus::persistence;

namespace {

struct tombstone_finder final : log_visitor {
  std::vector<group_tombstone> found;

  void on_record(const surveyed_record& x) override {
    if (x.is_sound && x.header.kind == record_kind::group_deleted)
      if (auto tombstone = decode_group_tombstone(x.header.group, x.body))
        found.push_back(*std::move(tombstone));
  }
};

} // namespace

caucus::result<stopped_node> stopped_node::read(const std::string& path) {
  auto dir = open_posix_directory_to_read(path);
  if (!dir)
    return std::move(dir).reason();
  stopped_node node{.path = path, .files = *std::move(dir)};
  const auto index = std::make_shared<log_index>();
  auto found = caucus::wal_tool::recover(*node.files, index);
  if (!found)
    return std::move(found).reason();
  if (found->recovery.was_empty)
    return caucus::wal_tool::no_log_in(path);
  node.identity = identity_of(*node.files);
  node.log = std::move(found->recovery);
  node.reader = std::make_shared<log_reader>(*node.files, index, wal_options{}.batch_bytes_max);
  node.states = saved_states::open_to_read(*node.files);
  auto ends = node.states->ends();
  if (!ends)
    return ends.reason();
  node.saved_ends = *std::move(ends);
  node.snapshots = caucus::wal_tool::check_snapshots(*node.files, *node.states, node.log);
  tombstone_finder tombstones;
  if (auto surveyed = log_survey{*node.files, tombstones}.run(); !surveyed)
    return std::move(surveyed).reason();
  node.deleted_groups = std::move(tombstones.found);
  return node;
}

const recovered_group* stopped_node::find(caucus::group_id group) const {
  const auto found = std::ranges::lower_bound(log.groups, group, {},
                                              [](const auto& x) { return x.descriptor.group; });
  return found != log.groups.end() && found->descriptor.group == group ? &*found : nullptr;
}

const kept_snapshot* stopped_node::find_sound_snapshot(const recovered_group& group) const {
  const auto found = std::ranges::find_if(group.snapshots, [&](const auto& snapshot) {
    const auto name = file_name(snapshot_name{group.descriptor.group, snapshot.at.last});
    return leads_to_log(group, snapshot.at.last)
           && std::ranges::count(snapshots.problems, name, &log_problem::file) == 0;
  });
  const auto saved = snapshots.saved.find(group.descriptor.group);
  if (saved != snapshots.saved.end()
      && (found == group.snapshots.end() || found->at.last.index <= saved->second.at.last.index))
    return &saved->second;
  return found == group.snapshots.end() ? nullptr : &*found;
}

caucus::result<void> stopped_node::read_entries(
  caucus::group_id group, caucus::index_t after, caucus::index_t last,
  const std::function<caucus::result<void>(std::vector<caucus::raft::entry_ptr>)>& take) const {
  constexpr size_t step_bytes = size_t{4} << 20;
  while (after < last) {
    auto entries = reader->read(group, after + 1, last, step_bytes);
    if (!entries)
      return std::move(entries).reason();
    after = entries->back()->id.index;
    if (auto taken = take(*std::move(entries)); !taken)
      return taken;
  }
  return {};
}

} // namespace caucus_tool
