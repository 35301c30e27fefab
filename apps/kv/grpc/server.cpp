#include "apps/kv/grpc/server.hpp"

#include "apps/kv/grpc/async_call.hpp"
#include "apps/kv/grpc/socket_registry.hpp"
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

/// The number of calls that are requested from gRPC in advance, and so can start at once.
constexpr size_t requested_calls = 64;
/// The limit for gRPC's own buffers of all connections, such as partly received messages.
constexpr size_t memory_bytes_max = size_t{1} << 30;
/// How long a stopping server waits for calls to finish. Watches never finish by themselves.
constexpr std::chrono::milliseconds shutdown_grace{200};

void set_limits(grpc::ServerBuilder& builder) {
  builder.SetMaxReceiveMessageSize(server::message_bytes_max);
  builder.SetResourceQuota(grpc::ResourceQuota{}.Resize(memory_bytes_max));
  // Compression is off because gRPC applies the size limit only to the compressed size
  // (message_decompress_filter.cc).
  builder.SetCompressionAlgorithmSupportStatus(GRPC_COMPRESS_GZIP, false);
  builder.SetCompressionAlgorithmSupportStatus(GRPC_COMPRESS_DEFLATE, false);
  // etcd's clients ping every few seconds, for which gRPC would disconnect them by default.
  builder.AddChannelArgument(GRPC_ARG_KEEPALIVE_PERMIT_WITHOUT_CALLS, 1);
  builder.AddChannelArgument(GRPC_ARG_HTTP2_MIN_RECV_PING_INTERVAL_WITHOUT_DATA_MS, 1000);
  // Keeps one connection from using up all calls. Its client queues further calls.
  builder.AddChannelArgument(GRPC_ARG_MAX_CONCURRENT_STREAMS,
                             static_cast<int>(server::calls_max / 4));
  builder.AddChannelArgument(GRPC_ARG_ENABLE_CHANNELZ, 0);
}

} // namespace

class server::impl final : private async_call::owner {
public:
  explicit impl(call_handler handler) : handler_{std::move(handler)} {
    grpc::ServerBuilder builder;
    set_limits(builder);
    builder.RegisterAsyncGenericService(&service_);
    queue_ = builder.AddCompletionQueue();
    server_ = builder.BuildAndStart();
    for (size_t i = 0; i < requested_calls; ++i)
      request_call();
    thread_ = std::thread{[this] { run(); }};
  }

  ~impl() {
    accept_thread_.stop([this] { acceptor_.stop(); });
    std::unique_lock guard{mutex_};
    released_.wait_for(guard, shutdown_grace, [this] { return calls_ <= requested_calls; });
    is_stopping_ = true;
    guard.unlock();
    // gRPC answers a call that arrives during its shutdown with CANCELLED, which makes etcd's
    // clients give up a watch. If the connection is closed instead, they switch to another node.
    sockets_.shut_down_all();
    server_->Shutdown(std::chrono::system_clock::now());
    guard.lock();
    // No operation may start on a queue that is shut down, so all calls must be released first.
    released_.wait(guard, [this] { return calls_ == 0; });
    guard.unlock();
    queue_->Shutdown();
    thread_.join();
  }

  /// Accepts connections here, because gRPC's own listener would use up the last file descriptors,
  /// which the log needs.
  caucus::result<caucus::endpoint> listen(const caucus::endpoint& address) {
    namespace transport = caucus::transport;
    if (auto opened = acceptor_.open(address); !opened)
      return std::move(opened).reason();
    acceptor_.start([this](transport::tcp::socket socket) {
      if (transport::is_near_limit(socket.native_handle(), transport::spared_by_http))
        return; // The socket's destructor closes the connection.
      transport::error_code error;
      socket.set_option(transport::tcp::no_delay{true}, error);
      socket.set_option(transport::tcp::socket::keep_alive{true}, error);
      socket.native_non_blocking(true, error);
      if (error)
        return;
      sockets_.add(socket.native_handle());
      grpc::AddInsecureChannelFromFd(server_.get(), socket.release());
    });
    accept_thread_.start("kv.grpc.accept");
    return acceptor_.local();
  }

private:
  void run() {
    pthread_setname_np(pthread_self(), "kv.grpc");
    void* tag = nullptr;
    for (bool is_ok = false; queue_->Next(&tag, &is_ok);)
      async_call::on_completion(tag, is_ok);
  }

  /// Requests another call from gRPC. Returns false if too many calls are active.
  bool request_call() {
    const std::lock_guard guard{mutex_};
    if (!is_stopping_) {
      ++calls_;
      owner& self = *this;
      std::make_shared<async_call>(self)->request_call(service_, *queue_);
    }
    return calls_ <= calls_max + requested_calls;
  }

  void on_started(const call_ptr& started) override {
    if (request_call())
      handler_(started);
    else
      started->finish(grpc::RESOURCE_EXHAUSTED, "etcdserver: too many requests");
  }

  void on_released() override {
    const std::lock_guard guard{mutex_};
    if (--calls_ <= requested_calls)
      released_.notify_all();
  }

  const call_handler handler_;
  grpc::AsyncGenericService service_;
  std::unique_ptr<grpc::ServerCompletionQueue> queue_;
  std::unique_ptr<grpc::Server> server_;
  std::thread thread_;
  caucus::transport::io_thread accept_thread_;
  caucus::transport::acceptor acceptor_{*accept_thread_.io()};
  socket_registry sockets_; ///< Used only by the accepting thread until that has stopped.
  std::mutex mutex_;        ///< Guards the members below.
  std::condition_variable released_;
  size_t calls_ = 0; ///< Includes the calls that are requested but haven't started.
  bool is_stopping_ = false;
};

server::server(call_handler handler) : impl_{std::make_unique<impl>(std::move(handler))} {}
server::~server() = default;

caucus::result<caucus::endpoint> server::listen(const caucus::endpoint& address) {
  return impl_->listen(address);
}

} // namespace kv::rpc
