#include "apps/kv/etcd_snapshot/import_directory.hpp"

#include "persistence/log/segment_catalog.hpp"
#include "persistence/log/wal.hpp"

#include <filesystem>

namespace kv {

caucus::result<import_directory> import_directory::open(const std::string& path) {
  const std::filesystem::path place{path};
  std::error_code ignored; // Opening the directory reports the problem.
  import_directory opened;
  opened.has_existed_ = exists(place, ignored);
  opened.had_lock_file_ = exists(place / "lock", ignored);
  opened.was_unfinished_ = exists(place / unfinished_import_file, ignored);
  auto files = caucus::persistence::open_posix_directory(path);
  if (!files)
    return files.reason();
  opened.files_ = *std::move(files);
  return opened;
}

caucus::result<bool> import_directory::has_node_state() const {
  std::optional<bool> has_state;
  // Refusing the log ends the opening before anything is written.
  const auto inspect = [&](const caucus::persistence::wal_recovery& found) -> caucus::result<void> {
    has_state = caucus::persistence::has_state(found);
    return caucus::error{caucus::errc::cancelled, "the log was only inspected"};
  };
  const auto opened = caucus::persistence::wal::open(
    *files_, caucus::persistence::identity_of(*files_), {}, {}, inspect);
  return has_state ? caucus::result<bool>{*has_state} : opened.reason();
}

std::string import_directory::source() const {
  constexpr size_t bytes_max = 256;
  const auto file = files_->open(import_source_file);
  if (!file)
    return {};
  std::string text(bytes_max, '\0');
  const auto count = (*file)->read_at(0, std::as_writable_bytes(std::span{text}));
  text.resize(count ? *count : 0);
  return text;
}

caucus::result<void> import_directory::write(std::string_view name, std::string_view text) {
  const auto file = files_->create(name);
  if (!file)
    return file.reason();
  auto done = (*file)->write_at(0, std::as_bytes(std::span{text}));
  if (done)
    done = (*file)->sync();
  return done ? files_->sync() : done;
}

caucus::result<void> import_directory::begin() {
  const auto names = files_->list();
  if (!names)
    return names.reason();
  for (const auto& name : *names) // An import that crashed may have left a large temporary.
    if (was_unfinished_ && name.ends_with(".tmp")
        && (name.starts_with("snap-") || name.starts_with(prepared_backup_file)))
      if (auto removed = files_->remove(name); !removed)
        return removed;
  return write(unfinished_import_file, {});
}

caucus::result<void>
import_directory::run(const std::function<caucus::result<void>()>& write_backup) {
  auto done = begin();
  if (done)
    done = write_backup();
  if (done) // If this is lost in a crash, the prepared backup counts.
    static_cast<void>(files_->remove(unfinished_import_file));
  else
    undo();
  return done;
}

/// Ignores errors, because the caller reports the one that made the import fail.
void import_directory::undo() {
  static_cast<void>(files_->remove(prepared_backup_file));
  static_cast<void>(files_->remove(import_source_file));
  if (!was_unfinished_)
    static_cast<void>(files_->remove(unfinished_import_file));
  if (!had_lock_file_)
    static_cast<void>(files_->remove("lock"));
  std::error_code ignored;
  if (!has_existed_)
    std::filesystem::remove(files_->path(), ignored);
}

} // namespace kv
