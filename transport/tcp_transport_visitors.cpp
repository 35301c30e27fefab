// The connections that arrive at the port: peers move to the I/O thread, clients and HTTP don't.
#include "transport/moved_socket.hpp"
#include "transport/tcp_transport.hpp"
#include "transport/tls/admission.hpp"

namespace caucus::transport {

door::ways tcp_transport::ways() {
  door::ways ways;
  ways.on_member = [this](stream from) {
    move_to(io_, std::move(from), [this](stream x) { on_accepted(std::move(x)); });
  };
  ways.on_stranger = [this](const error& reason) {
    asio::post(io_, [this, reason] { on_stranger(reason); });
  };
  if (visitors_.on_client) {
    clients_.serve(self_, visitors_.on_client, ways.on_stranger);
    ways.on_client = [this](stream x) { clients_.accept(std::move(x)); };
  }
  if (visitors_.on_http)
    ways.on_http = [this](stream x) { on_http(std::move(x)); };
  return ways;
}

void tcp_transport::close_door() {
  door_.stop([this] { clients_.stop({errc::stopping, "this node is stopping"}); });
  if (http_)
    http_->close();
  is_door_closed_ = true;
}

void tcp_transport::on_http(stream x) {
  if (!http_)
    http_ = std::make_unique<http::server>(
      visitors_.http_limits, visitors_.on_http,
      [this](stream inside) { door_.take_back(std::move(inside)); }, visitors_.format_http_refusal,
      visitors_.http_threads);
  const auto admitted = tls::admit_client(own_.get(), x.encrypted.get());
  http_->adopt(std::move(x), admitted ? std::string{} : admitted.reason().what);
}

void tcp_transport::on_stranger(const error& reason) {
  if (is_shut_down_)
    return;
  if (reason.code == errc::malformed)
    listener_->on_frame_error({});
  report_stranger({}, reason);
}

} // namespace caucus::transport
