#pragma once

// `--join-mode=k8s`: a node that is a pod of a StatefulSet (ADR 0044).

#include "base/result.hpp"

#include <cstdint>
#include <string>
#include <string_view>

namespace kv {

/// The name that Kubernetes gives a pod of a StatefulSet: `SET-ORDINAL.SERVICE`.
struct pod_name {
  std::string stateful_set;
  uint64_t ordinal = 0;
  std::string service; ///< The headless Service through which the pods find each other.

  /// Accepts the fully qualified name, too.
  static caucus::result<pod_name> parse(std::string_view host);
  /// Looks the host name up, which finds the line that the kubelet has written to `/etc/hosts`.
  static caucus::result<pod_name> of_this_host();

  /// The value for `--advertise`.
  [[nodiscard]] std::string own_address(uint16_t port) const;
  /// The value for `--join-at`: the first three pods, which found the cluster.
  [[nodiscard]] std::string founders(uint16_t port) const;
};

/// The manifest's `preStop` hook creates this file in the data directory after the cluster has
/// removed the node, which happens when the StatefulSet is scaled down.
inline constexpr std::string_view left_cluster_file = "left-cluster";

/// Deletes the files of a node that has left its cluster, so that the pod joins as a new node when
/// the StatefulSet grows again. Does nothing without `left_cluster_file`. Returns whether it has
/// deleted them.
caucus::result<bool> discard_data_of_former_member(const std::string& directory);

} // namespace kv
