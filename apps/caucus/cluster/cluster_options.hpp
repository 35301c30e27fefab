#pragma once

#include "apps/caucus/command.hpp"
#include "apps/caucus/nodes/cluster_client.hpp"

namespace caucus_tool {

struct workflow_options {
  std::vector<std::string> statuses;
  uint64_t limit = 20; ///< For each kind and status.
  std::optional<uint64_t> first_event;
  std::string action; ///< Empty: the workflow is only shown.
  uint64_t step = 0;
  std::string result = "null";
  bool is_forced = false;
};

/// The parsed arguments of a command that contacts the cluster. The first block of members is
/// common to these commands; each command uses a few of the others.
struct cluster_options {
  std::string nodes;
  std::string config;
  caucus::tls::identity_files tls;
  std::string token_file;
  std::string user;
  uint64_t timeout_ms = 10'000;
  bool as_json = false;

  std::string group;
  uint64_t node = 0;  ///< 0 if no node was named.
  std::string member; ///< ID=HOST:PORT
  bool as_learner = false;
  std::optional<uint64_t> expected_configuration;
  bool only_unhealthy = false;
  bool selects_all = false;
  std::vector<std::string> files; ///< Paths of files or directories.
  std::string despite_cluster;    ///< ID,…
  bool may_replace = false;
  bool is_confirmed = false;
  bool is_dry_run = false;
  bool recovers_catalog = false;
  bool no_wait = false;
  bool waits = false;
  bool reserves = false;
  uint64_t reserved_seconds = 60;
  bool cancels = false;
  bool accepts_partial = false;
  bool refills_indexes = false;
  std::string members;
  std::string level;
  uint64_t replicas = 0;
  std::vector<uint64_t> replica_nodes; ///< The ids given with `--on`.
  std::vector<std::string> settings;   ///< NAME=NUMBER
  uint64_t dead_letter_id = 0;         ///< 0 if no dead letter was named.
  std::string destination;
  std::optional<std::string> receiver; ///< Of webhooks.
  std::string cursor = "now";
  std::string feed; ///< on, off, or empty
  uint64_t feed_seconds = 0;
  uint64_t feed_changes = 0;
  uint64_t feed_bytes = 0;
  std::string actor; ///< KIND/NAME
  std::string message;
  std::optional<std::string> arguments; ///< JSON text, or `-` for standard input.
  std::optional<std::string> idempotency_key;
  bool watches = false;
  uint16_t console_port = 0; ///< 0: any free port.
  bool no_browser = false;
  bool releases_calls = false;
  bool retries = false;
  bool discards = false;
  bool pauses = false;
  bool resumes = false;
  bool is_anywhere = false;
  bool deletes_offered = false;
  workflow_options workflow;
  std::string zone;
  std::vector<std::string> unset; ///< The names of the settings to reset.

  /// Creates a client with the configured addresses and credentials. Throws `failure` with exit
  /// status 2 if they are invalid.
  [[nodiscard]] cluster_client make_client() const;
  /// Returns `/v1/groups/NAME` for `group`, percent-encoded.
  [[nodiscard]] std::string group_path() const;
};

/// Converts an error to a `failure` with exit status 1 if nothing was executed, or 3 if the outcome
/// is unknown.
failure failure_of(const caucus::error& reason);

/// Returns the value, or throws the `failure` that corresponds to the error.
template <class T>
T value_or_throw(caucus::result<T> outcome) {
  if (outcome)
    return *std::move(outcome);
  throw failure_of(outcome.reason());
}

} // namespace caucus_tool
