#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace caucus::cluster {

/// An encoded call or answer.
struct rpc_payload {
  uint64_t number = 0; ///< Of the call.
  bool is_answer = false;
  std::string bytes{};
};

/// Cuts a payload into parts that fit into the smallest frame (docs/internals/wire-format.md).
std::vector<std::string> to_parts(const rpc_payload& whole);

/// Puts parts together. Each peer sends one payload after the other. Pure.
class part_collector {
public:
  /// The payload, if this was its last part. If a part was lost, the caller's timeout ends the
  /// call.
  std::optional<rpc_payload> take(uint64_t from, std::string_view part);

private:
  std::map<uint64_t, std::pair<rpc_payload, uint64_t>> incoming_; ///< With the expected size.
};

} // namespace caucus::cluster
