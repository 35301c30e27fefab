#include "apps/kv/grpc/server.hpp"

#include "apps/kv/grpc/lent_sockets.hpp"
#include "apps/kv/grpc/open_call.hpp"
#include "transport/acceptor.hpp"
#include "transport/io_thread.hpp"
#include "transport/last_descriptors.hpp"

#include <grpcpp/resource_quota.h>
#include <grpcpp/server.h>
#include <grpcpp/server_builder.h>
#include <grpcpp/server_posix.h>

#include <condition_variable>
#include <pthread.h>
#include <thread>

namespace kv::rpc {

namespace {

/// So many calls can start in one turn of the queue.
constexpr size_t awaited_calls = 64;
/// For what gRPC holds of all connections, such as messages that aren't whole yet.
constexpr size_t memory_bytes_max = size_t{1} << 30;
/// For answers that are on their way when the server stops. Watches never end by themselves.
constexpr std::chrono::milliseconds last_answers{200};

void set_limits(grpc::ServerBuilder& builder) {
  builder.SetMaxReceiveMessageSize(server::message_bytes_max);
  builder.SetResourceQuota(grpc::ResourceQuota{}.Resize(memory_bytes_max));
  // gRPC compares only the compressed size with that limit (message_decompress_filter.cc).
  builder.SetCompressionAlgorithmSupportStatus(GRPC_COMPRESS_GZIP, false);
  builder.SetCompressionAlgorithmSupportStatus(GRPC_COMPRESS_DEFLATE, false);
  // etcd's clients ping every few seconds; by default gRPC hangs up on them for that.
  builder.AddChannelArgument(GRPC_ARG_KEEPALIVE_PERMIT_WITHOUT_CALLS, 1);
  builder.AddChannelArgument(GRPC_ARG_HTTP2_MIN_RECV_PING_INTERVAL_WITHOUT_DATA_MS, 1000);
  // One connection can't take all calls. Its client waits with further ones.
  builder.AddChannelArgument(GRPC_ARG_MAX_CONCURRENT_STREAMS,
                             static_cast<int>(server::calls_max / 4));
  builder.AddChannelArgument(GRPC_ARG_ENABLE_CHANNELZ, 0);
}

} // namespace

class server::impl final : private open_call::owner {
public:
  explicit impl(call_handler handler) : handler_{std::move(handler)} {
    grpc::ServerBuilder builder;
    set_limits(builder);
    builder.RegisterAsyncGenericService(&service_);
    queue_ = builder.AddCompletionQueue();
    server_ = builder.BuildAndStart();
    for (size_t i = 0; i < awaited_calls; ++i)
      await_call();
    thread_ = std::thread{[this] { run(); }};
  }

  ~impl() {
    accepting_.stop([this] { acceptor_.stop(); });
    std::unique_lock guard{mutex_};
    released_.wait_for(guard, last_answers, [this] { return calls_ <= awaited_calls; });
    is_stopping_ = true;
    guard.unlock();
    // gRPC answers a call that arrives during its shutdown with CANCELLED, after which etcd's
    // clients give up a watch. If the connection ends instead, they go to another node.
    sockets_.hang_up();
    server_->Shutdown(std::chrono::system_clock::now());
    guard.lock();
    // No step may start on a queue that is shut down.
    released_.wait(guard, [this] { return calls_ == 0; });
    guard.unlock();
    queue_->Shutdown();
    thread_.join();
  }

  /// gRPC's own listener would take the last descriptors, which the log needs.
  caucus::result<caucus::endpoint> listen(const caucus::endpoint& where) {
    namespace transport = caucus::transport;
    if (auto opened = acceptor_.open(where); !opened)
      return std::move(opened).reason();
    acceptor_.start([this](transport::tcp::socket socket) {
      if (transport::is_near_limit(socket.native_handle(), transport::spared_by_http))
        return; // The socket closes itself.
      transport::error_code failed;
      socket.set_option(transport::tcp::no_delay{true}, failed);
      socket.set_option(transport::tcp::socket::keep_alive{true}, failed);
      socket.native_non_blocking(true, failed);
      if (failed)
        return;
      sockets_.add(socket.native_handle());
      grpc::AddInsecureChannelFromFd(server_.get(), socket.release());
    });
    accepting_.start("kv.grpc.accept");
    return acceptor_.local();
  }

private:
  void run() {
    pthread_setname_np(pthread_self(), "kv.grpc");
    void* tag = nullptr;
    for (bool is_ok = false; queue_->Next(&tag, &is_ok);)
      open_call::go_on(tag, is_ok);
  }

  /// False if there are too many calls.
  bool await_call() {
    const std::lock_guard guard{mutex_};
    if (!is_stopping_) {
      ++calls_;
      owner& self = *this;
      std::make_shared<open_call>(self)->await(service_, *queue_);
    }
    return calls_ <= calls_max + awaited_calls;
  }

  void on_started(const call_ptr& x) override {
    if (await_call())
      handler_(x);
    else
      x->finish(grpc::RESOURCE_EXHAUSTED, "etcdserver: too many requests");
  }

  void on_released() override {
    const std::lock_guard guard{mutex_};
    if (--calls_ <= awaited_calls)
      released_.notify_all();
  }

  const call_handler handler_;
  grpc::AsyncGenericService service_;
  std::unique_ptr<grpc::ServerCompletionQueue> queue_;
  std::unique_ptr<grpc::Server> server_;
  std::thread thread_;
  caucus::transport::io_thread accepting_;
  caucus::transport::acceptor acceptor_{*accepting_.io()};
  lent_sockets sockets_; ///< The accepting thread's, until that has stopped.
  std::mutex mutex_;     ///< Guards what follows.
  std::condition_variable released_;
  size_t calls_ = 0; ///< With those that are awaited.
  bool is_stopping_ = false;
};

server::server(call_handler handler) : impl_{std::make_unique<impl>(std::move(handler))} {}
server::~server() = default;

caucus::result<caucus::endpoint> server::listen(const caucus::endpoint& where) {
  return impl_->listen(where);
}

} // namespace kv::rpc
