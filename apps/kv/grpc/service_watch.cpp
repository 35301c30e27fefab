#include "apps/kv/grpc/etcd_service.hpp"
#include "apps/kv/grpc/from_wire.hpp"
#include "apps/kv/grpc/to_wire.hpp"
#include "apps/kv/watch/watch_hub.hpp"

#include <caf/send.hpp>

namespace kv {

namespace {

/// Brings the hub one request at a time, so that they keep their order and none piles up.
class grpc_watch_sink final : public watch_sink,
                              public std::enable_shared_from_this<grpc_watch_sink> {
public:
  grpc_watch_sink(rpc::call_ptr to, caf::actor hub)
    : to_{std::move(to)}, hub_{std::move(hub)}, needs_leader_{wants_leader(*to_)} {}

  size_t write(const watch_reply& x) override { return to_->write(to_wire(x)); }
  void refuse(const refusal& why) override { end_with(to_, why); }
  [[nodiscard]] size_t waiting_bytes() const override { return to_->waiting_bytes(); }
  void disconnect() override { to_->cancel(); }
  void on_progress(std::function<void()> run) override { to_->on_progress(std::move(run)); }
  [[nodiscard]] bool is_over() const override { return to_->is_over(); }
  [[nodiscard]] bool needs_leader() const override { return needs_leader_; }

  void ask_for_more() override {
    to_->read([self = shared_from_this()](const std::optional<std::string>& message) {
      wire::Watch asked;
      if (!message || !parse(self->to_, *message, asked))
        return; // If the client has only said all, its watches go on.
      watch_open more{self, {}};
      if (auto request = from_wire(asked))
        more.requests.push_back(*std::move(request));
      caf::anon_send(self->hub_, std::move(more));
    });
  }

private:
  const rpc::call_ptr to_;
  const caf::actor hub_;
  const bool needs_leader_;
};

} // namespace

void etcd_service::watch(grpc_call x) const {
  caf::anon_send(watches_, watch_open{std::make_shared<grpc_watch_sink>(x, watches_), {}});
}

} // namespace kv
