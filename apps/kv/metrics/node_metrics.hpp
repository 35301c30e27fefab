#pragma once

#include "actors/messages/duration_histogram.hpp"

#include <map>
#include <string>

namespace kv {

/// Repeats those of a node's metrics under etcd's names that mean the same there. Not thread-safe.
class node_metrics_translator {
public:
  /// `node_metrics` is the text of the node's own page. The node knows only the current round-trip
  /// time to each peer, so each call adds one measurement to etcd's histogram.
  std::string translate(std::string_view node_metrics);

private:
  /// Indexed by the peer's label. Has only the peers of the last call.
  std::map<std::string, caucus::duration_histogram> round_trips_;
};

} // namespace kv
