#pragma once

#include "actors/clients/client_messages.hpp"
#include "caucus/detail/spelling/caf_spelling.hpp"
#include "transport/http/exchange.hpp"

#include <atomic>

namespace caucus {

/// Adapts a page request of the client protocol to `http::exchange`, so that the HTTP handlers can
/// serve it. Thread-safe.
class client_page_exchange final : public http::exchange {
public:
  /// `responder` is the connection's `client_responder`, on which the caller has reserved a
  /// response.
  client_page_exchange(uint64_t number, const page_request& page, caf::strong_actor_ptr responder);
  ~client_page_exchange() override;

  [[nodiscard]] const http::request& asked() const noexcept override { return request_; }
  /// The client protocol has no headers.
  [[nodiscard]] std::string_view header(std::string_view) const override { return {}; }
  void answer(http::response response) override;

  // A streamed response can't be sent in one frame, so `write` refuses the request.
  size_t write(std::string text) override;
  void end() override {}
  void on_progress(std::function<void()> run) override;
  [[nodiscard]] bool is_over() const noexcept override { return is_answered_; }

private:
  void refuse(const client_refusal& refused);

  const uint64_t number_;
  const http::request request_;
  const caf::strong_actor_ptr responder_;
  std::atomic<bool> is_answered_{false};
};

} // namespace caucus
