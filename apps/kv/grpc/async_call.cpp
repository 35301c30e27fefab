#include "apps/kv/grpc/async_call.hpp"

#include <utility>
#include <vector>

namespace kv::rpc {

namespace {

/// Reading pauses above this many unsent bytes, which slows down a client that sends requests
/// without reading the answers.
constexpr size_t unsent_bytes_max = size_t{4} << 20;
/// The approximate memory that a queued message takes in addition to its bytes.
constexpr size_t message_overhead_bytes = 64;

std::string to_bytes(const grpc::ByteBuffer& buffer) {
  std::vector<grpc::Slice> slices;
  std::string bytes;
  if (!buffer.Dump(&slices).ok()) // The buffer is empty.
    return bytes;
  bytes.reserve(buffer.Length());
  for (const auto& slice : slices)
    bytes.append(reinterpret_cast<const char*>(slice.begin()), slice.size());
  return bytes;
}

} // namespace

void async_call::request_call(grpc::AsyncGenericService& service,
                              grpc::ServerCompletionQueue& queue) {
  const std::lock_guard guard{mutex_};
  self_ = shared_from_this();
  grpc_->context.AsyncNotifyWhenDone(&ended_tag_);
  service.RequestCall(&grpc_->context, &grpc_->stream, &queue, &queue, &started_tag_);
}

void async_call::on_completion(void* tag, bool is_ok) {
  const auto [target, handler] = *static_cast<const completion_tag*>(tag);
  const auto keep_alive = target->shared_from_this();
  (target->*handler)(is_ok);
  target->release_if_idle();
}

std::string async_call::metadata(const std::string& name) const {
  const std::lock_guard guard{mutex_};
  if (is_over_)
    return {};
  const auto& entries = grpc_->context.client_metadata();
  const auto found = entries.find(name);
  return found == entries.end() ? "" : std::string{found->second.begin(), found->second.end()};
}

void async_call::read(reader on_message) {
  const std::lock_guard guard{mutex_};
  if (is_over_)
    return;
  reader_ = std::move(on_message);
  start_operations();
}

size_t async_call::write(std::string message) {
  const std::lock_guard guard{mutex_};
  enqueue(std::move(message));
  start_operations();
  return is_over_ ? 0 : unsent_bytes_;
}

size_t async_call::unsent_bytes() const {
  const std::lock_guard guard{mutex_};
  return is_over_ ? 0 : unsent_bytes_;
}

void async_call::cancel() {
  const std::lock_guard guard{mutex_};
  if (!is_over_)
    grpc_->context.TryCancel();
}

void async_call::answer(std::string message) {
  const std::lock_guard guard{mutex_};
  enqueue(std::move(message));
  if (!status_)
    status_.emplace();
  start_operations();
}

void async_call::finish(int code, std::string_view text) {
  const std::lock_guard guard{mutex_};
  if (!status_)
    status_.emplace(static_cast<grpc::StatusCode>(code), std::string{text});
  start_operations();
}

void async_call::on_progress(std::function<void()> callback) {
  std::unique_lock guard{mutex_};
  if (!is_over_) {
    on_progress_ = std::move(callback);
    return;
  }
  guard.unlock();
  callback();
}

bool async_call::is_over() const {
  const std::lock_guard guard{mutex_};
  return is_over_;
}

void async_call::enqueue(std::string message) {
  if (is_over_ || is_finished_ || status_)
    return;
  unsent_bytes_ += message.size() + message_overhead_bytes;
  unsent_.push_back(std::move(message));
}

/// gRPC allows one pending read and one pending write at a time.
void async_call::start_operations() {
  if (is_over_ || is_finished_)
    return;
  auto& stream = grpc_->stream;
  if (reader_ && !is_reading_ && !status_ && unsent_bytes_ <= unsent_bytes_max) {
    is_reading_ = true;
    stream.Read(&grpc_->received, &read_tag_);
  }
  if (is_writing_ || (unsent_.empty() && !status_))
    return;
  is_writing_ = true;
  if (unsent_.empty()) {
    is_finished_ = true;
    return stream.Finish(*status_, &written_tag_);
  }
  const grpc::Slice slice{unsent_.front()};
  const grpc::ByteBuffer message{&slice, 1};
  writing_bytes_ = slice.size() + message_overhead_bytes;
  unsent_.pop_front();
  is_finished_ = unsent_.empty() && status_ && status_->ok();
  if (is_finished_)
    stream.WriteAndFinish(message, {}, *status_, &written_tag_);
  else
    stream.Write(message, &written_tag_);
}

void async_call::on_started(bool is_ok) {
  // The server is stopping. gRPC sends no end notification for a call that never started.
  if (!is_ok)
    return on_ended(false);
  method_ = grpc_->context.method();
  owner_.on_started(shared_from_this());
}

void async_call::on_read(bool is_ok) {
  std::unique_lock guard{mutex_};
  is_reading_ = false;
  const auto on_message = std::exchange(reader_, {});
  auto message = is_ok ? std::optional{to_bytes(grpc_->received)} : std::nullopt;
  grpc_->received.Clear();
  const bool is_wanted = !is_over_ && !status_;
  guard.unlock();
  if (is_wanted)
    on_message(std::move(message));
}

void async_call::on_written(bool is_ok) {
  std::unique_lock guard{mutex_};
  is_writing_ = false;
  is_finished_ = is_finished_ || !is_ok;
  unsent_bytes_ -= std::exchange(writing_bytes_, 0);
  start_operations();
  const auto callback = unsent_bytes_ == 0 ? on_progress_ : nullptr;
  guard.unlock();
  if (callback)
    callback();
}

void async_call::on_ended(bool /*is_ok*/) {
  std::unique_lock guard{mutex_};
  is_over_ = true;
  unsent_.clear();
  // Both callbacks may own this call, so they are released to break the cycle.
  const auto callback = std::exchange(on_progress_, {});
  const auto pending_reader = std::exchange(reader_, {});
  guard.unlock();
  if (callback)
    callback();
}

void async_call::release_if_idle() {
  std::unique_lock guard{mutex_};
  if (!is_over_ || is_reading_ || is_writing_)
    return;
  grpc_.reset();
  const auto self = std::exchange(self_, {});
  guard.unlock();
  owner_.on_released();
}

} // namespace kv::rpc
