#pragma once

#include "apps/kv/server/serve_command.hpp"

namespace kv {

/// What was written on the command line of `serve`.
struct store_line {
  store_line();

  serving::serve_line node;
  std::string id = "1";
  std::string config; ///< A file.
  std::string grpc;
  uint64_t space_mib = 0;
  uint64_t history_mib = 0;
  uint64_t history_s = 0;
  uint64_t answer_mib = 0;

  std::string node_list; ///< A file.
  std::string join_mode;
  uint16_t api_port = 0;
  uint16_t rpc_port = 0;
  uint64_t election_timeout_ms = 0;
};

/// Tells `app` the options of `serve`, whose values it writes into `line`.
void describe_serve(CLI::App& app, store_line& line);

/// Reads the file of `--config` into `line` as well. Throws `std::invalid_argument` with a sentence
/// that names the option.
store_options to_options(store_line& line, CLI::App& app);

} // namespace kv
