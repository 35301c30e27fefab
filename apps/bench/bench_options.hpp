#pragma once

#include "caucus/options.hpp"

#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace caucus::bench {

struct bench_options {
  std::vector<uint64_t> clients{1, 64, 256, 1000};
  uint64_t payload_bytes = 256;
  uint64_t seconds = 10;
  uint64_t nodes = 3;
  uint64_t rounds = 20;
  uint64_t bytes = uint64_t{1} << 30; ///< Of the log that is recovered or freed, of the snapshot.
  uint64_t groups = 0; ///< Of each node; for the hidden `node` command 0: the one, "bench".
  uint64_t actors = 0; ///< Named actors; for the hidden `node` command not 0: it runs some.
  uint64_t rate = 200; ///< Commands a second, of clients that ask at a pace.
  std::string state = "shared"; ///< What a snapshot is made of: `shared`, `map` or `sized`.
  std::string data;             ///< The runs make their own directories in it.
  bool json = false;
  bool is_busy = false;          ///< All groups have a client while a node is killed.
  bool keep = false;             ///< Leaves directories and logs of the nodes behind.
  bool has_named_groups = false; ///< The nodes' groups are opened by name.
  bool compresses = false;       ///< Usually off: commands of one letter would never fill a log.
  /// For nodes in this process. Without leases, busy groups can omit heartbeats.
  bool has_leases = true;
  std::vector<std::pair<std::string, std::string>> node; ///< `--NAME VALUE` for all nodes.
  std::string tls_cert; ///< Of all nodes and clients, with the other two.
  std::string tls_key;
  std::string tls_ca;

  uint64_t id = 0;     ///< Of the hidden `node` command.
  std::string members; ///< Of the hidden `node` command.
};

/// Changes the defaults in `options`. Returns nothing if it has printed the help. A failure is one
/// line that names the option.
std::optional<bench_options> parse_command_line(int argc, char** argv, bench_options options);

/// The options of a node, without its id, members and directory.
node_options make_node_options(const bench_options& from);

} // namespace caucus::bench
