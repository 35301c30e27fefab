#include "apps/kv/grpc/open_call.hpp"

#include <utility>
#include <vector>

namespace kv::rpc {

namespace {

/// Beyond it, a client that asks without taking the answers has to wait.
constexpr size_t unread_bytes_max = size_t{4} << 20;
/// What a waiting message takes beside its bytes.
constexpr size_t message_overhead_bytes = 64;

std::string bytes_in(const grpc::ByteBuffer& buffer) {
  std::vector<grpc::Slice> slices;
  std::string bytes;
  if (!buffer.Dump(&slices).ok()) // It has none.
    return bytes;
  bytes.reserve(buffer.Length());
  for (const auto& x : slices)
    bytes.append(reinterpret_cast<const char*>(x.begin()), x.size());
  return bytes;
}

} // namespace

void open_call::await(grpc::AsyncGenericService& service, grpc::ServerCompletionQueue& queue) {
  const std::lock_guard guard{mutex_};
  self_ = shared_from_this();
  wire_->context.AsyncNotifyWhenDone(&ended_);
  service.RequestCall(&wire_->context, &wire_->stream, &queue, &queue, &started_);
}

void open_call::go_on(void* tag, bool is_ok) {
  const auto [of, done] = *static_cast<const step*>(tag);
  const auto kept = of->shared_from_this();
  (of->*done)(is_ok);
  of->release_if_idle();
}

std::string open_call::metadata(const std::string& name) const {
  const std::lock_guard guard{mutex_};
  if (is_over_)
    return {};
  const auto& all = wire_->context.client_metadata();
  const auto found = all.find(name);
  return found == all.end() ? "" : std::string{found->second.begin(), found->second.end()};
}

void open_call::read(reader then) {
  const std::lock_guard guard{mutex_};
  if (is_over_)
    return;
  reader_ = std::move(then);
  start_steps();
}

size_t open_call::write(std::string message) {
  const std::lock_guard guard{mutex_};
  enqueue(std::move(message));
  start_steps();
  return is_over_ ? 0 : waiting_bytes_;
}

size_t open_call::waiting_bytes() const {
  const std::lock_guard guard{mutex_};
  return is_over_ ? 0 : waiting_bytes_;
}

void open_call::cancel() {
  const std::lock_guard guard{mutex_};
  if (!is_over_)
    wire_->context.TryCancel();
}

void open_call::answer(std::string message) {
  const std::lock_guard guard{mutex_};
  enqueue(std::move(message));
  if (!status_)
    status_.emplace();
  start_steps();
}

void open_call::finish(int code, std::string_view text) {
  const std::lock_guard guard{mutex_};
  if (!status_)
    status_.emplace(static_cast<grpc::StatusCode>(code), std::string{text});
  start_steps();
}

void open_call::on_progress(std::function<void()> run) {
  std::unique_lock guard{mutex_};
  if (!is_over_) {
    progress_ = std::move(run);
    return;
  }
  guard.unlock();
  run();
}

bool open_call::is_over() const {
  const std::lock_guard guard{mutex_};
  return is_over_;
}

void open_call::enqueue(std::string message) {
  if (is_over_ || is_finished_ || status_)
    return;
  waiting_bytes_ += message.size() + message_overhead_bytes;
  waiting_.push_back(std::move(message));
}

/// gRPC takes one read and one write at a time.
void open_call::start_steps() {
  if (is_over_ || is_finished_)
    return;
  auto& stream = wire_->stream;
  if (reader_ && !is_reading_ && !status_ && waiting_bytes_ <= unread_bytes_max) {
    is_reading_ = true;
    stream.Read(&wire_->received, &read_);
  }
  if (is_writing_ || (waiting_.empty() && !status_))
    return;
  is_writing_ = true;
  if (waiting_.empty()) {
    is_finished_ = true;
    return stream.Finish(*status_, &written_);
  }
  const grpc::Slice slice{waiting_.front()};
  const grpc::ByteBuffer message{&slice, 1};
  writing_bytes_ = slice.size() + message_overhead_bytes;
  waiting_.pop_front();
  is_finished_ = waiting_.empty() && status_ && status_->ok();
  if (is_finished_)
    stream.WriteAndFinish(message, {}, *status_, &written_);
  else
    stream.Write(message, &written_);
}

void open_call::on_started(bool is_ok) {
  if (!is_ok) // The server stops. gRPC tells of no end of a call that hasn't started.
    return on_ended(false);
  method_ = wire_->context.method();
  owner_.on_started(shared_from_this());
}

void open_call::on_read(bool is_ok) {
  std::unique_lock guard{mutex_};
  is_reading_ = false;
  const auto then = std::exchange(reader_, {});
  auto message = is_ok ? std::optional{bytes_in(wire_->received)} : std::nullopt;
  wire_->received.Clear();
  const bool is_wanted = !is_over_ && !status_;
  guard.unlock();
  if (is_wanted)
    then(std::move(message));
}

void open_call::on_written(bool is_ok) {
  std::unique_lock guard{mutex_};
  is_writing_ = false;
  is_finished_ = is_finished_ || !is_ok;
  waiting_bytes_ -= std::exchange(writing_bytes_, 0);
  start_steps();
  const auto run = waiting_bytes_ == 0 ? progress_ : nullptr;
  guard.unlock();
  if (run)
    run();
}

void open_call::on_ended(bool /*is_ok*/) {
  std::unique_lock guard{mutex_};
  is_over_ = true;
  waiting_.clear();
  // Both may hold this call.
  const auto run = std::exchange(progress_, {});
  const auto unread = std::exchange(reader_, {});
  guard.unlock();
  if (run)
    run();
}

void open_call::release_if_idle() {
  std::unique_lock guard{mutex_};
  if (!is_over_ || is_reading_ || is_writing_)
    return;
  wire_.reset();
  const auto self = std::exchange(self_, {});
  guard.unlock();
  owner_.on_released();
}

} // namespace kv::rpc
