#pragma once

#include "apps/kv/port/http2_stream.hpp"

namespace kv::port {

/// An HTTP/2 request that is no gRPC call. Its handler sees the same exchange as over HTTP/1.1.
class page_stream final : public http2_stream {
public:
  explicit page_stream(const origin& from);

  void check_deadline(clock::time_point now) override;

private:
  class exchange;

  void start() override {}
  void deliver() override;
  void refuse(refusal reason, std::string_view detail) override;
  void submit_head() override;
  void refuse_with(unsigned status);

  // For the exchange, on any thread.
  void answer(caucus::http::response response);
  void begin(caucus::http::response head);
  size_t write(std::string text);
  void end();
  /// Resets the stream unless its answer is complete.
  void abandon();

  const bool wants_body_; ///< False for the method HEAD.

  // Only the HTTP/2 thread uses these.
  clock::time_point last_progress_ = clock::now();
  uint64_t sent_at_last_check_ = 0;

  // The mutex guards these.
  caucus::http::response head_;
  bool is_streaming_ = false;
};

} // namespace kv::port
