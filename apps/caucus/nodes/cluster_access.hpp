#pragma once

#include "actors/node/options/saved_text.hpp"
#include "base/endpoint.hpp"
#include "transport/tls/identity.hpp"

#include <vector>

namespace caucus_tool {

/// Where the nodes of a cluster are, and the certificate or token that opens their ports.
struct cluster_access {
  std::vector<caucus::endpoint> nodes{};
  caucus::tls::identity_files tls{}; ///< All empty: without TLS.
  bool is_guess = false;             ///< Nobody has said where the nodes are.
  std::string token_file{};          ///< Empty: no token is sent.

  /// Addresses between commas or spaces, also a node's list of members, `1=HOST:PORT,…`. Without a
  /// port they have that of the documents' examples.
  static caucus::result<std::vector<caucus::endpoint>> parse_nodes(std::string_view text);

  /// A file that people write: `NAME = VALUE` in each line, with the names of the options, or
  /// addresses alone. The error names the line. `folder`: of the file, for relative names in it.
  static caucus::result<cluster_access> parse(const caucus::saved_text& file,
                                              const std::string& folder);

  /// What the command line says goes first. Else the environment's `CAUCUS_NODES` names the nodes.
  /// The rest comes from the file, which is `config` or the user's own if there is one.
  static caucus::result<cluster_access> find(cluster_access line, const std::string& config);
};

} // namespace caucus_tool
