#include "apps/kv/etcd/gateway.hpp"
#include "apps/kv/watch/watch_hub.hpp"

#include <caf/send.hpp>

namespace kv {

namespace {

class http_watch_sink final : public watch_sink {
public:
  explicit http_watch_sink(caucus::http::exchange_ptr to) : to_{std::move(to)} {}

  size_t write(const watch_reply& x) override {
    has_begun_ = true;
    return to_->write(write_line(x));
  }
  void refuse(const refusal& why) override {
    if (!has_begun_)
      return to_->answer(answer_of(why));
    to_->write(message_of(why));
    to_->end();
  }
  [[nodiscard]] size_t waiting_bytes() const override { return to_->waiting_bytes(); }
  void disconnect() override { to_->abort(); }
  [[nodiscard]] bool needs_leader() const override { return wants_leader(*to_); }
  void on_progress(std::function<void()> run) override { to_->on_progress(std::move(run)); }
  [[nodiscard]] bool is_over() const override { return to_->is_over(); }

private:
  const caucus::http::exchange_ptr to_;
  bool has_begun_ = false;
};

} // namespace

void etcd_gateway::watch(http_exchange x, const json&) const {
  std::string wrong;
  auto requests = read_watch_requests(x->asked().body, wrong);
  if (check(x, wrong))
    caf::anon_send(watches_, watch_open{std::make_shared<http_watch_sink>(x), std::move(requests)});
}

} // namespace kv
