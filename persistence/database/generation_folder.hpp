#pragma once

#include "persistence/disk/file.hpp"

#include <optional>
#include <set>

namespace caucus::persistence {

/// Nothing unless a database has made the file: an operator's `db-2027-01-10.tar` has none.
std::optional<uint64_t> generation_of_file(std::string_view name);
/// The files `db-NUMBER-NAME` of a data directory, as a folder with the files `NAME`. Once the
/// directory is closed, all calls fail with `stopping`.
std::shared_ptr<directory> make_generation_folder(std::weak_ptr<directory> in, uint64_t number);
result<std::set<uint64_t>> list_generations(const std::weak_ptr<directory>& in);

} // namespace caucus::persistence
