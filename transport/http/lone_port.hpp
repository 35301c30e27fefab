#pragma once

#include "base/endpoint.hpp"
#include "base/result.hpp"
#include "transport/http/exchange.hpp"
#include "transport/http/server_threads.hpp"

#include <memory>

namespace caucus::http {

class server;

/// A port for HTTP alone, without TLS or access control. Its destructor waits for a running
/// handler.
class lone_port {
public:
  /// `in_use` or `invalid_argument` names the address.
  static result<lone_port> open(const endpoint& where, request_handler handler,
                                refusal_formatter format_refusal = {},
                                const server_threads& threads = {});
  lone_port(lone_port&& other) noexcept;
  lone_port& operator=(lone_port&& other) noexcept;
  ~lone_port();

  /// Has the port that was bound, also if port 0 was asked for.
  [[nodiscard]] const endpoint& address() const noexcept { return address_; }
  /// As `server::close`, which doesn't wait.
  void close();
  [[nodiscard]] bool has_ended() const;

private:
  lone_port(std::unique_ptr<server> serves, endpoint address);

  std::unique_ptr<server> serves_;
  endpoint address_;
};

} // namespace caucus::http
