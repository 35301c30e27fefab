#include "actors/storage/progress_file.hpp"

#include "actors/skips/execution_file.hpp"
#include "base/change_code.hpp"
#include "base/crc32c.hpp"

#include <array>
#include <charconv>
#include <cstddef>
#include <sys/stat.h>

namespace caucus {

namespace {

constexpr std::string_view progress_file_name = "progress";
constexpr uint64_t progress_bytes_max = uint64_t{64} << 20;

static_assert(sizeof(machine_progress) == 64
              && std::has_unique_object_representations_v<machine_progress>);

uint32_t checksum_of_slot(const machine_progress& x) {
  return crc32c(std::as_bytes(std::span{&x, 1}).first(offsetof(machine_progress, checksum)));
}

/// A code from the future is ignored, because it would switch the checks off for good.
uint32_t last_accepted_boot(const progress_file::setup& how, std::string_view prefix) {
  uint32_t last = 0;
  for (const auto& code : how.accepted_changes) {
    uint32_t boot = 0;
    if (code.starts_with(prefix))
      std::from_chars(code.data() + prefix.size(), code.data() + code.size(), boot);
    if (boot < how.boot)
      last = std::max(last, boot);
  }
  return last;
}

} // namespace

progress_file::progress_file(const setup& how)
  : boot_{how.boot}, program_{how.program}, directory_{how.directory} {
  load(how);
}

uint32_t progress_file::identify_program() {
  struct stat file {};
  if (::stat("/proc/self/exe", &file) != 0)
    return 0;
  const auto kernel_boot = skips::kernel_boot_id();
  const std::array<int64_t, 4> facts{file.st_size, file.st_mtim.tv_sec, file.st_mtim.tv_nsec,
                                     crc32c(std::as_bytes(std::span{kernel_boot}))};
  return crc32c(std::as_bytes(std::span{facts}));
}

std::string progress_file::replay_code() const {
  return std::string{change_code::replay} + std::to_string(boot_);
}

std::string progress_file::retry_code() const {
  return std::string{change_code::retry} + std::to_string(boot_);
}

void progress_file::load(const setup& how) {
  auto opened = directory_.lock()->open(progress_file_name);
  const auto size = opened ? (*opened)->size() : opened.reason();
  if (!size || *size > progress_bytes_max)
    return;
  file_ = *std::move(opened);
  slots_.resize(*size / sizeof(machine_progress));
  // A failed read shows in the checksums.
  static_cast<void>(file_->read_at(0, std::as_writable_bytes(std::span{slots_})));
  const auto accepted_boot = last_accepted_boot(how, change_code::replay);
  const auto retried_boot = last_accepted_boot(how, change_code::retry);
  for (size_t position = 0; position < slots_.size(); ++position) {
    auto& slot = slots_[position];
    if (slot.checksum != checksum_of_slot(slot) || !how.stored_groups.contains(slot.group)
        || !positions_.emplace(slot.group, position).second) {
      if (std::exchange(slot, {}).group != 0)
        write_slot(position);
      free_.push_back(position);
      continue;
    }
    if (slot.running_first != 0 && slot.running_first == slot.running_last) {
      slot.crashes = slot.fatal_index == slot.running_first ? slot.crashes + 1 : 1;
      slot.fatal_index = std::exchange(slot.running_first, 0);
      slot.running_last = 0;
    }
    if (slot.program != program_ || slot.boot <= retried_boot)
      slot.crashes = 0;
    if (slot.boot <= accepted_boot) {
      accepted_.emplace(slot.group, slot);
      slot.finished_index = 0;
    }
  }
}

machine_progress progress_file::find(uint64_t group) const {
  const std::lock_guard guard{mutex_};
  const auto found = positions_.find(group);
  return found == positions_.end() ? machine_progress{} : slots_[found->second];
}

std::optional<machine_progress> progress_file::take_accepted(uint64_t group) {
  const std::lock_guard guard{mutex_};
  const auto found = accepted_.extract(group);
  return found ? std::optional{found.mapped()} : std::nullopt;
}

void progress_file::update(uint64_t group, const std::function<void(machine_progress&)>& change) {
  std::unique_lock guard{mutex_};
  const auto [found, is_new] =
    positions_.try_emplace(group, free_.empty() ? slots_.size() : free_.back());
  if (is_new && free_.empty())
    slots_.emplace_back();
  else if (is_new)
    free_.pop_back();
  const auto position = found->second;
  slots_[position].group = group;
  change(slots_[position]);
  guard.unlock();
  write_slot(position);
}

void progress_file::forget(uint64_t group) {
  const std::lock_guard guard{mutex_};
  if (const auto found = positions_.extract(group)) {
    slots_[found.mapped()] = {};
    free_.push_back(found.mapped());
  }
}

void progress_file::write_slot(size_t position) {
  const std::lock_guard writing{file_mutex_};
  if (const auto directory = file_ ? nullptr : directory_.lock())
    if (auto created = directory->create(progress_file_name))
      file_ = *std::move(created);
  std::unique_lock guard{mutex_};
  auto slot = slots_[position];
  guard.unlock();
  slot.program = program_;
  slot.boot = boot_;
  slot.checksum = checksum_of_slot(slot);
  if (file_)
    static_cast<void>(file_->write_at(position * sizeof slot, std::as_bytes(std::span{&slot, 1})));
}

void progress_file::close() {
  const std::lock_guard writing{file_mutex_};
  directory_.reset();
  file_.reset();
}

} // namespace caucus
