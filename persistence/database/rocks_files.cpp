#include "persistence/database/rocks_files.hpp"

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

io_status read_file(file& from, uint64_t offset, size_t bytes, rocksdb::Slice* to, char* buffer) {
  const auto count = from.read_at(offset, std::as_writable_bytes(std::span{buffer, bytes}));
  *to = {buffer, count ? *count : 0};
  return count ? io_status::OK() : io_status::IOError(count.reason().what);
}

class sequential_reader final : public rocksdb::FSSequentialFile {
public:
  explicit sequential_reader(std::unique_ptr<file> from) : from_{std::move(from)} {}

  io_status Read(size_t bytes, const io_options&, rocksdb::Slice* to, char* buffer,
                 io_debug*) override {
    auto status = read_file(*from_, offset_, bytes, to, buffer);
    offset_ += to->size();
    return status;
  }
  io_status Skip(uint64_t bytes) override {
    offset_ += bytes;
    return io_status::OK();
  }

private:
  const std::unique_ptr<file> from_;
  uint64_t offset_ = 0;
};

class random_reader final : public rocksdb::FSRandomAccessFile {
public:
  explicit random_reader(std::unique_ptr<file> from) : from_{std::move(from)} {}

  io_status Read(uint64_t offset, size_t bytes, const io_options&, rocksdb::Slice* to, char* buffer,
                 io_debug*) const override {
    return read_file(*from_, offset, bytes, to, buffer);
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

  rocks_files(std::shared_ptr<directory> files, retry_rule retries)
    : files_{std::move(files)}, retries_{std::move(retries)} {}

  [[nodiscard]] const char* Name() const override { return "caucus"; }

  io_status NewSequentialFile(path name, const file_options&,
                              std::unique_ptr<rocksdb::FSSequentialFile>* to, io_debug*) override {
    return open_as<sequential_reader>(name, *to);
  }
  io_status NewRandomAccessFile(path name, const file_options&,
                                std::unique_ptr<rocksdb::FSRandomAccessFile>* to,
                                io_debug*) override {
    return open_as<random_reader>(name, *to);
  }
  io_status NewWritableFile(path name, const file_options&,
                            std::unique_ptr<rocksdb::FSWritableFile>* to, io_debug*) override {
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
    return size ? io_status::OK() : status_of(size.reason());
  }
  io_status GetChildren(path /*folder*/, const io_options&, std::vector<std::string>* to,
                        io_debug*) override {
    auto names = files_->list();
    if (!names)
      return io_status::IOError(names.reason().what);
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
  static std::string without_folder(path name) { return name.substr(name.rfind('/') + 1); }

  template <class Reader>
  io_status open_as(path name, auto& to) {
    auto opened = files_->open(without_folder(name));
    if (!opened)
      return status_of(opened.reason());
    to = std::make_unique<Reader>(*std::move(opened));
    return io_status::OK();
  }

  const std::shared_ptr<directory> files_;
  const retry_rule retries_;
  rocksdb::FileLock lock_;
};

} // namespace

std::shared_ptr<rocksdb::FileSystem> make_rocks_files(std::shared_ptr<directory> files,
                                                      retry_rule retries) {
  return std::make_shared<rocks_files>(std::move(files), std::move(retries));
}

} // namespace caucus::persistence
