#pragma once

#include "persistence/disk/file.hpp"

#include <functional>

namespace kv {

/// The backup that a data directory begins with. It exists until the node has loaded it.
inline constexpr std::string_view prepared_backup_file = "import.backup";
/// Exists while an import runs, so that a start after a crash doesn't begin with an empty store.
inline constexpr std::string_view unfinished_import_file = "import.unfinished";
/// Identifies the imported file, so that a restart with `restore` recognizes it. It stays.
inline constexpr std::string_view import_source_file = "import.source";

/// A locked data directory that an import writes to.
class import_directory {
public:
  /// Makes the directory if it is absent.
  static caucus::result<import_directory> open(const std::string& path);

  [[nodiscard]] caucus::persistence::directory& files() const noexcept { return *files_; }
  /// Whether a node has stored anything here. A start that failed early may have left an empty log.
  [[nodiscard]] caucus::result<bool> has_node_state() const;
  /// The content of `import_source_file`, or an empty string.
  [[nodiscard]] std::string source() const;

  /// Runs an import. `write_backup` must call `set_source` and then write `prepared_backup_file`.
  /// After a failure, the directory is as it was before `open`, and this object must not be used.
  caucus::result<void> run(const std::function<caucus::result<void>()>& write_backup);
  caucus::result<void> set_source(std::string_view text) { return write(import_source_file, text); }

private:
  import_directory() = default;

  caucus::result<void> write(std::string_view name, std::string_view text);
  caucus::result<void> begin();
  void undo();

  std::unique_ptr<caucus::persistence::directory> files_;
  bool has_existed_ = false;
  bool had_lock_file_ = false;
  bool was_unfinished_ = false;
};

} // namespace kv
