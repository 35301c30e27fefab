#include "persistence/disk/origin_file.hpp"

#include "persistence/disk/file_system_id.hpp"

#include <fstream>

namespace caucus::persistence {

origin_file::origin_file(const std::string& directory) : path_{directory + "/origin"} {
  std::ifstream file{path_};
  std::string recorded;
  if (std::getline(file, recorded).good()) { // A crash may have left less than a line.
    const auto id = file_id(path_);
    is_copy_ = !id || *id != recorded;
  } else {
    accept_as_original();
  }
}

void origin_file::accept_as_original() {
  std::ofstream file{path_};
  if (const auto id = file_id(path_))
    file << *id << '\n';
  is_copy_ = false;
}

} // namespace caucus::persistence
