#pragma once

#include "actors/clients/client_messages.hpp"
#include "caucus/detail/spelling/caf_spelling.hpp"
#include "transport/http/exchange.hpp"

#include <atomic>

namespace caucus {

/// A client's request for a page, in the form that HTTP requests have. Thread-safe.
class asked_page final : public http::exchange {
public:
  /// `to`: the `client_answers` of its connection, which expects the answer.
  asked_page(uint64_t number, const page_request& what, caf::strong_actor_ptr to);
  ~asked_page() override;

  [[nodiscard]] const http::request& asked() const noexcept override { return asked_; }
  /// It has none.
  [[nodiscard]] std::string_view header(std::string_view) const override { return {}; }
  void answer(http::response x) override;

  // Streams have no end that fits into a frame: they are refused.
  size_t write(std::string text) override;
  void end() override {}
  void on_progress(std::function<void()> run) override;
  [[nodiscard]] bool is_over() const noexcept override { return is_answered_; }

private:
  void refuse(const client_refusal& why);

  const uint64_t number_;
  const http::request asked_;
  const caf::strong_actor_ptr to_;
  std::atomic<bool> is_answered_{false};
};

} // namespace caucus
