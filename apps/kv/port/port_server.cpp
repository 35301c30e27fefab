#include "apps/kv/port/port_server.hpp"

#include "apps/kv/port/http2_server.hpp"
#include "apps/kv/port/new_connection.hpp"
#include "transport/acceptor.hpp"
#include "transport/http/server.hpp"
#include "transport/last_descriptors.hpp"

namespace kv::port {

namespace {

namespace transport = caucus::transport;

constexpr std::chrono::milliseconds new_connections_check_period{500};

caucus::http::server_limits http1_limits_for(const port_limits& limits) {
  return {.connections_max = limits.connections_max,
          .header_bytes_max = limits.header_bytes_max,
          .body_bytes_max = limits.body_bytes_max,
          .partial_bytes_max = limits.partial_bytes_max,
          .unsent_bytes_max = SIZE_MAX, // The store has a budget of its own for answers.
          .idle_max = limits.idle_max,
          .request_max = limits.request_max};
}

/// Health pages and metrics have no bodies, so their ports get small limits for those.
caucus::http::server_limits status_limits_for(const port_limits& limits) {
  auto smaller = http1_limits_for(limits);
  smaller.body_bytes_max = limits.status_body_bytes_max;
  smaller.partial_bytes_max = caucus::http::server_limits{}.partial_bytes_max;
  return smaller;
}

} // namespace

class port_server::impl {
public:
  impl(const port_limits& limits, std::shared_ptr<tls_server> tls, const port_handlers& handlers)
    : limits_{limits},
      tls_{std::move(tls)},
      http1_{http1_limits_for(limits), handlers.on_request},
      status_http1_{status_limits_for(limits), handlers.on_status_request},
      http2_{limits, handlers} {}

  ~impl() {
    thread_.stop([this] {
      for (auto& port : ports_)
        port.acceptor.stop();
      for (const auto& connection : new_connections_)
        connection->close();
      new_connections_.clear();
      timer_.cancel();
    });
  }

  caucus::result<caucus::endpoint> listen(const listener_options& options) {
    auto hand_over = [this, is_status_only = options.is_status_only](transport::stream client,
                                                                     http_version version) {
      if (version == http_version::http2)
        http2_.adopt(std::move(client), is_status_only);
      else
        (is_status_only ? status_http1_ : http1_).adopt(std::move(client));
    };
    auto& port = ports_.emplace_back(
      *thread_.io(), new_connection::listener{limits_, options.is_encrypted ? tls_.get() : nullptr,
                                              log_, std::move(hand_over)});
    if (auto opened = port.acceptor.open(options.address); !opened)
      return std::move(opened).reason();
    return port.acceptor.local();
  }

  void start() {
    for (auto& port : ports_)
      port.acceptor.start(
        [this, &port](transport::tcp::socket socket) { accept(port, std::move(socket)); });
    thread_.start("kv.accept");
  }

private:
  struct open_port {
    open_port(transport::asio::io_context& io, new_connection::listener shared)
      : acceptor{io}, listener{std::move(shared)} {}

    transport::acceptor acceptor;
    const new_connection::listener listener;
  };

  void accept(const open_port& port, transport::tcp::socket socket) {
    if (new_connections_.size() >= limits_.connections_max)
      forget_done_connections();
    // Clients must not use up the last file descriptors, which the log needs.
    if (new_connections_.size() >= limits_.connections_max
        || transport::is_near_limit(socket.native_handle(), transport::spared_by_http))
      return; // The socket's destructor closes the connection.
    new_connections_.push_back(std::make_shared<new_connection>(port.listener, std::move(socket)));
    check_deadlines_later();
    new_connections_.back()->start();
  }

  void check_deadlines_later() {
    if (new_connections_.empty() || std::exchange(is_checking_deadlines_, true))
      return;
    timer_.expires_after(new_connections_check_period);
    timer_.async_wait([this](transport::error_code canceled) {
      is_checking_deadlines_ = false;
      if (canceled)
        return;
      forget_done_connections();
      check_deadlines_later();
      const auto now = new_connection::clock::now();
      for (const auto& connection : new_connections_)
        connection->check_deadline(now);
    });
  }

  void forget_done_connections() {
    std::erase_if(new_connections_, [](const auto& connection) { return connection->is_done(); });
  }

  const port_limits limits_;
  const std::shared_ptr<tls_server> tls_;
  handshake_log log_;
  caucus::http::server http1_;
  caucus::http::server status_http1_;
  http2_server http2_;
  transport::io_thread thread_;
  transport::asio::steady_timer timer_{*thread_.io()};
  std::list<open_port> ports_;
  std::vector<std::shared_ptr<new_connection>> new_connections_;

  bool is_checking_deadlines_ = false;
};

port_server::port_server(const port_limits& limits, const std::shared_ptr<tls_server>& tls,
                         const port_handlers& handlers)
  : impl_{std::make_unique<impl>(limits, tls, handlers)} {}
port_server::~port_server() = default;

caucus::result<caucus::endpoint> port_server::listen(const listener_options& options) {
  return impl_->listen(options);
}

void port_server::start() { impl_->start(); }

} // namespace kv::port
