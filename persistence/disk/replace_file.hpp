#pragma once

#include "persistence/disk/file.hpp"

namespace caucus::persistence {

/// Writes a small file so that a power loss leaves either its old content or `text`. The text goes
/// to `unfinished_name` first.
inline result<void> replace_file(directory& into, std::string_view name,
                                 std::string_view unfinished_name, std::string_view text) {
  const auto written = into.create(unfinished_name);
  if (!written)
    return written.reason();
  auto done = (*written)->write_at(0, std::as_bytes(std::span{text}));
  if (done)
    done = (*written)->sync();
  if (done)
    done = into.rename(unfinished_name, name);
  return done ? into.sync() : done;
}

/// The same in a directory on the real disk whose lock this process already holds.
result<void> replace_file(const std::string& path, std::string_view name, std::string_view text);

} // namespace caucus::persistence
