#include "persistence/database/rocks_files.hpp"

#include "persistence/disk/checked_file.hpp"

namespace caucus::persistence {

namespace {

using io_debug = rocksdb::IODebugContext;
using io_options = rocksdb::IOOptions;
using io_status = rocksdb::IOStatus;

io_status status_of(const result<void>& x) {
  if (x)
    return io_status::OK();
  const auto& [code, what] = x.reason();
  return code == errc::no_space    ? io_status::NoSpace(what)
         : code == errc::not_found ? io_status::PathNotFound(what)
         : code == errc::malformed ? io_status::Corruption(what)
                                   : io_status::IOError(what);
}

/// Each failure counts as a lack of room, because nothing depends on these bytes yet.
io_status write_with(const retry_rule& retries, const std::string& name,
                     const std::function<result<void>()>& attempt) {
  auto done = attempt();
  while (!done && retries(name, done.reason()))
    done = attempt();
  return done ? io_status::OK() : io_status::NoSpace(done.reason().what);
}

std::string without_folder(const std::string& name) { return name.substr(name.rfind('/') + 1); }

/// For the small files.
class text_reader final : public rocksdb::FSSequentialFile {
public:
  explicit text_reader(std::string text) : text_{std::move(text)} {}

  io_status Read(size_t bytes, const io_options&, rocksdb::Slice* to, char* buffer,
                 io_debug*) override {
    *to = {buffer, rest_.copy(buffer, bytes)};
    return Skip(to->size());
  }
  io_status Skip(uint64_t bytes) override {
    rest_.remove_prefix(std::min(bytes, rest_.size()));
    return io_status::OK();
  }

private:
  const std::string text_;
  std::string_view rest_{text_};
};

/// Replaces the whole file at each sync. RocksDB would take a torn record for damage, and a cut
/// file for an earlier state, whose newer files it would then delete.
class manifest_writer final : public rocksdb::FSWritableFile {
public:
  manifest_writer(std::shared_ptr<directory> files, std::string name, retry_rule retries)
    : files_{std::move(files)}, name_{std::move(name)}, retries_{std::move(retries)} {}

  using FSWritableFile::Append;
  io_status Append(const rocksdb::Slice& bytes, const io_options&, io_debug*) override {
    content_.append(bytes.data(), bytes.size());
    return io_status::OK();
  }
  io_status Close(const io_options&, io_debug*) override { return io_status::OK(); }
  io_status Flush(const io_options&, io_debug*) override { return io_status::OK(); }
  io_status Sync(const io_options&, io_debug*) override {
    return write_with(retries_, name_, [this] {
      return write_checked_file(*files_, without_folder(name_), content_);
    });
  }
  uint64_t GetFileSize(const io_options&, io_debug*) override { return content_.size(); }

private:
  const std::shared_ptr<directory> files_;
  const std::string name_;
  const retry_rule retries_;
  std::string content_;
};

class random_reader final : public rocksdb::FSRandomAccessFile {
public:
  explicit random_reader(std::unique_ptr<file> from) : from_{std::move(from)} {}

  io_status Read(uint64_t offset, size_t bytes, const io_options&, rocksdb::Slice* to, char* buffer,
                 io_debug*) const override {
    const auto count = from_->read_at(offset, std::as_writable_bytes(std::span{buffer, bytes}));
    *to = {buffer, count ? *count : 0};
    return count ? io_status::OK() : io_status::IOError(count.reason().what);
  }
  io_status Prefetch(uint64_t offset, size_t bytes, const io_options&, io_debug*) override {
    from_->begin_reading(offset, bytes);
    return io_status::OK();
  }

private:
  const std::unique_ptr<file> from_;
};

class appender final : public rocksdb::FSWritableFile {
public:
  appender(std::unique_ptr<file> to, std::string name, retry_rule retries)
    : to_{std::move(to)}, name_{std::move(name)}, retries_{std::move(retries)} {}

  using FSWritableFile::Append;
  io_status Append(const rocksdb::Slice& bytes, const io_options&, io_debug*) override {
    auto status = write_with(retries_, name_, [&] {
      return to_->write_at(size_, std::as_bytes(std::span{bytes.data(), bytes.size()}));
    });
    size_ += status.ok() ? bytes.size() : 0;
    return status;
  }
  io_status Close(const io_options&, io_debug*) override { return io_status::OK(); }
  io_status Flush(const io_options&, io_debug*) override { return io_status::OK(); }
  io_status Sync(const io_options&, io_debug*) override { return status_of(to_->sync()); }
  io_status RangeSync(uint64_t offset, uint64_t bytes, const io_options&, io_debug*) override {
    to_->begin_writing(offset, bytes);
    return io_status::OK();
  }
  uint64_t GetFileSize(const io_options&, io_debug*) override { return size_; }

private:
  const std::unique_ptr<file> to_;
  const std::string name_;
  const retry_rule retries_;
  uint64_t size_ = 0;
};

class only_folder final : public rocksdb::FSDirectory {
public:
  explicit only_folder(std::shared_ptr<directory> files) : files_{std::move(files)} {}

  io_status Fsync(const io_options&, io_debug*) override { return status_of(files_->sync()); }
  io_status Close(const io_options&, io_debug*) override { return io_status::OK(); }

private:
  const std::shared_ptr<directory> files_;
};

class rocks_files final : public rocksdb::FileSystem {
public:
  using path = const std::string&;
  using file_options = rocksdb::FileOptions;

  rocks_files(std::shared_ptr<directory> files, retry_rule retries,
              std::function<void(const error&)> on_failed_open, const std::atomic<bool>& is_closed)
    : files_{std::move(files)},
      retries_{std::move(retries)},
      on_failed_open_{std::move(on_failed_open)},
      is_closed_{is_closed} {}

  [[nodiscard]] const char* Name() const override { return "caucus"; }

  io_status NewSequentialFile(path name, const file_options&,
                              std::unique_ptr<rocksdb::FSSequentialFile>* to, io_debug*) override {
    auto text =
      is_manifest(name) ? read_checked_file(*files_, without_folder(name)) : read_text(name);
    if (!text)
      return failed_open(text.reason());
    *to = std::make_unique<text_reader>(*std::move(text));
    return io_status::OK();
  }
  io_status NewRandomAccessFile(path name, const file_options&,
                                std::unique_ptr<rocksdb::FSRandomAccessFile>* to,
                                io_debug*) override {
    auto opened = files_->open(without_folder(name));
    while (!opened && opened.reason().code == errc::no_space && retries_(name, opened.reason()))
      opened = files_->open(without_folder(name)); // A flush reads its file again.
    if (!opened)
      return failed_open(opened.reason());
    *to = std::make_unique<random_reader>(*std::move(opened));
    return io_status::OK();
  }
  io_status NewWritableFile(path name, const file_options&,
                            std::unique_ptr<rocksdb::FSWritableFile>* to, io_debug*) override {
    if (is_closed_)
      return io_status::IOError("the database is closed");
    if (is_manifest(name)) {
      *to = std::make_unique<manifest_writer>(files_, name, retries_);
      return io_status::OK();
    }
    return write_with(retries_, name, [&]() -> result<void> {
      auto made = files_->create(without_folder(name));
      if (!made)
        return made.reason();
      *to = std::make_unique<appender>(*std::move(made), name, retries_);
      return {};
    });
  }
  io_status FileExists(path name, const io_options& how, io_debug* debug) override {
    uint64_t unused = 0;
    auto status = GetFileSize(name, how, &unused, debug);
    return status.IsPathNotFound() ? io_status::NotFound(name) : status;
  }
  io_status GetFileSize(path name, const io_options&, uint64_t* to, io_debug*) override {
    const auto opened = files_->open(without_folder(name));
    const auto size = opened ? (*opened)->size() : opened.reason();
    *to = size ? *size : 0;
    return size ? io_status::OK() : failed_open(size.reason());
  }
  io_status GetChildren(path /*folder*/, const io_options&, std::vector<std::string>* to,
                        io_debug*) override {
    auto names = files_->list();
    if (!names)
      return failed_open(names.reason());
    *to = *std::move(names);
    return io_status::OK();
  }
  io_status DeleteFile(path name, const io_options&, io_debug*) override {
    return status_of(files_->remove(without_folder(name)));
  }
  io_status RenameFile(path from, path to, const io_options&, io_debug*) override {
    return write_with(retries_, to,
                      [&] { return files_->rename(without_folder(from), without_folder(to)); });
  }
  /// RocksDB links only the files that it adopts, and then deletes their old names.
  io_status LinkFile(path from, path to, const io_options& how, io_debug* debug) override {
    return RenameFile(from, to, how, debug);
  }

  // There is one folder, and one user of it.
  io_status NewDirectory(path, const io_options&, std::unique_ptr<rocksdb::FSDirectory>* to,
                         io_debug*) override {
    *to = std::make_unique<only_folder>(files_);
    return io_status::OK();
  }
  io_status CreateDir(path, const io_options&, io_debug*) override { return io_status::OK(); }
  io_status CreateDirIfMissing(path, const io_options&, io_debug*) override {
    return io_status::OK();
  }
  io_status DeleteDir(path, const io_options&, io_debug*) override { return io_status::OK(); }
  io_status IsDirectory(path, const io_options&, bool* to, io_debug*) override {
    *to = false;
    return io_status::OK();
  }
  io_status GetAbsolutePath(path name, const io_options&, std::string* to, io_debug*) override {
    *to = name;
    return io_status::OK();
  }
  io_status LockFile(path, const io_options&, rocksdb::FileLock** to, io_debug*) override {
    *to = &lock_;
    return io_status::OK();
  }
  io_status UnlockFile(rocksdb::FileLock*, const io_options&, io_debug*) override {
    return io_status::OK();
  }
  io_status GetFileModificationTime(path, const io_options&, uint64_t*, io_debug*) override {
    return io_status::NotSupported();
  }
  io_status GetTestDirectory(const io_options&, std::string*, io_debug*) override {
    return io_status::NotSupported();
  }

private:
  static bool is_manifest(path name) { return without_folder(name).starts_with("MANIFEST-"); }

  result<std::string> read_text(path name) {
    constexpr size_t text_bytes_max = size_t{64} << 10;
    std::string text(text_bytes_max, '\0');
    const auto opened = files_->open(without_folder(name));
    const auto count =
      opened ? (*opened)->read_at(0, std::as_writable_bytes(std::span{text})) : opened.reason();
    return count ? result{text.substr(0, *count)} : count.reason();
  }
  io_status failed_open(const error& why) {
    if (why.code != errc::not_found && why.code != errc::malformed)
      on_failed_open_(why);
    return status_of(why);
  }

  const std::shared_ptr<directory> files_;
  const retry_rule retries_;
  const std::function<void(const error&)> on_failed_open_;
  const std::atomic<bool>& is_closed_;
  rocksdb::FileLock lock_;
};

} // namespace

std::shared_ptr<rocksdb::FileSystem>
make_rocks_files(std::shared_ptr<directory> files, retry_rule retries,
                 std::function<void(const error&)> on_failed_open,
                 const std::atomic<bool>& is_closed) {
  return std::make_shared<rocks_files>(std::move(files), std::move(retries),
                                       std::move(on_failed_open), is_closed);
}

} // namespace caucus::persistence
