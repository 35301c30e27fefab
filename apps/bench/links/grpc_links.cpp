// Both links use gRPC's fastest interface, completion queues with one thread at each end. The
// messages are prepared bytes, so gRPC pays nothing for encoding them.

#include "apps/bench/links/measured_link.hpp"

#include <grpcpp/generic/async_generic_service.h>
#include <grpcpp/generic/generic_stub.h>
#include <grpcpp/grpcpp.h>

#include <algorithm>
#include <mutex>
#include <stdexcept>
#include <thread>
#include <utility>

namespace caucus::bench {

namespace {

constexpr auto call_method = "/bench.Peer/Append";
constexpr auto stream_method = "/bench.Peer/AppendStream";

grpc::ByteBuffer bytes_of_size(size_t size) {
  const grpc::Slice slice{std::string(size, 'x')};
  return {&slice, 1};
}

/// The server's side of one call. It has one operation pending at a time, and is its tag.
struct served_call {
  enum class phase { accepting, reading, writing, finishing };

  grpc::GenericServerContext context;
  grpc::GenericServerAsyncReaderWriter stream{&context};
  grpc::ByteBuffer request;
  phase pending = phase::accepting;
};

class answering_server {
public:
  answering_server() {
    grpc::ServerBuilder builder;
    builder.AddListeningPort("127.0.0.1:0", grpc::InsecureServerCredentials(), &port_);
    builder.RegisterAsyncGenericService(&service_);
    queue_ = builder.AddCompletionQueue();
    server_ = builder.BuildAndStart();
    if (!server_)
      throw std::runtime_error{"gRPC can't listen on loopback"};
    for (int i = 0; i < waiting_calls; ++i)
      accept();
    thread_ = std::thread{[this] { run(); }};
  }
  ~answering_server() {
    server_->Shutdown(std::chrono::system_clock::now());
    {
      const std::lock_guard guard{mutex_};
      is_stopping_ = true;
      queue_->Shutdown();
    }
    thread_.join();
  }

  [[nodiscard]] std::shared_ptr<grpc::Channel> connect() const {
    grpc::ChannelArguments arguments;
    arguments.SetInt(GRPC_ARG_ENABLE_HTTP_PROXY, 0);
    return grpc::CreateCustomChannel("ipv4:127.0.0.1:" + std::to_string(port_),
                                     grpc::InsecureChannelCredentials(), arguments);
  }

private:
  static constexpr int waiting_calls = 256;

  void accept() {
    auto* call = std::make_unique<served_call>().release(); // `run` deletes it.
    service_.RequestCall(&call->context, &call->stream, queue_.get(), queue_.get(), call);
  }

  void run() {
    void* tag = nullptr;
    for (bool succeeded = false; queue_->Next(&tag, &succeeded);) {
      std::unique_ptr<served_call> call{static_cast<served_call*>(tag)};
      const std::lock_guard guard{mutex_};
      if (succeeded && !is_stopping_ && call->pending != served_call::phase::finishing)
        advance(call.release());
    }
  }

  void advance(served_call* call) {
    using phase = served_call::phase;
    if (call->pending == phase::accepting)
      accept();
    if (call->pending != phase::reading) {
      call->pending = phase::reading;
      call->stream.Read(&call->request, call);
    } else if (call->context.method() == stream_method) {
      call->pending = phase::writing;
      call->stream.Write(reply_, call);
    } else {
      call->pending = phase::finishing;
      call->stream.WriteAndFinish(reply_, {}, grpc::Status::OK, call);
    }
  }

  const grpc::ByteBuffer reply_ = bytes_of_size(reply_bytes);
  int port_ = 0;
  grpc::AsyncGenericService service_;
  std::unique_ptr<grpc::ServerCompletionQueue> queue_;
  std::unique_ptr<grpc::Server> server_;
  std::mutex mutex_; ///< No operation may start after the queue is shut down.
  bool is_stopping_ = false;
  std::thread thread_;
};

class grpc_link : public measured_link {
protected:
  /// The tag of the next operation that completes.
  void* next_completion() {
    void* tag = nullptr;
    if (bool succeeded = false; !queue_.Next(&tag, &succeeded) || !succeeded)
      throw std::runtime_error{"gRPC has lost its connection"};
    return tag;
  }

  const grpc::ByteBuffer request_ = bytes_of_size(request_bytes);
  answering_server server_;
  grpc::GenericStub stub_{server_.connect()};
  grpc::CompletionQueue queue_;
};

class grpc_call_link final : public grpc_link {
public:
  void exchange(uint64_t count, uint64_t window) override {
    for (uint64_t sent = 0, answered = 0; answered < count; ++answered) {
      for (; sent < std::min(count, answered + window); ++sent)
        start_call();
      const std::unique_ptr<pending_call> call{static_cast<pending_call*>(next_completion())};
      if (!call->status.ok())
        throw std::runtime_error{"gRPC: " + call->status.error_message()};
    }
  }

private:
  struct pending_call {
    grpc::ClientContext context;
    std::unique_ptr<grpc::GenericClientAsyncResponseReader> reader;
    grpc::ByteBuffer reply;
    grpc::Status status;
  };

  void start_call() {
    auto* call = std::make_unique<pending_call>().release(); // `exchange` deletes it.
    call->reader = stub_.PrepareUnaryCall(&call->context, call_method, request_, &queue_);
    call->reader->StartCall();
    call->reader->Finish(&call->reply, &call->status, call);
  }
};

class grpc_stream_link final : public grpc_link {
public:
  grpc_stream_link() {
    stream_->StartCall(this);
    next_completion();
  }
  ~grpc_stream_link() override { context_.TryCancel(); }

  /// A stream takes one write and one read at a time. A read's tag is the reply.
  void exchange(uint64_t count, uint64_t window) override {
    bool is_writing = false;
    bool is_reading = false;
    for (uint64_t sent = 0, answered = 0; answered < count || is_writing;) {
      if (!is_writing && sent < std::min(count, answered + window)) {
        stream_->Write(request_, this);
        is_writing = true;
        ++sent;
      }
      if (answered < count && !std::exchange(is_reading, true))
        stream_->Read(&reply_, &reply_);
      if (next_completion() == &reply_) {
        is_reading = false;
        ++answered;
      } else {
        is_writing = false;
      }
    }
  }

private:
  grpc::ClientContext context_;
  std::unique_ptr<grpc::GenericClientAsyncReaderWriter> stream_ =
    stub_.PrepareCall(&context_, stream_method, &queue_);
  grpc::ByteBuffer reply_;
};

} // namespace

std::unique_ptr<measured_link> make_grpc_call_link() { return std::make_unique<grpc_call_link>(); }
std::unique_ptr<measured_link> make_grpc_stream_link() {
  return std::make_unique<grpc_stream_link>();
}

} // namespace caucus::bench
