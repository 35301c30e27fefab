#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>

namespace caucus::bench {

/// About the size of an append with one small command, and of its acknowledgement.
inline constexpr size_t request_bytes = 256;
inline constexpr size_t reply_bytes = 24;

/// Both ends of a connection over loopback. One end sends requests, and the other answers each.
class measured_link {
public:
  virtual ~measured_link() = default;

  /// Returns when `count` requests are answered. At most `window` are unanswered at a time. Throws
  /// `std::runtime_error` if the connection fails.
  virtual void exchange(uint64_t count, uint64_t window) = 0;
};

/// The transport of Caucus, with one message in each frame.
std::unique_ptr<measured_link> make_frame_link();
/// One gRPC call for each request.
std::unique_ptr<measured_link> make_grpc_call_link();
/// One long-lived gRPC stream in both directions.
std::unique_ptr<measured_link> make_grpc_stream_link();

} // namespace caucus::bench
