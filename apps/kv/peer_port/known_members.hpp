#pragma once

#include "caucus/options.hpp"
#include "caucus/peer_client.hpp"
#include "transport/tls/peer_certificate.hpp"

#include <chrono>
#include <mutex>

namespace kv {

/// A certificate without a role of its own is a member's if a node would accept it when it dials a
/// member: for servers, and for that member's host. Allowed names replace the hosts.
bool is_member_certificate(const caucus::tls::peer_certificate& shown,
                           const caucus::tls::chain& verified, const caucus::node_options& options,
                           const std::vector<caucus::endpoint>& members);

/// Tells the members' certificates from others of the same authority, and asks the members what
/// this node can't know yet. Thread-safe.
class known_members {
public:
  using clock = std::chrono::steady_clock;

  explicit known_members(caucus::node_options options);

  /// `addresses` are those of the current members. A former member counts for another minute, in
  /// which it hands over its duties.
  void update(const std::vector<std::string>& addresses, clock::time_point now);

  [[nodiscard]] bool is_member(const caucus::tls::peer_certificate& shown) const;

  // These two block while they ask all known members.

  /// Learns of members that were added or moved while this node was away.
  void ask_for_members();
  [[nodiscard]] bool is_any_restricted() const;

private:
  /// Calls `ask` for each member, in parallel.
  void ask_all(
    const std::function<void(const caucus::peer_client&, const caucus::endpoint&)>& ask) const;
  [[nodiscard]] std::vector<caucus::endpoint> addresses() const;

  const caucus::node_options options_;
  mutable std::mutex mutex_;                             ///< Guards `last_listed_`.
  std::map<std::string, clock::time_point> last_listed_; ///< By address.
};

} // namespace kv
