#include "apps/kv/port/http2_server.hpp"

#include "transport/moved_socket.hpp"

namespace kv::port {

namespace {

namespace transport = caucus::transport;

constexpr std::chrono::milliseconds http2_check_period{500};
/// How long a stopping server waits for calls to finish, and then for clients to close.
constexpr std::chrono::milliseconds stop_grace{200};
constexpr std::chrono::milliseconds stop_poll_period{2};

} // namespace

http2_server::http2_server(const port_limits& limits, port_handlers handlers)
  : context_{limits, std::move(handlers), std::make_shared<stream_queue>([this] {
               transport::asio::post(io_, [this] { update_streams(); });
             })} {
  thread_.start("kv.http2");
}

http2_server::~http2_server() {
  const auto stopped = stopped_.get_future();
  transport::asio::post(io_, [this] {
    wait_until([this] { return context_.calls.open + context_.pages.open == 0; },
               clock::now() + stop_grace, [this] { shut_down_connections(); });
  });
  stopped.wait();
  thread_.stop([this] {
    context_.queue->close();
    for (const auto& connection : connections_)
      connection->close();
    connections_.clear();
    deadline_timer_.cancel();
  });
}

void http2_server::adopt(transport::stream client, bool is_status_only) {
  transport::move_to(io_, std::move(client), [this, is_status_only](transport::stream moved) {
    serve(std::move(moved), is_status_only);
  });
}

void http2_server::serve(transport::stream client, bool is_status_only) {
  if (connections_.size() >= context_.limits.connections_max)
    forget_closed_connections();
  if (connections_.size() >= context_.limits.connections_max)
    return; // The socket's destructor closes the connection.
  connections_.push_back(
    std::make_shared<http2_connection>(context_, std::move(client), is_status_only));
  check_deadlines_later();
  connections_.back()->start();
}

void http2_server::update_streams() {
  // Both are empty here, unless an exception has ended the last round.
  updating_.clear();
  flushing_.clear();
  context_.queue->take(updating_);
  for (const auto& stream : updating_) {
    auto* const connection = stream->connection();
    if (connection == nullptr)
      continue;
    if (connection->mark_for_flush())
      flushing_.push_back(connection);
    stream->update();
  }
  for (auto* const connection : flushing_)
    connection->flush();
  updating_.clear();
}

void http2_server::check_deadlines_later() {
  if (connections_.empty() || std::exchange(is_checking_deadlines_, true))
    return;
  deadline_timer_.expires_after(http2_check_period);
  deadline_timer_.async_wait([this](transport::error_code canceled) {
    is_checking_deadlines_ = false;
    if (canceled)
      return;
    forget_closed_connections();
    check_deadlines_later();
    const auto now = clock::now();
    for (const auto& connection : connections_)
      connection->check_deadlines(now);
  });
}

void http2_server::forget_closed_connections() {
  std::erase_if(connections_, [](const auto& connection) { return connection->is_closed(); });
}

void http2_server::wait_until(std::function<bool()> is_done, clock::time_point deadline,
                              std::function<void()> next) {
  if (is_done() || clock::now() >= deadline)
    return next();
  stop_timer_.expires_after(stop_poll_period);
  stop_timer_.async_wait([this, is_done = std::move(is_done), deadline,
                          next = std::move(next)](transport::error_code /*canceled*/) {
    wait_until(is_done, deadline, next);
  });
}

void http2_server::shut_down_connections() {
  update_streams();
  for (const auto& connection : connections_)
    connection->shut_down();
  wait_until(
    [this] {
      forget_closed_connections();
      return connections_.empty();
    },
    clock::now() + stop_grace, [this] { stopped_.set_value(); });
}

} // namespace kv::port
