#include "persistence/database/rocks_watch.hpp"

#include <algorithm>
#include <condition_variable>

namespace caucus::persistence {

rocks_watch::rocks_watch(rocks_instance& of, std::shared_ptr<directory> files,
                         std::shared_ptr<watch_findings> findings, bool reads_now)
  : of_{of}, files_{std::move(files)}, findings_{std::move(findings)} {
  set_checking(reads_now);
  thread_ = std::jthread{[this](const std::stop_token& stop) { run(stop); }};
}

rocks_watch::~rocks_watch() {
  thread_ = {};
  set_checking(false);
  findings_->with_deleted_files -= has_deleted_files_ ? 1 : 0;
}

void rocks_watch::set_checking(bool is_so) {
  if (std::exchange(is_checking_, is_so) != is_so)
    findings_->checking += is_so ? 1 : -1;
}

void rocks_watch::run(const std::stop_token& stop) {
  constexpr std::chrono::milliseconds turn{1000};
  constexpr std::chrono::milliseconds first_turn{50}; // A rolling restart waits for this reading.
  constexpr auto turns_per_day = std::chrono::days{1} / turn;
  constexpr auto turns_to_notice = 60; // A replica may be busy when it is told of a failure.
  std::mutex mutex;
  std::unique_lock guard{mutex};
  std::condition_variable_any pause;
  const auto is_stopped_after = [&](std::chrono::milliseconds time) {
    return pause.wait_for(guard, stop, time, [&] { return stop.stop_requested(); });
  };
  auto next_key = is_checking_ ? std::optional{std::string{}} : std::nullopt;
  for (int64_t turns = 1;; ++turns) {
    look_for_deleted_files();
    if (next_key)
      next_key = read_some(*next_key);
    else if (turns % turns_per_day == 0)
      next_key.emplace();
    if (of_.is_broken())
      break;
    set_checking(is_checking_ && next_key);
    if (is_stopped_after(is_checking_ ? first_turn : turn))
      return;
  }
  set_checking(true);
  findings_->on_failure();
  is_stopped_after(turns_to_notice * turn);
  set_checking(false);
}

void rocks_watch::look_for_deleted_files() {
  // At the first look, RocksDB may just have removed or replaced it.
  const auto missing = find_missing_file();
  if (missing.empty() || missing != find_missing_file())
    return;
  of_.read_failure(
    rocksdb::Status::PathNotFound(files_->path() + missing + " was deleted while it was in use"));
  if (!has_deleted_files_.exchange(true))
    ++findings_->with_deleted_files;
}

std::string rocks_watch::find_missing_file() const {
  std::vector<rocksdb::LiveFileMetaData> live;
  of_.db().GetLiveFilesMetaData(&live);
  const auto names = files_->list();
  if (!names) // That is no proof.
    return {};
  if (std::ranges::none_of(*names, [](const auto& x) { return x.starts_with("MANIFEST-"); }))
    return "MANIFEST-*";
  if (!std::ranges::binary_search(*names, "CURRENT"))
    return "CURRENT";
  for (const auto& x : live)
    if (!std::ranges::binary_search(*names, x.relative_filename))
      return x.relative_filename;
  return {};
}

std::optional<std::string> rocks_watch::read_some(const std::string& from) const {
  constexpr size_t turn_bytes = size_t{16} << 20;
  constexpr size_t record_overhead_bytes = 100; // Small records cost time rather than bytes.
  auto how = how_to_read();
  how.fill_cache = false;
  const std::unique_ptr<rocksdb::Iterator> next{of_.db().NewIterator(how)};
  size_t bytes = 0;
  for (next->Seek(from); next->Valid(); next->Next()) {
    if (bytes >= turn_bytes)
      return next->key().ToString();
    bytes += record_overhead_bytes + next->value().size();
  }
  if (!next->status().ok())
    of_.read_failure(next->status());
  return std::nullopt;
}

} // namespace caucus::persistence
