#pragma once

#include <CLI/CLI.hpp>
#include <caucus/options.hpp>

#include <string>
#include <vector>

namespace kv {

/// The options of other stores, which may accompany `--cluster-config-path` or `--join-mode`. None
/// of them prevents a start: each one is either applied or ignored with a warning.
class foreign_options {
public:
  /// `words`: the arguments that the parser didn't recognize, as `--NAME=VALUE` or `--NAME VALUE`.
  explicit foreign_options(const std::vector<std::string>& words);

  /// Chooses the data directory: the folder `name` below one of the given paths. If the working
  /// directory already has such a folder with data, that one stays in use.
  std::string take_data_directory(const std::string& name);
  /// Applies `--heartbeat` and `--api-timeout`, unless `app` has parsed our own equivalents.
  void take_timeouts(caucus::node_options& options, const CLI::App& app);

  /// A warning about the data directory, if any, and one for each option that was ignored.
  [[nodiscard]] std::vector<std::string> warnings() const;

private:
  struct option {
    std::string as_written;
    std::string name;
    std::string value;
    bool is_used = false;
    std::string ignore_reason{}; ///< Empty: the option means nothing here.
  };

  /// The last option of that name that has a value; null if there is none.
  option* find(std::string_view name);

  std::vector<option> options_;
  std::string directory_warning_;
};

} // namespace kv
