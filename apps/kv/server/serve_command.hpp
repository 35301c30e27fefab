#pragma once

#include "apps/kv/store_actor.hpp"
#include "apps/serving/client_port.hpp"
#include "apps/serving/serve_line.hpp"

namespace kv {

/// Of the store's group.
inline constexpr const char* group_name = "kv";

struct store_options {
  serving::serve_options serving;
  std::optional<caucus::endpoint> grpc; ///< Where clients of gRPC connect; none: nowhere.
  std::optional<store_limits> limits;   ///< For the whole cluster; none: as they are.
  uint64_t answer_bytes_max = uint64_t{256} << 20;
  bool is_pod = false; ///< `--join-mode=k8s`

  [[nodiscard]] std::vector<serving::client_address> for_clients() const;
};

/// One node of the store, until SIGTERM or SIGINT; a second one ends it at once. Returns the exit
/// status; a start that fails has said why in one line and written nothing.
int run_serve(const store_options& options);

} // namespace kv
