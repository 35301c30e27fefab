#include "persistence/database/rocks_watch.hpp"

#include <algorithm>
#include <condition_variable>

namespace caucus::persistence {

rocks_watch::rocks_watch(rocks_instance& of, std::shared_ptr<directory> files,
                         std::function<void()> on_failure, std::shared_ptr<void> first_reading)
  : of_{of},
    files_{std::move(files)},
    on_failure_{std::move(on_failure)},
    thread_{[this, held = std::move(first_reading)](const std::stop_token& stop) mutable {
      run(stop, std::move(held));
    }} {}

void rocks_watch::run(const std::stop_token& stop, std::shared_ptr<void> first_reading) {
  constexpr std::chrono::milliseconds turn{1000};
  constexpr std::chrono::milliseconds first_turn{50}; // A rolling restart waits for this reading.
  constexpr auto turns_per_day = std::chrono::days{1} / turn;
  std::mutex mutex;
  std::unique_lock guard{mutex};
  std::condition_variable_any pause;
  auto next_key = first_reading ? std::optional{std::string{}} : std::nullopt;
  for (int64_t turns = 1;; ++turns) {
    find_deleted_file();
    if (next_key)
      next_key = read_some(*next_key);
    else if (turns % turns_per_day == 0)
      next_key.emplace();
    if (of_.is_broken())
      return on_failure_();
    if (!next_key)
      first_reading.reset();
    if (pause.wait_for(guard, stop, first_reading ? first_turn : turn,
                       [&] { return stop.stop_requested(); }))
      return;
  }
}

std::string rocks_watch::find_deleted_file() {
  // At the first look, RocksDB may just have removed or replaced it.
  const auto unlisted = find_unlisted_file();
  if (unlisted.empty() || unlisted != find_unlisted_file())
    return {};
  auto name = files_->path() + unlisted;
  of_.read_failure(rocksdb::Status::PathNotFound(name + " was deleted while it was in use"));
  return name;
}

std::string rocks_watch::find_unlisted_file() const {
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
