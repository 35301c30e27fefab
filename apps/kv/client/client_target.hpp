#pragma once

#include <caucus/types.hpp>

#include <chrono>
#include <string>
#include <vector>

namespace kv {

struct node_url {
  caucus::endpoint address;
  bool is_encrypted = false;
};

/// The nodes that a client command asks, and how it proves who it is.
struct client_target {
  std::vector<node_url> nodes;
  std::chrono::milliseconds timeout{10'000};
  std::string ca_file;   ///< If empty, the system's authorities are trusted.
  std::string cert_file; ///< If empty, the client shows no certificate.
  std::string key_file;
  std::string user; ///< If empty, the client doesn't log in.
  std::string password;
};

/// Sets `target.nodes` from the value of `--nodes`. With `ca_file` or `cert_file`, all nodes are
/// encrypted. Throws `std::invalid_argument`.
void set_nodes(client_target& target, std::string_view list);

/// Sets the user and the password from `NAME:PASSWORD`, or from `NAME` and the variable
/// `CAUCUS_KV_PASSWORD`. Throws `std::invalid_argument`.
void set_user(client_target& target, const std::string& text);

} // namespace kv
