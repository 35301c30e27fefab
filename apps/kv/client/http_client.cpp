#include "apps/kv/client/http_client.hpp"

#include "base/endpoint.hpp"

#include <boost/asio/connect.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/core/tcp_stream.hpp>
#include <boost/beast/http/read.hpp>
#include <boost/beast/http/string_body.hpp>
#include <boost/beast/http/write.hpp>

#include <array>
#include <limits>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <thread>

namespace kv {

namespace {

namespace asio = boost::asio;
namespace beast = boost::beast;
using std::chrono::steady_clock;

constexpr std::chrono::milliseconds retry_pause{100};

/// One request, with a limit for each step.
class connection {
public:
  using parser = beast::http::response_parser<beast::http::string_body>;

  explicit connection(steady_clock::time_point deadline) : deadline_{deadline} {
    // Not `none`: Boost 1.74 finds every Content-Length too large for that.
    parser_.body_limit(std::numeric_limits<uint64_t>::max());
  }

  beast::error_code connect(const caucus::endpoint& to) {
    asio::ip::tcp::resolver resolver{io_};
    beast::error_code failed;
    const auto found = resolver.resolve(to.host, std::to_string(to.port), failed);
    return failed ? failed : run([&](auto done) { stream_.async_connect(found, std::move(done)); });
  }

  beast::error_code send(const caucus::endpoint& to, const std::string& method,
                         const std::string& path, const std::string& body) {
    beast::http::request<beast::http::string_body> request;
    request.method_string(method);
    request.target(path);
    request.set(beast::http::field::host, to_string(to));
    request.set(beast::http::field::content_type, "application/json");
    request.body() = body;
    request.prepare_payload();
    return run([&](auto done) { beast::http::async_write(stream_, request, std::move(done)); });
  }

  beast::error_code read() {
    return run(
      [&](auto done) { beast::http::async_read(stream_, buffer_, parser_, std::move(done)); });
  }

  /// `is_begun`: without a limit for the silence between two messages.
  beast::error_code read_some(bool is_begun) {
    if (is_begun) {
      notice_death();
      stream_.expires_never();
    } else {
      stream_.expires_at(deadline_);
    }
    return run_freely(
      [&](auto done) { beast::http::async_read_some(stream_, buffer_, parser_, std::move(done)); });
  }

  [[nodiscard]] parser& answer() { return parser_; }

private:
  template <class Begin>
  beast::error_code run(const Begin& begin) {
    stream_.expires_at(deadline_);
    return run_freely(begin);
  }
  /// A machine without power says nothing, and neither does a store in which nothing happens.
  void notice_death() {
    const int socket = stream_.socket().native_handle();
    for (const auto& [level, name, value] : {std::array{SOL_SOCKET, SO_KEEPALIVE, 1},
                                             {IPPROTO_TCP, TCP_KEEPIDLE, 10},
                                             {IPPROTO_TCP, TCP_KEEPINTVL, 5},
                                             {IPPROTO_TCP, TCP_KEEPCNT, 3}})
      static_cast<void>(::setsockopt(socket, level, name, &value, sizeof value));
  }
  template <class Begin>
  beast::error_code run_freely(const Begin& begin) {
    beast::error_code result = asio::error::operation_aborted;
    begin([&result](beast::error_code failed, const auto&...) { result = failed; });
    io_.restart();
    io_.run();
    return result;
  }

  const steady_clock::time_point deadline_;
  asio::io_context io_{1};
  beast::tcp_stream stream_{io_};
  beast::flat_buffer buffer_;
  parser parser_;
};

std::string describe(const caucus::endpoint& node, beast::error_code why) {
  return to_string(node) + ": "
         + (why == beast::http::error::end_of_stream || why == beast::http::error::bad_version
              ? "it ends the connection; is this the node's address for clients?"
              : why.message());
}

} // namespace

http_answer http_client::ask(const std::string& method, const std::string& path,
                             const std::string& body, bool is_read) {
  const auto deadline = steady_clock::now() + timeout_;
  std::string problem = "no node answers";
  http_answer refused; // By a node that runs: that says more than those that don't.
  for (size_t tried = 1;; ++tried) {
    connection link{deadline};
    const auto to = node();
    auto failed = link.connect(to);
    const bool is_sent = !failed;
    if (!failed)
      failed = link.send(to, method, path, body);
    if (!failed)
      failed = link.read();
    if (!failed) {
      http_answer told{link.answer().get().result_int(), link.answer().get().body()};
      // What certainly hasn't happened, another node may do.
      const bool is_refused = told.status == 503 && told.body.find("no leader") != told.body.npos;
      if (!is_refused)
        return told;
      refused = std::move(told);
    } else {
      problem = describe(to, failed);
      if (is_sent && !is_read)
        throw no_answer{problem, true};
    }
    if (steady_clock::now() + retry_pause > deadline) {
      if (refused.status != 0)
        return refused;
      throw no_answer{problem, false};
    }
    next_ = (next_ + 1) % nodes_.size();
    if (tried % nodes_.size() == 0)
      std::this_thread::sleep_for(retry_pause);
  }
}

void http_client::listen(const std::string& path, const std::string& body,
                         const std::function<bool(std::string_view)>& on_line) {
  connection link{steady_clock::now() + timeout_};
  auto failed = link.connect(node());
  if (!failed)
    failed = link.send(node(), "POST", path, body);
  std::string text;
  bool is_begun = false;
  while (!failed && !link.answer().is_done()) {
    failed = link.read_some(is_begun);
    text += std::exchange(link.answer().get().body(), {});
    for (size_t end = 0; (end = text.find('\n')) != text.npos; text.erase(0, end + 1)) {
      is_begun = true;
      if (!on_line(std::string_view{text}.substr(0, end)))
        return;
    }
  }
  const auto problem = failed ? describe(node(), failed)
                              : to_string(node()) + ": the stream has ended with status "
                                  + std::to_string(link.answer().get().result_int());
  next_ = (next_ + 1) % nodes_.size();
  throw no_answer{problem, false};
}

} // namespace kv
