#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <string>

namespace caucus::outside {

struct http_request {
  std::string method = "GET";
  std::string url{};
  std::map<std::string, std::string> headers{}; ///< The names are in lower case.
  std::string body{};
  std::chrono::milliseconds timeout{10'000};
  size_t answer_bytes_max = size_t{256} << 10;
  std::string authorities_file{}; ///< Empty: those of the system.
  bool needs_public_address = false;
};

struct http_answer {
  uint16_t status = 0; ///< 0 if no whole answer has come.
  std::string body{};
  bool is_too_large = false; ///< The body has only its beginning.
  int64_t retry_after_s = 0;
  /// How often the request may have gone out. It is repeated if a reused connection breaks.
  uint32_t times_sent = 0;
  std::string problem{};     ///< Why there is no status. It has no part of the request.
  bool is_permanent = false; ///< The problem would be the same next time.
};

/// Follows no redirects and uses no proxy. Thread-safe.
class http_client {
public:
  using answer_handler = std::function<void(http_answer)>;

  virtual ~http_client() = default;
  /// `done` runs once, on any thread, unless the client is stopped first. It must not wait.
  virtual void send(http_request request, answer_handler done) = 0;
  /// No handler runs after this has returned.
  virtual void stop() {}
};

/// A client with libcurl, and a thread of its own.
std::shared_ptr<http_client> make_curl_client();

} // namespace caucus::outside
