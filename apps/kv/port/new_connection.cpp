#include "apps/kv/port/new_connection.hpp"

#include <array>
#include <netinet/tcp.h>

namespace kv::port {

namespace {

namespace transport = caucus::transport;
using layer_status = transport::layer::status;

/// HTTP/2's preface begins with this method, which is reserved for it.
constexpr std::string_view preface_method = "PRI";
constexpr std::chrono::seconds alert_linger_time{2};
/// As in etcd. The kernel's default is two hours, and load balancers forget a connection sooner.
constexpr int keep_alive_seconds = 30;

} // namespace

new_connection::new_connection(const listener& origin, transport::tcp::socket socket)
  : listener_{origin},
    client_{std::move(socket)},
    deadline_{clock::now() + origin.limits.idle_max} {}

void new_connection::start() {
  transport::error_code ignored;
  auto& socket = client_.socket;
  socket.set_option(transport::tcp::no_delay{true}, ignored);
  socket.set_option(transport::tcp::socket::keep_alive{true}, ignored);
  for (const int option : {TCP_KEEPIDLE, TCP_KEEPINTVL})
    ::setsockopt(socket.native_handle(), IPPROTO_TCP, option, &keep_alive_seconds,
                 sizeof keep_alive_seconds);
  socket.non_blocking(true, ignored);
  if (listener_.tls != nullptr)
    peer_ = socket.remote_endpoint(ignored);
  look_at_socket();
}

void new_connection::check_deadline(clock::time_point now) {
  if (is_done())
    return;
  if (now > deadline_) {
    if (tls_ && !tls_->is_ready() && !has_failed_)
      report("it has taken too long");
    close();
  } else if (std::exchange(is_undecided_, false)) {
    look_at_socket();
  }
}

void new_connection::close() {
  transport::error_code ignored;
  client_.socket.close(ignored);
}

void new_connection::wait(transport::tcp::socket::wait_type event, void (new_connection::*next)()) {
  client_.socket.async_wait(event,
                            [self = shared_from_this(), next](transport::error_code failure) {
                              if (failure || self->is_done())
                                self->close();
                              else
                                (self.get()->*next)();
                            });
}

/// A probe that connects and closes without a byte costs no TLS state, and isn't logged.
void new_connection::look_at_socket() {
  std::array<char, preface_method.size()> first{};
  transport::error_code failure;
  const auto size = client_.socket.receive(transport::asio::buffer(first),
                                           transport::tcp::socket::message_peek, failure);
  if (failure == transport::asio::error::would_block)
    return wait(transport::tcp::socket::wait_read, &new_connection::look_at_socket);
  if (failure)
    return close();
  if (!std::exchange(has_spoken_, true))
    deadline_ = clock::now() + listener_.limits.request_max;
  if (listener_.tls == nullptr) {
    // The socket stays readable, so waiting for it would spin. `check_deadline` looks again.
    is_undecided_ = !choose_protocol({first.data(), size});
    return;
  }
  tls_ = listener_.tls->accept(client_.socket.native_handle());
  client_.tunnel = tls_;
  shake_hands();
}

void new_connection::shake_hands() {
  const auto state = tls_->shake_hands();
  if (state == layer_status::wants_read)
    return wait(transport::tcp::socket::wait_read, &new_connection::shake_hands);
  if (state == layer_status::wants_write)
    return wait(transport::tcp::socket::wait_write, &new_connection::shake_hands);
  if (state != layer_status::done) {
    report(tls_->failure().what);
    client_.end();
    deadline_ = clock::now() + alert_linger_time;
    return linger();
  }
  if (const auto protocol = tls_->protocol(); !protocol.empty())
    return listener_.hand_over(std::move(client_),
                               protocol == "h2" ? http_version::http2 : http_version::http1);
  deadline_ = clock::now() + listener_.limits.idle_max;
  look_at_decrypted();
}

void new_connection::look_at_decrypted() {
  std::array<char, preface_method.size()> first{};
  const auto [state, size] = tls_->peek(std::as_writable_bytes(std::span{first}));
  if (choose_protocol({first.data(), size}))
    return;
  if (state == layer_status::wants_read)
    wait(transport::tcp::socket::wait_read, &new_connection::look_at_decrypted);
  else
    close();
}

bool new_connection::choose_protocol(std::string_view first_bytes) {
  const bool is_http2 = first_bytes == preface_method;
  if (!is_http2 && preface_method.starts_with(first_bytes))
    return false;
  listener_.hand_over(std::move(client_), is_http2 ? http_version::http2 : http_version::http1);
  return true;
}

void new_connection::report(const std::string& cause) {
  has_failed_ = true;
  const caucus::endpoint peer{peer_.address().to_string(), peer_.port()};
  listener_.log.report(to_string(peer), cause, clock::now());
}

void new_connection::linger() {
  std::array<char, 4096> discarded{};
  transport::error_code failure;
  client_.socket.read_some(transport::asio::buffer(discarded), failure);
  if (failure && failure != transport::asio::error::would_block)
    close();
  else
    wait(transport::tcp::socket::wait_read, &new_connection::linger);
}

} // namespace kv::port
