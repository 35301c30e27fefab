#pragma once

#include <CLI/CLI.hpp>
#include <caucus/options.hpp>

#include <cstdint>
#include <map>
#include <string>

namespace serving {

/// What a program that serves a replicated state is told.
struct serve_options {
  caucus::node_options node;
  caucus::endpoint client; ///< Where clients connect.
  /// Whether clients need no credentials, also on an address that other machines can reach.
  bool has_insecure_clients = false;
};

/// What was written on the command line of `serve`.
struct serve_line {
  caucus::node_options defaults; ///< Of the program.
  uint64_t id = 0;
  std::string cluster_file;
  std::string cluster_name;
  std::string members;
  std::string listen;
  std::string client;
  std::string data;
  std::string begin_anew;
  bool join = false;
  std::string join_at;
  std::string advertise;
  std::string restore;
  bool force_new_cluster = false;
  uint64_t force_again = 0;
  bool require_state = false;
  bool require_empty = false;
  std::string tls_cert;
  std::string tls_key;
  std::string tls_ca;
  bool tls_optional = false;
  bool insecure = false;
  bool insecure_clients = false;
  std::map<std::string, std::string> settings; ///< The texts for `set_option`, by name.
};

inline constexpr auto data_help =
  "directory for this node's state, created if missing; never use it for another node or cluster";

/// Adds an option that takes a text. `type` stands for it in the help, as `FILE` does.
CLI::Option* add_text(CLI::App& app, const char* name, const char* type, std::string& value,
                      const std::string& help);

/// Tells `app` the options of a node, whose values it writes into `line`. The options that a
/// program may spell in its own way aren't among them: `--id`, `--client`, `--data`.
void describe_node(CLI::App& app, serve_line& line);

/// For a port that the program opens: without a host, as in `:7777`, it is opened where the node
/// listens for its peers.
caucus::endpoint or_peer_host(caucus::endpoint address, const caucus::node_options& node);

/// Whether other machines can connect to this address. May wait for a name server.
bool is_reachable_from_elsewhere(const caucus::endpoint& address);

/// `group` is what a backup for `--restore` is of. Throws `std::invalid_argument` with a sentence
/// that names the option.
serve_options to_options(const serve_line& line, const CLI::App& app, const std::string& group);

} // namespace serving
