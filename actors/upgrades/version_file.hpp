#pragma once

#include "actors/upgrades/program_registry.hpp"
#include "persistence/disk/file.hpp"

namespace caucus::upgrades {

// The agreed versions in a node's data directory (docs/internals/typed-values.md). With them a
// program that is too old is refused before it opens a group. The file is only a copy: groups and
// peers have the same records.

inline constexpr std::string_view version_file_name = "versions";
/// The same for the layouts of the stored types.
inline constexpr std::string_view layout_file_name = "layouts";

/// A file of another founding counts as none. The error says why the file was ignored.
result<void> load_versions(persistence::directory& from, uint64_t founding, program_registry& into);
result<void> save_versions(persistence::directory& into, uint64_t founding,
                           const program_registry& from);

} // namespace caucus::upgrades
