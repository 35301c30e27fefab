#pragma once

#include "transport/http/exchange.hpp"

namespace caucus::testing {

/// A request without a connection.
class lone_exchange final : public http::exchange {
public:
  explicit lone_exchange(http::request request) : request_{std::move(request)} {}

  [[nodiscard]] const http::request& asked() const noexcept override { return request_; }
  [[nodiscard]] std::string_view header(std::string_view) const override { return {}; }
  void answer(http::response response) override { told = std::move(response); }
  size_t write(std::string) override { return 0; }
  void end() override {}
  void on_progress(std::function<void()>) override {}
  [[nodiscard]] bool is_over() const noexcept override { return false; }

  http::response told;

private:
  http::request request_;
};

} // namespace caucus::testing
