#pragma once

#include "actors/admin/http/page_callers.hpp"
#include "actors/messages/node_context.hpp"
#include "transport/client_dialler.hpp"

#include <chrono>
#include <map>
#include <memory>
#include <mutex>
#include <string>

namespace caucus {

class peer_page_line;

/// Asks other nodes of the cluster for their pages, so that one node can tell about all. Connects
/// to their ports as programs without a node do, and shows this node's certificate if it has one.
/// Thread-safe.
class peer_pages {
public:
  using callback = page_callers::callback;

  /// `node` outlives this. `dialler` null: the process's, once it is needed.
  explicit peer_pages(const node_context& node,
                      std::shared_ptr<transport::client_dialler> dialler = nullptr);
  ~peer_pages();
  peer_pages(const peer_pages&) = delete;
  peer_pages& operator=(const peer_pages&) = delete;

  /// `path` is one of the node's pages as HTTP's GET has it, with its query: `/v1/groups/a%20b`.
  /// The peer tells only what it knows itself, as with `?local`. `done` is called once: with the
  /// page's text, or with an error, such as the peer's `no_such_group`. That may be on any thread,
  /// and before this returns, so `done` must neither wait nor throw.
  void get(node_id from, const std::string& path, std::chrono::milliseconds limit, callback done);
  /// Whoever still waits is told so. Once this returns, none of them is being called.
  void close();

private:
  /// The peer's, or a new one. An error if it can't answer.
  result<std::shared_ptr<peer_page_line>> line_to(node_id peer);

  const node_context& node_;
  const std::shared_ptr<page_callers> callers_;
  std::mutex mutex_; ///< Guards what follows.
  std::shared_ptr<transport::client_dialler> dialler_;
  std::map<node_id, std::shared_ptr<peer_page_line>> lines_;
  bool is_closed_ = false;
};

} // namespace caucus
