#include "persistence/database/rocks_files.hpp"

#include "persistence/database/scratch_files.hpp"
#include "persistence/disk/scratch_directory.hpp"

#include <map>
#include <mutex>

namespace caucus::persistence {

namespace {

using io_debug = rocksdb::IODebugContext;
using io_options = rocksdb::IOOptions;
using io_status = rocksdb::IOStatus;

/// Each failure counts as a lack of room, because no such file is needed yet.
io_status write_with(const retry_rule& retries, const std::string& name,
                     const std::function<result<void>()>& attempt) {
  auto done = attempt();
  while (!done && retries(name, done.reason()))
    done = attempt();
  return done ? io_status::OK() : io_status::NoSpace(done.reason().what);
}

struct rocks_file {
  std::unique_ptr<file> content;
  std::atomic<uint64_t> size{0};

  io_status read(uint64_t offset, size_t bytes, rocksdb::Slice* to, char* buffer) const {
    const auto count = content->read_at(offset, std::as_writable_bytes(std::span{buffer, bytes}));
    *to = {buffer, count ? *count : 0};
    return count ? io_status::OK() : io_status::IOError(count.reason().what);
  }
};
using rocks_file_ptr = std::shared_ptr<rocks_file>;

class sequential_reader final : public rocksdb::FSSequentialFile {
public:
  explicit sequential_reader(rocks_file_ptr from) : from_{std::move(from)} {}

  io_status Read(size_t bytes, const io_options&, rocksdb::Slice* to, char* buffer,
                 io_debug*) override {
    auto status = from_->read(offset_, bytes, to, buffer);
    offset_ += to->size();
    return status;
  }
  io_status Skip(uint64_t bytes) override {
    offset_ += bytes;
    return io_status::OK();
  }

private:
  const rocks_file_ptr from_;
  uint64_t offset_ = 0;
};

class random_reader final : public rocksdb::FSRandomAccessFile {
public:
  explicit random_reader(rocks_file_ptr from) : from_{std::move(from)} {}

  io_status Read(uint64_t offset, size_t bytes, const io_options&, rocksdb::Slice* to, char* buffer,
                 io_debug*) const override {
    return from_->read(offset, bytes, to, buffer);
  }
  io_status Prefetch(uint64_t offset, size_t bytes, const io_options&, io_debug*) override {
    from_->content->begin_reading(offset, bytes);
    return io_status::OK();
  }

private:
  const rocks_file_ptr from_;
};

class appender final : public rocksdb::FSWritableFile {
public:
  appender(rocks_file_ptr to, std::string name, retry_rule retries)
    : to_{std::move(to)}, name_{std::move(name)}, retries_{std::move(retries)} {}

  using FSWritableFile::Append;
  io_status Append(const rocksdb::Slice& bytes, const io_options&, io_debug*) override {
    auto status = write_with(retries_, name_, [&] {
      return to_->content->write_at(to_->size,
                                    std::as_bytes(std::span{bytes.data(), bytes.size()}));
    });
    to_->size += status.ok() ? bytes.size() : 0;
    return status;
  }
  io_status Close(const io_options&, io_debug*) override { return io_status::OK(); }
  io_status Flush(const io_options&, io_debug*) override { return io_status::OK(); }
  /// No start reads these files.
  io_status Sync(const io_options&, io_debug*) override { return io_status::OK(); }
  uint64_t GetFileSize(const io_options&, io_debug*) override { return to_->size; }

private:
  const rocks_file_ptr to_;
  const std::string name_;
  const retry_rule retries_;
};

class only_folder final : public rocksdb::FSDirectory {
public:
  io_status Fsync(const io_options&, io_debug*) override { return io_status::OK(); }
  io_status Close(const io_options&, io_debug*) override { return io_status::OK(); }
};

class rocks_files final : public rocksdb::FileSystem {
public:
  using path = const std::string&;
  using file_options = rocksdb::FileOptions;

  rocks_files(std::weak_ptr<directory> disk, retry_rule retries)
    : disk_{std::move(disk)}, retries_{std::move(retries)} {}

  [[nodiscard]] const char* Name() const override { return "caucus"; }

  io_status NewSequentialFile(path name, const file_options&,
                              std::unique_ptr<rocksdb::FSSequentialFile>* to, io_debug*) override {
    return with_file(name, [to](auto& x) { *to = std::make_unique<sequential_reader>(x); });
  }
  io_status NewRandomAccessFile(path name, const file_options&,
                                std::unique_ptr<rocksdb::FSRandomAccessFile>* to,
                                io_debug*) override {
    return with_file(name, [to](auto& x) { *to = std::make_unique<random_reader>(x); });
  }
  io_status NewWritableFile(path name, const file_options&,
                            std::unique_ptr<rocksdb::FSWritableFile>* to, io_debug*) override {
    const auto made = std::make_shared<rocks_file>();
    auto status = write_with(retries_, name, [&]() -> result<void> {
      // The other files are small, and RocksDB couldn't go on after a failure to write them.
      auto content =
        name.ends_with(".sst") ? make_scratch_file(disk_) : scratch_directory{}.create(name);
      if (!content)
        return content.reason();
      made->content = *std::move(content);
      return {};
    });
    if (!status.ok())
      return status;
    *to = std::make_unique<appender>(made, name, retries_);
    const std::lock_guard guard{mutex_};
    files_.insert_or_assign(name, made);
    return io_status::OK();
  }
  io_status FileExists(path name, const io_options&, io_debug*) override {
    return with_file(name, [](auto&) {}).ok() ? io_status::OK() : io_status::NotFound(name);
  }
  io_status GetFileSize(path name, const io_options&, uint64_t* to, io_debug*) override {
    return with_file(name, [to](auto& x) { *to = x->size; });
  }
  io_status GetChildren(path /*folder*/, const io_options&, std::vector<std::string>* to,
                        io_debug*) override {
    to->clear();
    const std::lock_guard guard{mutex_};
    for (const auto& [name, unused] : files_)
      to->push_back(name.substr(name.rfind('/') + 1));
    return io_status::OK();
  }
  io_status DeleteFile(path name, const io_options&, io_debug*) override {
    rocks_file_ptr last; // Freeing its blocks may take long, so that happens outside the lock.
    return with_file(name, [&](auto& x) {
      last = x;
      files_.erase(name);
    });
  }
  io_status LinkFile(path from, path to, const io_options&, io_debug*) override {
    return with_file(from, [&](auto& x) { files_.insert_or_assign(to, x); });
  }
  io_status RenameFile(path from, path to, const io_options& how, io_debug* debug) override {
    auto linked = LinkFile(from, to, how, debug);
    return linked.ok() ? DeleteFile(from, how, debug) : linked;
  }

  // There is one folder, and one user of it.
  io_status NewDirectory(path, const io_options&, std::unique_ptr<rocksdb::FSDirectory>* to,
                         io_debug*) override {
    *to = std::make_unique<only_folder>();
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
  io_status with_file(path name, const auto& use) {
    const std::lock_guard guard{mutex_};
    const auto found = files_.find(name);
    if (found == files_.end())
      return io_status::PathNotFound(name);
    use(found->second);
    return io_status::OK();
  }

  const std::weak_ptr<directory> disk_;
  const retry_rule retries_;
  rocksdb::FileLock lock_;
  std::mutex mutex_;
  std::map<std::string, rocks_file_ptr> files_;
};

} // namespace

std::shared_ptr<rocksdb::FileSystem> make_rocks_files(std::weak_ptr<directory> disk,
                                                      retry_rule retries) {
  return std::make_shared<rocks_files>(std::move(disk), std::move(retries));
}

} // namespace caucus::persistence
