#include "actors/storage/snapshot_store.hpp"

#include "persistence/disk/scratch_directory.hpp"
#include "persistence/disk/scratch_files.hpp"
#include "persistence/snapshots/snapshot_writer.hpp"

#include <algorithm>

namespace caucus {

using persistence::kept_snapshot;
using persistence::snapshot_reader;
using persistence::snapshot_writer;

namespace {

/// Otherwise a large write would fill the disk before it fails.
result<void> check_room(persistence::directory& dir, uint64_t bytes) {
  constexpr uint64_t checked_bytes_min = uint64_t{16} << 20;
  if (bytes < checked_bytes_min || persistence::has_room_for(dir, bytes))
    return {};
  return error{errc::no_space, "it needs " + std::to_string(bytes >> 20) + " MiB of free space"};
}

class file_source final : public snapshot_source {
public:
  file_source(snapshot_reader from, snapshot_store::progress_listener tell)
    : from_{std::move(from)}, tell_{std::move(tell)} {}

  result<size_t> read(std::span<std::byte> into) override {
    constexpr uint64_t progress_bytes = uint64_t{256} << 20;
    const auto before = std::exchange(bytes_, bytes_ + into.size());
    if (tell_ && before / progress_bytes != bytes_ / progress_bytes)
      tell_(before, from_.content_bytes());
    return from_.read(into);
  }

private:
  snapshot_reader from_;
  snapshot_store::progress_listener tell_;
  uint64_t bytes_ = 0;
};

class small_source final : public snapshot_source {
public:
  explicit small_source(shared_bytes bytes) : bytes_{std::move(bytes)} {}

  result<size_t> read(std::span<std::byte> into) override {
    const auto size = std::min(into.size(), bytes_.size() - at_);
    // Not memcpy: empty bytes may be null, which memcpy forbids even for no bytes.
    std::copy_n(bytes_.data() + at_, size, into.begin());
    at_ += size;
    return size;
  }

private:
  shared_bytes bytes_;
  size_t at_ = 0;
};

} // namespace

persistence::snapshot_header snapshot_store::header_of(const snapshot_group& group,
                                                       const raft::snapshot_boundary& at,
                                                       int64_t wall_ns,
                                                       persistence::snapshot_uid uid) const {
  return {.cluster = cluster_,
          .group = group.id,
          .uid = uid,
          .at = at,
          .wall_ns = wall_ns,
          .group_name = group.name};
}

result<made_snapshot> snapshot_store::make(const snapshot_plan& plan, persistence::snapshot_uid uid,
                                           spilling_sink::pacer keep_pace) const {
  if (auto room = check_room(directory_, plan.saved_bytes.value_or(0)); !room)
    return room.reason();
  spilling_sink sink{directory_, header_of(plan.group, plan.at, plan.wall_ns, uid),
                     std::move(keep_pace)};
  if (auto done = plan.must_be_file ? sink.spill() : result<void>{}; !done)
    return done.reason();
  if (auto done = plan.image->write(sink); !done)
    return std::move(done).reason();
  auto kept = sink.finish();
  if (!kept)
    return std::move(kept).reason();
  return made_snapshot{*std::move(kept), sink.bytes()};
}

result<std::unique_ptr<snapshot_source>>
snapshot_store::open(group_id group, const kept_snapshot& from, progress_listener tell) const {
  using source = std::unique_ptr<snapshot_source>;
  if (!from.is_small) {
    auto opened = snapshot_reader::open(directory_, {group, from.at.last});
    if (!opened)
      return std::move(opened).reason();
    return source{std::make_unique<file_source>(*std::move(opened), std::move(tell))};
  }
  if (!from.bytes.empty())
    return source{std::make_unique<small_source>(from.bytes)};
  auto read = log_->read_snapshot(group, from.at.last.index);
  if (!read)
    return std::move(read).reason();
  return source{std::make_unique<small_source>(read->bytes)};
}

result<void> snapshot_store::check_room_for_copy(group_id group, const kept_snapshot& of) const {
  if (!of.has_file())
    return {};
  const auto file = snapshot_reader::open(directory_, {group, of.at.last});
  return check_room(directory_, file ? file->content_bytes() : 0);
}

result<snapshot_reader> snapshot_store::open_file(const snapshot_group& group,
                                                  const kept_snapshot& from,
                                                  persistence::snapshot_uid uid) const {
  if (!from.is_small)
    return snapshot_reader::open(directory_, {group.id, from.at.last});
  auto read = log_->read_snapshot(group.id, from.at.last.index);
  if (!read)
    return std::move(read).reason();
  persistence::scratch_directory scratch;
  auto made = snapshot_writer::create(scratch, header_of(group, from.at, from.wall_ns, uid));
  if (!made)
    return std::move(made).reason();
  if (auto done = made->write(read->bytes.span()); !done)
    return std::move(done).reason();
  if (auto done = made->finish(); !done)
    return std::move(done).reason();
  return snapshot_reader::open(scratch, {group.id, from.at.last});
}

snapshot_store::sound_snapshot snapshot_store::find_sound(persistence::directory& dir,
                                                          group_id group,
                                                          const std::vector<kept_snapshot>& known) {
  sound_snapshot found;
  for (const auto& x : known) {
    result<void> verdict;
    found.bytes = x.bytes.size();
    if (!x.is_small) {
      auto opened = snapshot_reader::open(dir, {group, x.at.last});
      found.bytes = opened ? opened->content_bytes() : 0;
      verdict = opened ? opened->verify() : result<void>{std::move(opened).reason()};
    }
    if (verdict) {
      found.newest = x;
      break;
    }
    found.damaged.push_back(std::move(verdict).reason());
  }
  return found;
}

} // namespace caucus
