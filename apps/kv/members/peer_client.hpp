#pragma once

#include "transport/client_dialler.hpp"

#include <caucus/messages.hpp>
#include <caucus/options.hpp>

namespace kv {

/// Asks other nodes at their peer addresses, with this node's peer certificate. Each call blocks
/// for at most `timeout`. Thread-safe.
class peer_client {
public:
  static constexpr std::chrono::milliseconds timeout{1500};

  /// Fails if the files of `node` for TLS can't be used.
  static caucus::result<peer_client> open(const caucus::node_options& node);

  /// The members of the store's group, as the node at `address` knows them.
  [[nodiscard]] caucus::result<caucus::group_members>
  members_at(const caucus::endpoint& address) const;
  [[nodiscard]] caucus::result<std::string> cluster_name_at(const caucus::endpoint& address) const;

private:
  explicit peer_client(caucus::transport::destination any) : any_{std::move(any)} {}

  template <class Answer>
  caucus::result<Answer> ask(const caucus::endpoint& address,
                             caucus::transport::frame request) const;

  caucus::transport::destination any_; ///< Everything but the address.
};

} // namespace kv
