#pragma once

#include "apps/caucus/command.hpp"
#include "apps/caucus/nodes/cluster_client.hpp"

namespace caucus_tool {

/// What was written on the command line of a command that asks the nodes.
struct cluster_line {
  std::string nodes;
  std::string config;
  caucus::tls::identity_files tls;
  std::string token_file;
  uint64_t timeout_ms = 10'000;
  bool as_json = false;

  std::string group;
  uint64_t node = 0;  ///< 0: none was named.
  std::string member; ///< ID=HOST:PORT
  bool as_learner = false;
  std::optional<uint64_t> expected_configuration;
  bool only_trouble = false;
  bool lists_all = false;
  std::vector<std::string> files; ///< Or directories.
  bool may_replace = false;
  bool is_confirmed = false;
  bool is_dry_run = false;
  bool is_about_catalog = false;
  bool returns_at_once = false;
  bool waits = false;
  std::string members;
  std::string level;
  uint64_t replicas = 0;
  std::vector<uint64_t> places;
  std::vector<std::string> settings; ///< NAME=NUMBER
  uint64_t dead_letter = 0;          ///< 0: none was named.
  std::string actor;                 ///< KIND/NAME
  std::string message;
  std::optional<std::string> arguments; ///< JSON, or `-`.
  std::optional<std::string> idempotency_key;
  bool watches = false;
  bool retries = false;
  bool discards = false;
  bool pauses = false;
  bool resumes = false;
  bool is_anywhere = false;
  std::string zone;
  std::vector<std::string> unset;

  /// Throws `failure`, as the others here.
  [[nodiscard]] cluster_client open() const;
  /// `/v1/groups/NAME`
  [[nodiscard]] std::string group_path() const;
};

/// The end of a command: 1 if nothing was executed, 3 if nobody knows.
failure failure_of(const caucus::error& reason);

/// The answer, or the end of the command.
template <class T>
T or_fail(caucus::result<T> told) {
  if (told)
    return *std::move(told);
  throw failure_of(told.reason());
}

} // namespace caucus_tool
