#include "persistence/database/rocks_watch.hpp"

#include <algorithm>
#include <condition_variable>

namespace caucus::persistence {

rocks_watch::rocks_watch(rocks_instance& of, std::shared_ptr<directory> files,
                         std::function<void()> on_failure, bool reads_now)
  : of_{of},
    files_{std::move(files)},
    on_failure_{std::move(on_failure)},
    thread_{[this, reads_now](const std::stop_token& stop) { run(stop, reads_now); }} {}

void rocks_watch::run(const std::stop_token& stop, bool reads_now) {
  constexpr std::chrono::seconds turn{1};
  constexpr auto turns_per_day = std::chrono::days{1} / turn;
  std::mutex mutex;
  std::unique_lock guard{mutex};
  std::condition_variable_any pause;
  std::string missing;
  auto next_key = reads_now ? std::optional{std::string{}} : std::nullopt;
  for (int64_t turns = 1; !of_.is_broken(); ++turns) {
    if (pause.wait_for(guard, stop, turn, [&] { return stop.stop_requested(); }))
      return;
    // At the first look, a compaction may just have removed it.
    if (const auto before = std::exchange(missing, find_missing_file());
        !missing.empty() && missing == before)
      of_.read_failure(rocksdb::Status::PathNotFound(files_->path() + missing
                                                     + " was deleted while it was in use"));
    if (next_key)
      next_key = read_some(*next_key);
    else if (turns % turns_per_day == 0)
      next_key.emplace();
  }
  on_failure_();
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
