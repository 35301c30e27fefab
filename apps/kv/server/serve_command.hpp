#pragma once

#include "apps/kv/store_actor.hpp"
#include "apps/serving/client_port.hpp"
#include "apps/serving/serve_line.hpp"

namespace kv {

/// The name of the store's Raft group.
inline constexpr const char* group_name = "kv";

struct store_options {
  serving::serve_options serving;
  std::optional<caucus::endpoint> grpc; ///< Without it, the node serves no gRPC.
  std::optional<store_limits> limits;   ///< Replace the whole cluster's limits, if set.
  uint64_t answer_bytes_max = uint64_t{256} << 20;
  bool is_pod = false; ///< `--join-mode=k8s`

  [[nodiscard]] std::vector<serving::client_address> for_clients() const;
};

/// Runs one node of the store until SIGTERM or SIGINT. A second signal ends the process at once.
/// Returns the exit status. A start that fails prints the reason in one line.
int run_serve(const store_options& options);

} // namespace kv
