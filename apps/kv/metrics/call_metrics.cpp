#include "apps/kv/metrics/call_metrics.hpp"

#include "apps/kv/grpc/etcd_service.hpp"

namespace kv {

namespace {

constexpr int status_canceled = 1;
constexpr int status_unknown = 2;
constexpr std::array<std::string_view, call_metrics::status_codes> status_names{
  "OK",       "Canceled",       "Unknown",          "InvalidArgument",   "DeadlineExceeded",
  "NotFound", "AlreadyExists",  "PermissionDenied", "ResourceExhausted", "FailedPrecondition",
  "Aborted",  "OutOfRange",     "Unimplemented",    "Internal",          "Unavailable",
  "DataLoss", "Unauthenticated"};

} // namespace

/// A call counts as handled when it gets its status. If it never does, its client has canceled it,
/// and its handler lets go of it.
class call_metrics::counted_call final : public rpc::call {
public:
  counted_call(rpc::call_ptr inner, std::shared_ptr<call_metrics> all, method_counts& counts)
    : inner_{std::move(inner)}, all_{std::move(all)}, counts_{counts} {
    counts_.started.fetch_add(1, std::memory_order_relaxed);
  }
  ~counted_call() override { count_end(status_canceled); }
  counted_call(const counted_call&) = delete;
  counted_call& operator=(const counted_call&) = delete;

  [[nodiscard]] const std::string& method() const noexcept override { return inner_->method(); }
  [[nodiscard]] std::string metadata(const std::string& name) const override {
    return inner_->metadata(name);
  }
  [[nodiscard]] std::string_view certified_user() const noexcept override {
    return inner_->certified_user();
  }
  void read(reader on_message) override {
    inner_->read(
      [all = all_, on_message = std::move(on_message)](std::optional<std::string> message) {
        if (message)
          all->received_bytes_.fetch_add(message->size(), std::memory_order_relaxed);
        on_message(std::move(message));
      });
  }
  size_t write(std::string message) override {
    all_->sent_bytes_.fetch_add(message.size(), std::memory_order_relaxed);
    return inner_->write(std::move(message));
  }
  [[nodiscard]] size_t unsent_bytes() const override { return inner_->unsent_bytes(); }
  void cancel() override { inner_->cancel(); }
  void answer(std::string message) override {
    all_->sent_bytes_.fetch_add(message.size(), std::memory_order_relaxed);
    count_end(0);
    inner_->answer(std::move(message));
  }
  void finish(int code, std::string_view text) override {
    count_end(code);
    inner_->finish(code, text);
  }
  void on_progress(std::function<void()> callback) override {
    inner_->on_progress(std::move(callback));
  }
  [[nodiscard]] bool is_over() const override { return inner_->is_over(); }

private:
  void count_end(int code) {
    if (is_counted_.exchange(true))
      return;
    const auto index = static_cast<size_t>(code);
    counts_.handled.at(index < status_codes ? index : status_unknown)
      .fetch_add(1, std::memory_order_relaxed);
    counts_.duration.observe(std::chrono::steady_clock::now() - started_at_);
  }

  const rpc::call_ptr inner_;
  const std::shared_ptr<call_metrics> all_;
  method_counts& counts_;
  const std::chrono::steady_clock::time_point started_at_ = std::chrono::steady_clock::now();
  std::atomic<bool> is_counted_{false};
};

call_metrics::call_metrics() {
  using type = etcd_service::call_type;
  for (const auto& method : etcd_service::methods()) {
    auto& counts = methods_.emplace_back();
    const std::string_view name = method.name;
    const auto slash = name.rfind('/');
    counts.method = name.substr(slash + 1);
    counts.service = name.substr(1, slash - 1);
    counts.type = method.type == type::unary           ? "unary"
                  : method.type == type::server_stream ? "server_stream"
                                                       : "bidi_stream";
    by_name_[name] = &counts;
  }
}

rpc::call_ptr call_metrics::count(const rpc::call_ptr& call) {
  const auto found = by_name_.find(call->method());
  if (found == by_name_.end())
    return call;
  return std::make_shared<counted_call>(call, shared_from_this(), *found->second);
}

void call_metrics::write(caucus::metrics_writer& out) const {
  const auto add = [&out](const method_counts& of, const auto& value) {
    out.add({{"grpc_method", of.method}, {"grpc_service", of.service}, {"grpc_type", of.type}},
            value);
  };
  out.write("etcd_network_client_grpc_sent_bytes_total", metric_kind::counter,
            "Bytes of the messages sent to gRPC clients.", sent_bytes_);
  out.write("etcd_network_client_grpc_received_bytes_total", metric_kind::counter,
            "Bytes of the messages received from gRPC clients.", received_bytes_);
  out.begin("grpc_server_started_total", metric_kind::counter, "gRPC calls that have begun.");
  for (const auto& counts : methods_)
    add(counts, counts.started.load());
  out.begin("grpc_server_handled_total", metric_kind::counter,
            "gRPC calls that have ended, by status.");
  for (const auto& counts : methods_)
    for (size_t code = 0; code < status_codes; ++code)

      out.add({{"grpc_code", status_names.at(code)},
               {"grpc_method", counts.method},
               {"grpc_service", counts.service},
               {"grpc_type", counts.type}},
              counts.handled.at(code));
  out.begin("grpc_server_handling_seconds", metric_kind::histogram,
            "The time from a call's start to its end.");
  for (const auto& counts : methods_)

    add(counts, counts.duration.read());
}

} // namespace kv
