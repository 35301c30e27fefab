#pragma once

#include "apps/kv/grpc/call.hpp"

#include <grpcpp/generic/async_generic_service.h>

#include <list>
#include <mutex>

namespace kv::rpc {

/// A call on gRPC's completion queue, from the wait for a client on. It keeps itself until gRPC has
/// returned all of its steps, and then lets go of all that is gRPC's: others may hold it for longer
/// than the server lives.
class open_call final : public call, public std::enable_shared_from_this<open_call> {
public:
  /// Told on the queue's thread.
  class owner {
  public:
    virtual void on_started(const call_ptr& x) = 0;
    /// Once for each `await`.
    virtual void on_released() = 0;

  protected:
    ~owner() = default;
  };

  explicit open_call(owner& of) : owner_{of} {}

  /// Becomes the next call that a client makes.
  void await(grpc::AsyncGenericService& service, grpc::ServerCompletionQueue& queue);
  /// Of what the queue has returned.
  static void go_on(void* tag, bool is_ok);

  [[nodiscard]] const std::string& method() const noexcept override { return method_; }
  [[nodiscard]] std::string metadata(const std::string& name) const override;
  void read(reader then) override;
  size_t write(std::string message) override;
  [[nodiscard]] size_t waiting_bytes() const override;
  void cancel() override;
  void answer(std::string message) override;
  void finish(int code, std::string_view text) override;
  void on_progress(std::function<void()> run) override;
  [[nodiscard]] bool is_over() const override;

private:
  struct step {
    open_call* of;
    void (open_call::*done)(bool);
  };
  struct wire {
    grpc::GenericServerContext context;
    grpc::GenericServerAsyncReaderWriter stream{&context};
    grpc::ByteBuffer received;
  };

  void on_started(bool is_ok);
  void on_read(bool is_ok);
  void on_written(bool is_ok);
  void on_ended(bool is_ok);
  void release_if_idle();
  // These hold the lock.
  void enqueue(std::string message);
  void start_steps();

  owner& owner_;
  step started_{this, &open_call::on_started};
  step read_{this, &open_call::on_read};
  step written_{this, &open_call::on_written};
  step ended_{this, &open_call::on_ended};
  std::string method_;

  mutable std::mutex mutex_; ///< Guards what follows.
  std::shared_ptr<open_call> self_;
  std::unique_ptr<wire> wire_ = std::make_unique<wire>();
  reader reader_;
  std::function<void()> progress_;
  std::list<std::string> waiting_;
  size_t waiting_bytes_ = 0; ///< With the message that is under way.
  size_t writing_bytes_ = 0; ///< Of that one.
  std::optional<grpc::Status> status_;
  bool is_reading_ = false;
  bool is_writing_ = false;
  bool is_finished_ = false; ///< gRPC has the status, or the client takes nothing any more.
  bool is_over_ = false;
};

} // namespace kv::rpc
