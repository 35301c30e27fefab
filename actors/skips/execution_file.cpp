#include "actors/skips/execution_file.hpp"

#include "persistence/disk/size_signal.hpp"

#include <array>
#include <fcntl.h>
#include <fstream>
#include <linux/magic.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <unistd.h>

namespace caucus::skips {

/// Takes the place of the first slot. The slots are exact only if every process since their
/// creation has kept them, in this very file and without a power failure.
struct execution_file::header {
  uint32_t format = 1;
  std::array<char, 36> kernel_boot{};
  uint64_t inode = 0;
  uint64_t directory_id = 0;
  uint64_t boot = 0;

  friend bool operator==(const header&, const header&) = default;
};

namespace {

/// A multiple of all common page sizes.
constexpr size_t mapped_chunk_bytes = size_t{64} << 10;

/// Where an overwrite needs new blocks, a full disk would end the process with `SIGBUS`.
bool overwrites_in_place(const std::string& directory) {
  struct statfs found {};
  return ::statfs(directory.c_str(), &found) == 0
         && (found.f_type == EXT4_SUPER_MAGIC || found.f_type == XFS_SUPER_MAGIC
             || found.f_type == TMPFS_MAGIC);
}

} // namespace

std::string kernel_boot_id() {
  std::string id;
  std::ifstream{"/proc/sys/kernel/random/boot_id"} >> id;
  return id;
}

execution_file::execution_file(const setup& how)
  : directory_id_{how.directory_id}, boot_{how.boot} {
  static_assert(sizeof(header) == 64 && sizeof(execution_slot) == 64);
  if (how.directory.empty() || !overwrites_in_place(how.directory) || kernel_boot_id().empty())
    return;
  path_ = how.directory + "/executed";
  const int descriptor = ::open(path_.c_str(), O_RDWR | O_CLOEXEC);
  if (descriptor < 0)
    return;
  if (!inherit(descriptor, how.stored_groups)) {
    ::unlink(path_.c_str());
    if (!chunks_.empty()) // They belong to the removed file, so a new one can't continue them.
      path_.clear();
  }
  ::close(descriptor);
}

execution_file::~execution_file() {
  for (auto* chunk : chunks_)
    ::munmap(chunk, mapped_chunk_bytes);
}

execution_file::header execution_file::expected_header(int descriptor, uint64_t boot) const {
  struct stat file {};
  ::fstat(descriptor, &file);
  header made{.inode = file.st_ino, .directory_id = directory_id_, .boot = boot};
  kernel_boot_id().copy(made.kernel_boot.data(), made.kernel_boot.size());
  return made;
}

bool execution_file::inherit(int descriptor, const std::set<uint64_t>& stored_groups) {
  header found;
  if (::pread(descriptor, &found, sizeof found, 0) != sizeof found
      || found != expected_header(descriptor, boot_ - 1))
    return false;
  for (auto chunks = ::lseek(descriptor, 0, SEEK_END) / off_t{mapped_chunk_bytes}; chunks > 0;
       --chunks) {
    const auto slots = map_next_chunk(descriptor);
    if (slots.empty())
      return false;
    for (auto& slot : slots)
      if (!stored_groups.contains(slot.group) || !inherited_.emplace(slot.group, &slot).second)
        release(slot);
  }
  return !chunks_.empty();
}

std::span<execution_slot> execution_file::map_next_chunk(int descriptor) {
  // Writing the chunk gives it blocks of its own, also if it was sparse or shared with a copy.
  const auto offset = static_cast<off_t>(chunks_.size() * mapped_chunk_bytes);
  std::vector<char> bytes(mapped_chunk_bytes);
  const auto write_chunk = [&] {
    const auto written = ::pwrite(descriptor, bytes.data(), bytes.size(), offset);
    return written < 0 ? errno : written < std::ssize(bytes) ? ENOSPC : 0;
  };
  if (::pread(descriptor, bytes.data(), bytes.size(), offset) < 0
      || persistence::without_size_signal(write_chunk) != 0)
    return {};
  auto* chunk =
    ::mmap(nullptr, mapped_chunk_bytes, PROT_READ | PROT_WRITE, MAP_SHARED, descriptor, offset);
  if (chunk == MAP_FAILED)
    return {};
  chunks_.push_back(chunk);
  const std::span slots{static_cast<execution_slot*>(chunk),
                        mapped_chunk_bytes / sizeof(execution_slot)};
  if (offset != 0)
    return slots;
  *static_cast<header*>(chunk) = expected_header(descriptor, boot_);
  return slots.subspan(1);
}

void execution_file::grow() {
  const auto flags = O_RDWR | O_CLOEXEC | (chunks_.empty() ? O_CREAT | O_EXCL : 0);
  const int descriptor = ::open(path_.c_str(), flags, S_IRUSR | S_IWUSR);
  if (descriptor < 0)
    return;
  for (auto& slot : map_next_chunk(descriptor))
    free_.push_back(&slot);
  ::close(descriptor);
}

execution_slot* execution_file::take_inherited(uint64_t group) {
  const std::lock_guard guard{mutex_};
  const auto found = inherited_.extract(group);
  return found ? found.mapped() : nullptr;
}

execution_slot* execution_file::allocate() {
  const std::lock_guard guard{mutex_};
  if (free_.empty() && !path_.empty())
    grow();
  if (free_.empty())
    return nullptr;
  auto* slot = free_.back();
  free_.pop_back();
  return slot;
}

void execution_file::release(execution_slot& slot) {
  const std::lock_guard guard{mutex_};
  slot.group = 0;
  free_.push_back(&slot);
}

} // namespace caucus::skips
