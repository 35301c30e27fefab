#pragma once

#include <CLI/CLI.hpp>
#include <caucus/options.hpp>

#include <string>
#include <vector>

namespace kv {

/// The options of other stores, which may come with `--cluster-config-path`. None of them stops a
/// start: each is obeyed, or gets a warning.
class foreign_options {
public:
  /// `words`: what the parser didn't know, `--NAME=VALUE` or `--NAME VALUE`.
  explicit foreign_options(const std::vector<std::string>& words);

  /// The directory `name` where the paths lead, unless the working directory has one with data.
  std::string take_data_directory(const std::string& name);
  /// Options that `app` has parsed win.
  void take_times(caucus::node_options& into, const CLI::App& app);

  /// For the data directory, and for each option that wasn't taken.
  [[nodiscard]] std::vector<std::string> warnings() const;

private:
  struct option {
    std::string written;
    std::string name;
    std::string value;
    bool is_taken = false;
    std::string why_ignored{}; ///< Empty: the option means nothing here.
  };

  /// The last one of that name with a value; null if there is none.
  option* find(std::string_view name);

  std::vector<option> options_;
  std::string directory_warning_;
};

} // namespace kv
