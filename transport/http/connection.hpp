#pragma once

#include "transport/http/backlog.hpp"
#include "transport/http/channel.hpp"
#include "transport/http/request_reader.hpp"
#include "transport/http/server.hpp"

#include <boost/asio/io_context.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http/parser.hpp>

#include <atomic>
#include <deque>
#include <mutex>
#include <optional>

namespace caucus::http {

/// What the connections of one thread share; each thread of a server has a copy. An exchange that
/// nobody has answered keeps it when the server has ended.
struct server_context {
  server_limits limits;
  request_handler handler;
  tunnel_handler on_tunnel;
  std::shared_ptr<boost::asio::io_context> io;
  refusal_formatter format_refusal{};
  /// Bytes held for requests that come in parts.
  struct partial_requests {
    std::atomic<size_t> headers{0}; ///< Of which not even the header is whole.
    std::atomic<size_t> bodies{0};
  };
  std::shared_ptr<partial_requests> partial = std::make_shared<partial_requests>();
  std::shared_ptr<std::atomic<size_t>> connections = std::make_shared<std::atomic<size_t>>();
  mutable backlog unsent = backlog{};
  std::string parallel_prefix{}; ///< See `server_threads`.
  std::shared_ptr<std::mutex> serial_handlers = std::make_shared<std::mutex>();

  /// Locks `serial_handlers`, unless requests for this path may be handled in parallel.
  [[nodiscard]] std::unique_lock<std::mutex> lock_for(std::string_view path) const {
    return path.starts_with(parallel_prefix) ? std::unique_lock<std::mutex>{}
                                             : std::unique_lock{*serial_handlers};
  }
};

/// One client. Takes the next request when the last one is answered. Lives on the server's thread,
/// but for what an exchange offers. Its last owner may be on another.
class connection : public std::enable_shared_from_this<connection> {
public:
  using clock = std::chrono::steady_clock;

  connection(std::shared_ptr<const server_context> of, transport::stream from, std::string refusal);

  void start();
  void close();
  /// The server asks from time to time: a timer for each step would cost more than the step.
  void close_if_late(clock::time_point now) {
    if (now > deadline_ || (client_.encrypted && !client_.encrypted->is_still_trusted(now)))
      close();
  }
  ~connection() { hold(0, 0); }

private:
  class open_exchange;
  friend class open_exchange;
  using error_code = boost::beast::error_code;

  void reset_reader();
  void read_next();
  void read_more();
  /// Parses what has come.
  void advance();
  /// So many bytes of a request that isn't whole yet. False: all clients together have too many.
  bool hold(size_t header, size_t body);
  void on_request();
  void upgrade(std::string_view method, const boost::beast::http::fields& headers);
  void watch_for_end();
  void refuse(error_code why);

  // For the exchange, on the server's thread.
  void send(const response& x);
  void begin(response head);
  void send_text(std::string text, bool is_last);
  void enqueue(std::string text);
  void send_first();
  void wait_for_socket();
  void on_sent();
  void linger();

  const std::shared_ptr<const server_context> of_;
  transport::stream client_;
  const std::string refusal_; ///< Of each request.
  const channel channel_;
  const std::string user_;
  const server_limits& limits_;
  boost::beast::flat_buffer buffer_;
  std::optional<request_reader> reader_;
  std::weak_ptr<open_exchange> current_;
  std::optional<response> stream_head_;
  std::optional<uint64_t> stream_bytes_left_; ///< Set if that head has a `Content-Length`.
  std::deque<std::string> sending_;           ///< The first one is under way.
  size_t sent_ = 0;                           ///< Of that one.
  backlog::place unsent_;                     ///< Has the bytes of `sending_`.
  clock::time_point deadline_ = clock::time_point::max(); ///< Of what is under way.
  size_t held_header_ = 0;
  size_t held_body_ = 0;
  bool is_continued_ = false; ///< The client was told to send the body.
  bool ends_after_answer_ = false;
  bool is_upgraded_ = false; ///< It is handed over once the answer is sent.
  bool is_old_ = false;      ///< HTTP/1.0.
  bool is_head_ = false;     ///< It wants no body.
  bool has_begun_ = false;   ///< A stream's header is sent.
  bool is_answered_ = false; ///< All of the answer is in `sending_`.
};

} // namespace caucus::http
