#pragma once

#include "actors/admin/http/callback_gate.hpp"
#include "actors/peers/peer_context.hpp"
#include "transport/client_dialler.hpp"

#include <chrono>
#include <map>
#include <memory>
#include <mutex>
#include <string>

namespace caucus {

class peer_page_connection;

/// Fetches pages from other nodes, so that one node can report on the whole cluster. Connects to
/// their ports with the client protocol, and presents this node's certificate if it has one.
/// Thread-safe.
class peer_page_client {
public:
  using callback = callback_gate::callback;

  /// `peers` must outlive this object. If `dialler` is null, the process's shared dialler is used.
  explicit peer_page_client(const peer_context& peers,
                            std::shared_ptr<transport::client_dialler> dialler = nullptr);
  ~peer_page_client();
  peer_page_client(const peer_page_client&) = delete;
  peer_page_client& operator=(const peer_page_client&) = delete;

  /// Requests a page. `path` is percent-encoded and may have a query, as in `/v1/groups/a%20b`. The
  /// peer responds from local knowledge, as with `?local`. `done` is called once, with the body or
  /// with an error such as the peer's `no_such_group`. It may run on any thread and before this
  /// returns, so it must neither block nor throw.
  void get(node_id peer, const std::string& path, std::chrono::milliseconds timeout,
           const callback& done);
  /// Fails all pending requests, and waits until their callbacks have returned.
  void close();

private:
  /// Tries again at up to `retries` other addresses if another node answers, as after a swap.
  void get_with_retries(node_id peer, const std::string& path, std::chrono::milliseconds timeout,
                        const callback& done, size_t retries);
  /// Ends the connection, if it is still the peer's, so that the next one tries another address.
  void skip_address(node_id peer, const std::shared_ptr<peer_page_connection>& wrong,
                    const error& failure);
  /// Returns the open connection to the peer or creates one. Fails if the peer isn't connected.
  result<std::shared_ptr<peer_page_connection>> connection_to(node_id peer);

  const peer_context& peers_;
  const std::shared_ptr<callback_gate> gate_;
  std::mutex mutex_; ///< Guards what follows.
  std::shared_ptr<transport::client_dialler> dialler_;
  std::map<node_id, std::shared_ptr<peer_page_connection>> connections_;
  std::map<node_id, size_t> skipped_; ///< How many addresses the next connection passes over.
  bool is_closed_ = false;
};

} // namespace caucus
