#pragma once

#include "apps/kv/client/client_target.hpp"

namespace kv {

/// The options of the client commands. Each command returns the exit status: 0 for success, 1 if
/// the request was refused or failed, 3 if the outcome is unknown.
struct client_options {
  client_target target;
  bool is_prefix = false; ///< Selects all keys that begin with the given key.
  bool as_json = false;   ///< Prints one JSON object per line instead of a table.
  bool is_raw = false;    ///< Prints only the bytes of the values.
};

int run_put(const client_options& options, const std::string& key, const std::string& value);
/// Returns 1 if there is no such key.
int run_get(const client_options& options, const std::string& key);
int run_delete(const client_options& options, const std::string& key);
/// Prints each change until the process ends, and resumes on another node if the connection is
/// lost. Starts at `revision`, or with the next change if that is 0.
int run_watch(const client_options& options, const std::string& key, int64_t revision);
int run_status(const client_options& options);
int run_snapshot(const client_options& options);
/// Writes the store's state to a backup file, which `caucus-kv restore` can read.
int run_backup(const client_options& options, const std::string& path, bool may_replace);

} // namespace kv
