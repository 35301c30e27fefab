#include "apps/kv/etcd/gateway.hpp"

namespace kv {

namespace {

/// Sends a watch stream as a chunked HTTP response, with one JSON object on each line.
class http_watch_sink final : public watch_sink {
public:
  explicit http_watch_sink(caucus::http::exchange_ptr exchange) : exchange_{std::move(exchange)} {}

  size_t write(const watch_reply& reply) override {
    has_begun_ = true;
    return exchange_->write(write_watch_line(reply));
  }
  void refuse(const api_error& error) override {
    if (!has_begun_)
      return exchange_->answer(error_response(error));
    exchange_->write(error_stream_line(error));
    exchange_->end();
  }
  [[nodiscard]] size_t unsent_bytes() const override { return exchange_->waiting_bytes(); }
  void disconnect() override { exchange_->abort(); }
  [[nodiscard]] bool needs_leader() const override { return wants_leader(*exchange_); }
  void on_progress(std::function<void()> callback) override {
    exchange_->on_progress(std::move(callback));
  }
  [[nodiscard]] bool is_over() const override { return exchange_->is_over(); }

private:
  const caucus::http::exchange_ptr exchange_;
  bool has_begun_ = false;
};

} // namespace

void etcd_gateway::watch(http_exchange exchange, const json&) const {
  std::string error;
  auto requests = read_watch_requests(exchange->asked().body, error);
  if (check_parsed(exchange, error))
    open_watches(std::make_shared<http_watch_sink>(exchange), std::move(requests));
}

} // namespace kv
