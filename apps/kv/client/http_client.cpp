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

/// A blocking connection for one request. All steps share one deadline.
class connection {
public:
  using parser = beast::http::response_parser<beast::http::string_body>;

  explicit connection(steady_clock::time_point deadline) : deadline_{deadline} {
    // Not `boost::none`, with which Boost 1.74 rejects every Content-Length as too large.
    parser_.body_limit(std::numeric_limits<uint64_t>::max());
  }

  beast::error_code connect(const caucus::endpoint& address) {
    asio::ip::tcp::resolver resolver{io_};
    beast::error_code error;
    const auto addresses = resolver.resolve(address.host, std::to_string(address.port), error);
    return error ? error
                 : run([&](auto on_done) { stream_.async_connect(addresses, std::move(on_done)); });
  }

  beast::error_code send(const caucus::endpoint& address, const std::string& method,
                         const std::string& path, const std::string& body) {
    beast::http::request<beast::http::string_body> request;
    request.method_string(method);
    request.target(path);
    request.set(beast::http::field::host, to_string(address));
    request.set(beast::http::field::content_type, "application/json");
    request.body() = body;
    request.prepare_payload();
    return run(
      [&](auto on_done) { beast::http::async_write(stream_, request, std::move(on_done)); });
  }

  beast::error_code read() {
    return run([&](auto on_done) {
      beast::http::async_read(stream_, buffer_, parser_, std::move(on_done));
    });
  }

  /// Once the first line has arrived, the deadline no longer applies, because a stream may be idle
  /// for any time.
  beast::error_code read_some(bool has_first_line) {
    if (has_first_line) {
      enable_keepalive();
      stream_.expires_never();
    } else {
      stream_.expires_at(deadline_);
    }
    return run_to_completion([&](auto on_done) {
      beast::http::async_read_some(stream_, buffer_, parser_, std::move(on_done));
    });
  }

  [[nodiscard]] parser& response_parser() { return parser_; }

private:
  template <class Initiator>
  beast::error_code run(const Initiator& initiate) {
    stream_.expires_at(deadline_);
    return run_to_completion(initiate);
  }
  /// Without TCP keepalive, a machine that has lost power would look like an idle store.
  void enable_keepalive() {
    const int socket = stream_.socket().native_handle();
    for (const auto& [level, name, value] : {std::array{SOL_SOCKET, SO_KEEPALIVE, 1},
                                             {IPPROTO_TCP, TCP_KEEPIDLE, 10},
                                             {IPPROTO_TCP, TCP_KEEPINTVL, 5},
                                             {IPPROTO_TCP, TCP_KEEPCNT, 3}})
      static_cast<void>(::setsockopt(socket, level, name, &value, sizeof value));
  }
  template <class Initiator>
  beast::error_code run_to_completion(const Initiator& initiate) {
    beast::error_code result = asio::error::operation_aborted;
    initiate([&result](beast::error_code error, const auto&...) { result = error; });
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

std::string describe(const caucus::endpoint& node, beast::error_code error) {
  return to_string(node) + ": "
         + (error == beast::http::error::end_of_stream || error == beast::http::error::bad_version
              ? "it ends the connection; is this the node's address for clients?"
              : error.message());
}

} // namespace

http_response http_client::ask(const std::string& method, const std::string& path,
                               const std::string& body, bool is_read) {
  const auto deadline = steady_clock::now() + timeout_;
  std::string failure = "no node answers";
  http_response last_refusal; // Reported in preference to connection errors, because it says more.
  for (size_t attempts = 1;; ++attempts) {
    connection client{deadline};
    const auto address = node();
    auto error = client.connect(address);
    const bool is_sent = !error;
    if (!error)
      error = client.send(address, method, path, body);
    if (!error)
      error = client.read();
    if (!error) {
      http_response response{client.response_parser().get().result_int(),
                             client.response_parser().get().body()};
      // This error guarantees that the request wasn't executed, so another node can be tried.
      const bool is_refused =
        response.status == 503 && response.body.find("no leader") != response.body.npos;
      if (!is_refused)
        return response;
      last_refusal = std::move(response);
    } else {
      failure = describe(address, error);
      if (is_sent && !is_read)
        throw request_failed{failure, true};
    }
    if (steady_clock::now() + retry_pause > deadline) {
      if (last_refusal.status != 0)
        return last_refusal;
      throw request_failed{failure, false};
    }
    next_ = (next_ + 1) % nodes_.size();
    if (attempts % nodes_.size() == 0)
      std::this_thread::sleep_for(retry_pause);
  }
}

void http_client::stream_lines(const std::string& path, const std::string& body,
                               const std::function<bool(std::string_view)>& on_line) {
  connection client{steady_clock::now() + timeout_};
  auto error = client.connect(node());
  if (!error)
    error = client.send(node(), "POST", path, body);
  std::string text;
  bool has_first_line = false;
  while (!error && !client.response_parser().is_done()) {
    error = client.read_some(has_first_line);
    text += std::exchange(client.response_parser().get().body(), {});
    for (size_t end = 0; (end = text.find('\n')) != text.npos; text.erase(0, end + 1)) {
      has_first_line = true;
      if (!on_line(std::string_view{text}.substr(0, end)))
        return;
    }
  }
  const auto failure = error ? describe(node(), error)
                             : to_string(node()) + ": the stream has ended with status "
                                 + std::to_string(client.response_parser().get().result_int());
  next_ = (next_ + 1) % nodes_.size();
  throw request_failed{failure, false};
}

} // namespace kv
