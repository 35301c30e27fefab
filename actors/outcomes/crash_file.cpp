#include "actors/outcomes/crash_file.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <fstream>

namespace caucus::outcomes {

namespace {

constexpr size_t crashes_max = 1000;

} // namespace

crash_report stored_crash::report() const {
  const auto unpadded = [](const text& x) {
    return std::string{x.begin(), std::ranges::find(x, '\0')};
  };
  return {unpadded(group), unpadded(actor), unpadded(message), fingerprint, checksum_of_program()};
}

crash_file::crash_file(const std::string& directory, uint32_t program)
  : path_{directory + "/crashed-calls"}, program_{program} {
  std::ifstream file{path_, std::ios::binary};
  for (stored_crash x; file.read(reinterpret_cast<char*>(&x), sizeof x);) {
    if (x.program == program
        && !std::ranges::contains(unreported_, x.fingerprint, &crash_report::fingerprint))
      unreported_.push_back(x.report());
    if (unreported_.size() > crashes_max)
      unreported_.erase(unreported_.begin());
  }
  is_empty_ = unreported_.empty();
  if (is_empty_)
    ::unlink(path_.c_str());
}

stored_crash crash_file::append(const running_call& call) const noexcept {
  stored_crash stored{call.fingerprint(), program_};
  call.group.copy(stored.group.data(), stored.group.size());
  call.actor.copy(stored.actor.data(), stored.actor.size());
  call.message.copy(stored.message.data(), stored.message.size());
  const int file =
    ::open(path_.c_str(), O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, S_IRUSR | S_IWUSR);
  [[maybe_unused]] const auto written = ::write(file, &stored, sizeof stored);
  ::close(file);
  return stored;
}

std::vector<crash_report> crash_file::unreported(std::string_view group) const {
  const std::lock_guard guard{mutex_};
  auto found = unreported_;
  std::erase_if(found, [&](const auto& x) { return !group.empty() && x.group != group; });
  return found;
}

void crash_file::adopt(crash_report report) {
  if (report.program != checksum_of_program())
    return;
  const std::lock_guard guard{mutex_};
  if (unreported_.size() < crashes_max
      && !std::ranges::contains(unreported_, report.fingerprint, &crash_report::fingerprint))
    unreported_.push_back(std::move(report));
  is_empty_ = false;
}

void crash_file::note_reported(uint64_t fingerprint) {
  const std::lock_guard guard{mutex_};
  if (std::erase_if(unreported_, [&](const auto& x) { return x.fingerprint == fingerprint; }) == 0
      || !unreported_.empty())
    return;
  is_empty_ = true;
  ::unlink(path_.c_str());
}

} // namespace caucus::outcomes
