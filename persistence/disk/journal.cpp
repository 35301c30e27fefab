#include "persistence/disk/journal.hpp"

#include <cstdlib>
#include <string>
#include <sys/stat.h>
#include <unistd.h>

namespace caucus {

namespace {

/// The variable alone doesn't tell: a child with another output inherits it (systemd.exec(5)).
bool goes_to_journal() {
  const auto* stream = std::getenv("JOURNAL_STREAM");
  struct stat file {};
  return stream != nullptr && ::fstat(STDERR_FILENO, &file) == 0
         && stream == std::to_string(file.st_dev) + ':' + std::to_string(file.st_ino);
}

} // namespace

std::string_view journal_prefix(log_level level) {
  static const bool is_journal = goes_to_journal();
  if (!is_journal)
    return {};
  switch (level) {
    case log_level::trace:
    case log_level::debug: return "<7>";
    case log_level::info: return "<6>";
    case log_level::warning: return "<4>";
    case log_level::error: break;
  }
  return "<3>";
}

} // namespace caucus
