#include "transport/http2/grpc_tunnel.hpp"

#include "transport/http2/grpc_framing.hpp"

#include <array>
#include <cerrno>
#include <format>
#include <sys/uio.h>
#include <utility>

namespace caucus::http2 {

namespace {

constexpr size_t receive_bytes = size_t{32} << 10;
/// Later headers of a block are ignored.
constexpr size_t header_bytes_max = size_t{16} << 10;
/// Only a peer that provokes answers, such as to pings, and never reads them reaches this limit.
constexpr size_t frames_bytes_max = size_t{1} << 20;

} // namespace

grpc_tunnel::grpc_tunnel(int socket, std::optional<endpoint> callee)
  : socket_{socket},
    callee_{std::move(callee)},
    session_{make_session(callee_ ? side::client : side::server, this, set_callbacks)} {
  // The windows can be this large, because the socket is read only when the owner wants input.
  const std::array<nghttp2_settings_entry, 3> settings{{
    {NGHTTP2_SETTINGS_ENABLE_PUSH, 0},
    {NGHTTP2_SETTINGS_MAX_CONCURRENT_STREAMS, 1},
    {NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, NGHTTP2_MAX_WINDOW_SIZE},
  }};
  nghttp2_submit_settings(session_.get(), NGHTTP2_FLAG_NONE, settings.data(), settings.size());
  nghttp2_session_set_local_window_size(session_.get(), NGHTTP2_FLAG_NONE, 0,
                                        NGHTTP2_MAX_WINDOW_SIZE);
}

grpc_tunnel::progress grpc_tunnel::read(std::span<std::byte> into) {
  const std::lock_guard guard{mutex_};
  const auto copied = copy_input(into, 1);
  input_.erase(0, copied.bytes);
  if (copied.is == status::ended && !std::exchange(is_ending_, true))
    flush(); // The owner will close the socket, which without this is an error to gRPC.
  return copied;
}

grpc_tunnel::progress grpc_tunnel::peek(std::span<std::byte> into) {
  const std::lock_guard guard{mutex_};
  return copy_input(into, into.size());
}

bool grpc_tunnel::has_more() const {
  const std::lock_guard guard{mutex_};
  return !input_.empty() || after_input_ != status::wants_read;
}

ssize_t grpc_tunnel::send(std::span<const iovec> parts) {
  const std::lock_guard guard{mutex_};
  if (owed_bytes_ == 0) {
    for (const auto& part : parts)
      owed_bytes_ = std::min(owed_bytes_ + part.iov_len, data_bytes_max);
    chunk_ += chunk_head(owed_bytes_);
    const auto end = chunk_.size() + owed_bytes_;
    for (const auto& part : parts)
      chunk_.append(static_cast<const char*>(part.iov_base),
                    std::min(part.iov_len, end - chunk_.size()));
  }
  const bool is_flushed = flush();
  if (after_input_ == status::failed)
    errno = EPROTO;
  else if (is_flushed && chunk_.empty())
    return static_cast<ssize_t>(std::exchange(owed_bytes_, 0));
  else if (is_flushed)
    errno = is_ending_ ? EPIPE : EAGAIN;
  return -1;
}

bool grpc_tunnel::awaits_window() const {
  const std::lock_guard guard{mutex_};
  return !chunk_.empty() && frames_.empty();
}

void grpc_tunnel::end() {
  const std::lock_guard guard{mutex_};
  is_ending_ = true;
  flush();
}

error grpc_tunnel::failure() const {
  const std::lock_guard guard{mutex_};
  return failure_;
}

grpc_tunnel::progress grpc_tunnel::copy_input(std::span<std::byte> into, size_t bytes_min) {
  if (input_.size() < bytes_min && after_input_ == status::wants_read)
    receive();
  const auto count = input_.copy(reinterpret_cast<char*>(into.data()), into.size());
  return {count < bytes_min ? after_input_ : status::done, count};
}

/// Reads only once, so that frames without data can't keep a thread busy for ever.
void grpc_tunnel::receive() {
  std::array<uint8_t, receive_bytes> bytes;
  const auto count = socket_.receive(std::as_writable_bytes(std::span{bytes}));
  if (count < 0 && errno != EAGAIN)
    return stop(status::failed, socket_.failure(errno));
  const auto used =
    count > 0 ? nghttp2_session_mem_recv(session_.get(), bytes.data(), static_cast<size_t>(count))
              : 0;
  flush(); // Frames that the socket doesn't take now go with the next read or send.
  const bool is_closed = count == 0 || nghttp2_session_want_read(session_.get()) == 0;
  if (used < 0)
    fail(errc::malformed, std::format("HTTP/2: {}", nghttp2_strerror(static_cast<int>(used))));
  else if (is_closed && callee_ && stream_id_ == 0)
    fail(errc::unreachable,
         "the other side hasn't answered in HTTP/2: peer-transport grpc needs a node "
         "that knows it there, or a proxy with HTTP/2 and without TLS");
  else if (is_closed)
    stop(status::ended);
}

bool grpc_tunnel::flush() {
  if (!chunk_.empty() || is_ending_)
    nghttp2_session_resume_data(session_.get(), stream_id_);
  if (!collect_frames(session_.get(), frames_, frames_bytes_max)
      || frames_.size() >= frames_bytes_max)
    fail(errc::malformed, "the other side doesn't read the HTTP/2 frames that it asks for");
  while (!frames_.empty()) {
    const auto sent = socket_.send(std::as_bytes(std::span{frames_}));
    if (sent < 0)
      return false;
    frames_.erase(0, static_cast<size_t>(sent));
  }
  return true;
}

void grpc_tunnel::stop(status how, error why) {
  if (after_input_ != status::wants_read)
    return;
  after_input_ = how;
  failure_ = std::move(why);
}

void grpc_tunnel::set_callbacks(nghttp2_session_callbacks* table, nghttp2_option* /*options*/) {
  nghttp2_session_callbacks_set_on_begin_headers_callback(
    table, [](nghttp2_session*, const nghttp2_frame*, void* tunnel) {
      return guarded<grpc_tunnel>(tunnel, [](grpc_tunnel& self) { self.headers_.clear(); });
    });
  nghttp2_session_callbacks_set_on_header_callback(
    table, [](nghttp2_session*, const nghttp2_frame*, const uint8_t* name, size_t name_size,
              const uint8_t* value, size_t value_size, uint8_t, void* tunnel) {
      return guarded<grpc_tunnel>(tunnel, [&](grpc_tunnel& self) {
        if (self.headers_.bytes() + name_size + value_size <= header_bytes_max)
          self.headers_.add(as_text(name, name_size), as_text(value, value_size));
      });
    });
  nghttp2_session_callbacks_set_on_frame_recv_callback(
    table, [](nghttp2_session*, const nghttp2_frame* frame, void* tunnel) {
      return guarded<grpc_tunnel>(tunnel, [frame](grpc_tunnel& self) { self.on_frame(*frame); });
    });
  nghttp2_session_callbacks_set_on_data_chunk_recv_callback(
    table,
    [](nghttp2_session*, uint8_t, int32_t id, const uint8_t* bytes, size_t size, void* tunnel) {
      return guarded<grpc_tunnel>(tunnel, [&](grpc_tunnel& self) {
        if (id == self.stream_id_ && self.after_input_ == status::wants_read
            && !self.reader_.unwrap(as_text(bytes, size), self.input_))
          self.fail(errc::malformed, "a gRPC message is compressed, or isn't one field of bytes");
      });
    });
  nghttp2_session_callbacks_set_on_frame_send_callback(table, reset_after_response);
  nghttp2_session_callbacks_set_on_stream_close_callback(
    table, [](nghttp2_session*, int32_t id, uint32_t code, void* tunnel) {
      return guarded<grpc_tunnel>(tunnel, [&](grpc_tunnel& self) {
        if (id == self.stream_id_)
          self.on_stream_closed(code);
      });
    });
}

void grpc_tunnel::on_frame(const nghttp2_frame& frame) {
  // A proxy with a small window may refuse data that is sent before its settings are known.
  if (callee_ && frame.hd.type == NGHTTP2_SETTINGS && stream_id_ == 0)
    call();
  else if (is_request(frame))
    answer(frame.hd.stream_id);
  else if (callee_ && frame.hd.type == NGHTTP2_HEADERS)
    check_response(frame);
  if (ends_stream(frame) && frame.hd.stream_id == stream_id_)
    stop(status::ended);
}

void grpc_tunnel::call() {
  const auto authority = to_string(*callee_);
  const std::array fields{
    static_header(":method", "POST"),         static_header(":scheme", "http"),
    static_header(":path", method),           copied_header(":authority", authority),
    static_header("content-type", grpc_type), static_header("te", "trailers")};
  const nghttp2_data_provider body{{}, fill_frame};
  stream_id_ =
    nghttp2_submit_request(session_.get(), nullptr, fields.data(), fields.size(), &body, nullptr);
}

/// A refusal leaves the connection open, because closing it could take the response back.
void grpc_tunnel::answer(int32_t id) {
  const bool is_call = is_grpc_request(headers_);
  const bool is_accepted = is_call && headers_.find(":path") == method && stream_id_ == 0;
  const auto refusal = std::format("this port serves HTTP/2 only for one gRPC call of {}", method);
  const std::array fields{static_header(":status", is_call ? "200" : "415"),
                          static_header("content-type", grpc_type),
                          static_header("grpc-status", "12"), // UNIMPLEMENTED
                          copied_header("grpc-message", refusal)};
  const nghttp2_data_provider body{{}, fill_frame};
  nghttp2_submit_response(session_.get(), id, fields.data(), is_accepted ? 2 : fields.size(),
                          is_accepted ? &body : nullptr);
  if (is_accepted)
    stream_id_ = id;
}

void grpc_tunnel::check_response(const nghttp2_frame& frame) {
  const auto http_status = headers_.find(":status");
  if (const auto code = headers_.find("grpc-status"); !code.empty() && code != "0")
    fail(errc::unreachable, std::format("the gRPC call has ended with status {:.8}: {:.200}", code,
                                        headers_.find("grpc-message")));
  else if (frame.headers.cat == NGHTTP2_HCAT_RESPONSE
           && (http_status != "200" || !has_grpc_type(headers_)))
    fail(errc::unreachable, std::format("HTTP status {} instead of a gRPC stream: the node is "
                                        "down, or its proxy has no route for {}",
                                        http_status, method));
}

/// A GOAWAY closes the stream only if the other side hasn't accepted it.
void grpc_tunnel::on_stream_closed(uint32_t code) {
  if (code != NGHTTP2_NO_ERROR)
    fail(errc::unreachable,
         std::format("the gRPC stream was reset: {}", nghttp2_http2_strerror(code)));
  else if (!is_ending_) // After `end`, the owner waits until the other side hangs up.
    stop(status::ended);
}

ssize_t grpc_tunnel::fill_frame(nghttp2_session* session, int32_t id, uint8_t* frame, size_t size,
                                uint32_t* flags, nghttp2_data_source* /*source*/, void* tunnel) {
  auto& self = *static_cast<grpc_tunnel*>(tunnel);
  const auto count = self.chunk_.copy(reinterpret_cast<char*>(frame), size);
  self.chunk_.erase(0, count);
  if (count > 0)
    return static_cast<ssize_t>(count);
  if (!self.is_ending_)
    return NGHTTP2_ERR_DEFERRED;
  *flags |= NGHTTP2_DATA_FLAG_EOF;
  const auto succeeded = static_header("grpc-status", "0");
  if (!self.callee_ && nghttp2_submit_trailer(session, id, &succeeded, 1) == 0)
    *flags |= NGHTTP2_DATA_FLAG_NO_END_STREAM;
  return 0;
}

} // namespace caucus::http2
