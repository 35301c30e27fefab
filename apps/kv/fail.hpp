#pragma once

#include "base/printable.hpp"
#include "base/secret_text.hpp"
#include "persistence/disk/journal.hpp"

#include <iostream>
#include <string>

namespace kv {

inline caucus::error option_error(std::string what) {
  return {caucus::errc::invalid_option, std::move(what)};
}

/// Prints an error message. @returns the exit status for a failed command.
inline int fail(const std::string& message) {
  std::cerr << caucus::journal_prefix(caucus::log_level::error)
            << "caucus-kv: " << caucus::printable_lines(caucus::without_secrets(message))
            << std::endl;
  return 1;
}

inline void warn(const std::string& message) {
  std::cerr << std::string{caucus::journal_prefix(caucus::log_level::warning)}
                 + "caucus-kv: " + caucus::printable(caucus::without_secrets(message)) + '\n';
}

} // namespace kv
