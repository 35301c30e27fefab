#include "apps/kv/grpc/etcd_service.hpp"
#include "apps/kv/grpc/from_wire.hpp"
#include "apps/kv/grpc/to_wire.hpp"
#include "apps/kv/watch/watch_hub.hpp"

#include <caf/send.hpp>

namespace kv {

namespace {

/// Connects a call of Watch to the hub. It reads one request at a time, so that requests keep
/// their order and don't pile up.
class call_watch_sink final : public watch_sink,
                              public std::enable_shared_from_this<call_watch_sink> {
public:
  call_watch_sink(rpc::call_ptr call, api_backend backend)
    : call_{std::move(call)}, backend_{std::move(backend)}, needs_leader_{wants_leader(*call_)} {}

  size_t write(const watch_reply& reply) override { return call_->write(to_wire(reply)); }
  void refuse(const api_error& error) override { finish_with_error(call_, error); }
  [[nodiscard]] size_t unsent_bytes() const override { return call_->unsent_bytes(); }
  void disconnect() override { call_->cancel(); }
  void on_progress(std::function<void()> callback) override {
    call_->on_progress(std::move(callback));
  }
  [[nodiscard]] bool is_over() const override { return call_->is_over(); }
  [[nodiscard]] bool needs_leader() const override { return needs_leader_; }

  void read_next_request() override {
    call_->read([self = shared_from_this()](const std::optional<std::string>& message) {
      wire::WatchRequest request;
      if (!message || !parse(self->call_, *message, request))
        return; // Watches continue after the client has closed its side of the stream.
      self->backend_.send_to_hub(self, from_wire(request));
    });
  }

private:
  const rpc::call_ptr call_;
  const api_backend backend_;
  const bool needs_leader_;
};

} // namespace

void etcd_service::watch(grpc_call call) const {
  caf::anon_send(watches_, watch_open{std::make_shared<call_watch_sink>(call, *this), {}});
}

} // namespace kv
