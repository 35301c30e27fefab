#pragma once

#include "base/ids.hpp"
#include "base/peer_transport.hpp"
#include "transport/tls/credentials.hpp"
#include "transport/visitors.hpp"

#include <chrono>

namespace caucus::transport {

struct destination {
  endpoint where;
  /// For each of the host's addresses, and for the answer to the hello. The name may take five
  /// times as long: name servers are asked in turn.
  std::chrono::milliseconds timeout{};
  tls::credentials_ptr own{}; ///< The connection is encrypted with these; null: it is plain.
  node_id who{};              ///< Whose certificate it has to be; 0: any node's.
  peer_transport by = peer_transport::tcp;
};

/// Connects programs without a node to nodes. All of a process share one, with one I/O thread: it
/// ends with the last who holds it. Thread-safe.
class client_dialler {
public:
  using callback = std::function<void(result<client_link_ptr>)>;

  static std::shared_ptr<client_dialler> shared();
  virtual ~client_dialler() = default;

  /// Resolves, connects and says hello. `done` is called once, on the I/O thread. If it got a link,
  /// `listener` hears what the node says from then on, and otherwise nothing.
  virtual void connect(const destination& to, client_listener_ptr listener, callback done) = 0;
  /// On the I/O thread; not at all if this ends before.
  virtual void run_after(std::chrono::milliseconds pause, std::function<void()> run) = 0;
};

} // namespace caucus::transport
