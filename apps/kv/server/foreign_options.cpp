#include "apps/kv/server/foreign_options.hpp"

#include "apps/serving/whole_number.hpp"
#include "base/secret_text.hpp"
#include "persistence/log/has_log.hpp"

#include <algorithm>
#include <array>
#include <filesystem>

namespace kv {

namespace {

namespace fs = std::filesystem;

struct path_option {
  std::string_view name;
  bool may_be_file;
};

/// These paths may be separate volumes. All data go below the first one that is given.
constexpr std::array<path_option, 4> path_options{{{"--log-entry-path", false},
                                                   {"--snapshot-path", false},
                                                   {"--raft-state-path", true},
                                                   {"--log-metadata-path", true}}};

fs::path directory_of(const fs::path& path, bool may_be_file) {
  std::error_code ignored;
  const bool is_file = fs::exists(path, ignored) ? !fs::is_directory(path, ignored)
                                                 : may_be_file && path.has_extension();
  return is_file ? path.parent_path() : path;
}

} // namespace

foreign_options::foreign_options(const std::vector<std::string>& words) {
  bool awaits_value = false;
  for (const auto& word : words) {
    const auto sign = word.find('=');
    if (word.starts_with('-'))
      options_.push_back(
        {word, word.substr(0, sign), sign == word.npos ? "" : word.substr(sign + 1)});
    else if (awaits_value)
      options_.back().value = word;
    else
      options_.push_back({word, word, ""});
    awaits_value = word.starts_with('-') && sign == word.npos;
  }
}

foreign_options::option* foreign_options::find(std::string_view name) {
  const auto found = std::find_if(options_.rbegin(), options_.rend(), [name](const option& given) {
    return given.name == name && !given.value.empty();
  });
  return found == options_.rend() ? nullptr : &*found;
}

std::string foreign_options::take_data_directory(const std::string& name) {
  std::vector<fs::path> candidates;
  for (const auto& [option_name, may_be_file] : path_options)
    if (auto* given = find(option_name)) {
      given->is_used = true;
      candidates.push_back(directory_of(given->value, may_be_file) / name);
    }
  if (candidates.empty())
    return name;
  const auto in_use =
    std::find_if(candidates.begin(), candidates.end(), caucus::persistence::has_log);
  if (in_use == candidates.end() && caucus::persistence::has_log(name)) {
    directory_warning_ =
      "the data stay in ./" + name
      + ", outside the paths that are given: stop the node, and move that directory to "
      + candidates.front().string();
    return name;
  }
  auto chosen = (in_use == candidates.end() ? candidates.front() : *in_use).string();
  std::error_code ignored; // The node's start reports a directory that can't be created.
  fs::create_directories(fs::path{chosen}.parent_path(), ignored);
  if (candidates.size() > 1)
    directory_warning_ =
      "all data are kept in one directory, " + chosen + "; the other paths stay unused";
  return chosen;
}

void foreign_options::take_timeouts(caucus::node_options& options, const CLI::App& app) {
  const auto take = [&](std::string_view name, std::string_view own_name, uint64_t unit_ms) {
    auto* given = find(name);
    if (given == nullptr)
      return;
    const auto own = "--" + std::string{own_name};
    const auto ms = serving::parse_whole_number<uint64_t>(given->value);
    if (!ms || app.count(own) > 0) {
      given->ignore_reason = ms ? own + " is given" : "expected a number of milliseconds";
      return;
    }
    auto changed = options;
    // The heartbeat interval is rounded down to whole ticks.
    auto done = caucus::set_option(changed, own_name, std::to_string(*ms / unit_ms));
    if (done)
      done = caucus::validate(changed);
    given->is_used = done.ok();
    if (done)
      options = std::move(changed);
    else
      given->ignore_reason = done.reason().what;
  };
  take("--heartbeat", "heartbeat-ticks", options.tick_ms);
  take("--api-timeout", "proposal-timeout-ms", 1);
}

std::vector<std::string> foreign_options::warnings() const {
  std::vector<std::string> lines;
  if (!directory_warning_.empty())
    lines.push_back(directory_warning_);
  for (const auto& given : options_) {
    const bool is_path =
      std::any_of(path_options.begin(), path_options.end(),
                  [&](const path_option& path) { return path.name == given.name; });
    const auto reason =
      is_path && !given.value.empty() ? "--data says where the data are" : given.ignore_reason;
    if (!given.is_used)
      lines.push_back(reason.empty() ? caucus::shown_word(given.as_written)
                                         + " means nothing here and is ignored"
                                     : given.as_written + " is ignored: " + reason);
  }
  return lines;
}

} // namespace kv
