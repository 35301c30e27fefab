#pragma once

// Golden files of replicated actors (docs/internals/typed-values.md). They never change: a new
// format gets new files. CAUCUS_WRITE_GOLDEN=1 writes those that are missing.

#include <filesystem>
#include <fstream>
#include <vector>

namespace notebooks {

inline std::vector<std::byte> golden(const std::string& name, const std::vector<std::byte>& made) {
  const auto path = std::filesystem::path{CAUCUS_SOURCE_DIR} / "tests/unit/named/golden" / name;
  if (std::getenv("CAUCUS_WRITE_GOLDEN") != nullptr && !exists(path))
    std::ofstream{path, std::ios::binary}.write(reinterpret_cast<const char*>(made.data()),
                                                static_cast<std::streamsize>(made.size()));
  std::vector<std::byte> bytes(file_size(path));
  std::ifstream{path, std::ios::binary}.read(reinterpret_cast<char*>(bytes.data()),
                                             static_cast<std::streamsize>(bytes.size()));
  return bytes;
}

} // namespace notebooks
