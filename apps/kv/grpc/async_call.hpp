#pragma once

#include "apps/kv/grpc/call.hpp"

#include <grpcpp/generic/async_generic_service.h>

#include <list>
#include <mutex>

namespace kv::rpc {

/// A call on gRPC's completion queue. It exists from the moment that the server waits for a client.
/// The object keeps itself alive until gRPC has completed all its operations. It then destroys its
/// gRPC state, because other owners may hold the call for longer than the server lives.
class async_call final : public call, public std::enable_shared_from_this<async_call> {
public:
  /// Receives notifications on the completion queue's thread.
  class owner {
  public:
    virtual void on_started(const call_ptr& started) = 0;
    /// Called once for each `request_call`.
    virtual void on_released() = 0;

  protected:
    ~owner() = default;
  };

  explicit async_call(owner& call_owner) : owner_{call_owner} {}

  /// Asks gRPC to bind the next incoming call to this object.
  void request_call(grpc::AsyncGenericService& service, grpc::ServerCompletionQueue& queue);
  /// Handles an event that the completion queue has returned.
  static void on_completion(void* tag, bool is_ok);

  [[nodiscard]] const std::string& method() const noexcept override { return method_; }
  [[nodiscard]] std::string metadata(const std::string& name) const override;
  void read(reader on_message) override;
  size_t write(std::string message) override;
  [[nodiscard]] size_t unsent_bytes() const override;
  void cancel() override;
  void answer(std::string message) override;
  void finish(int code, std::string_view text) override;
  void on_progress(std::function<void()> callback) override;
  [[nodiscard]] bool is_over() const override;

private:
  struct completion_tag {
    async_call* target;
    void (async_call::*handler)(bool);
  };
  struct grpc_state {
    grpc::GenericServerContext context;
    grpc::GenericServerAsyncReaderWriter stream{&context};
    grpc::ByteBuffer received;
  };

  void on_started(bool is_ok);
  void on_read(bool is_ok);
  void on_written(bool is_ok);
  void on_ended(bool is_ok);
  void release_if_idle();
  // The caller of these two functions must hold the mutex.
  void enqueue(std::string message);
  void start_operations();

  owner& owner_;
  completion_tag started_tag_{this, &async_call::on_started};
  completion_tag read_tag_{this, &async_call::on_read};
  completion_tag written_tag_{this, &async_call::on_written};
  completion_tag ended_tag_{this, &async_call::on_ended};
  std::string method_;

  mutable std::mutex mutex_; ///< Guards the members below.
  std::shared_ptr<async_call> self_;
  std::unique_ptr<grpc_state> grpc_ = std::make_unique<grpc_state>();
  reader reader_;
  std::function<void()> on_progress_;
  std::list<std::string> unsent_;
  size_t unsent_bytes_ = 0;  ///< Includes the message that is being written.
  size_t writing_bytes_ = 0; ///< The size of the message that is being written.
  std::optional<grpc::Status> status_;
  bool is_reading_ = false;
  bool is_writing_ = false;
  bool is_finished_ = false; ///< Whether the status was passed to gRPC, or a write has failed.
  bool is_over_ = false;
};

} // namespace kv::rpc
