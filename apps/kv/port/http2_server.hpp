#pragma once

#include "apps/kv/port/http2_connection.hpp"
#include "transport/io_thread.hpp"

#include <future>

namespace kv::port {

/// Serves gRPC and pages on HTTP/2 connections that somebody else has accepted, on one thread.
class http2_server {
public:
  http2_server(const port_limits& limits, port_handlers handlers);
  /// Gives active calls a short time to finish, and then closes all connections. Their clients get
  /// the code UNAVAILABLE, after which they try another node. Waits for a running handler.
  ~http2_server();
  http2_server(const http2_server&) = delete;
  http2_server& operator=(const http2_server&) = delete;

  /// Call this on the thread that has used the connection so far. Its preface must be unread.
  void adopt(caucus::transport::stream client, bool is_status_only);

private:
  using clock = http2_connection::clock;

  void serve(caucus::transport::stream client, bool is_status_only);
  /// Updates the streams in the queue, and then writes once to each of their connections.
  void update_streams();
  /// One timer serves all connections and calls.
  void check_deadlines_later();
  void forget_closed_connections();
  /// Calls `next` when `is_done` returns true, or at the deadline.
  void wait_until(std::function<bool()> is_done, clock::time_point deadline,
                  std::function<void()> next);
  void shut_down_connections();

  caucus::transport::io_thread thread_;
  caucus::transport::asio::io_context& io_{*thread_.io()};
  http2_context context_;
  caucus::transport::asio::steady_timer deadline_timer_{io_};
  caucus::transport::asio::steady_timer stop_timer_{io_};
  std::vector<std::shared_ptr<http2_connection>> connections_;
  stream_queue::streams updating_;
  std::vector<http2_connection*> flushing_;
  std::promise<void> stopped_;
  bool is_checking_deadlines_ = false;
};

} // namespace kv::port
