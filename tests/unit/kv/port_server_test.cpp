#include "apps/kv/port/port_server.hpp"

#include "apps/kv/port/handshake_log.hpp"
#include "apps/kv/port/tls_server.hpp"
#include "tests/unit/kv/http2_client.hpp"

#include <doctest/doctest.h>

#include <atomic>
#include <sstream>

namespace {

using kv::port_test::http2_client;

std::string grpc_framed(const std::string& message) {
  std::string bytes(1, '\0');
  for (const unsigned shift : {24U, 16U, 8U, 0U})
    bytes += static_cast<char>(message.size() >> shift);
  return bytes + message;
}

/// A port whose handlers keep calls and requests for the test, unless these ask to fail or echo.
class served_port {
public:
  explicit served_port(const kv::port::port_limits& limits = {}) {
    const auto on_call = [this](const kv::rpc::call_ptr& call) {
      if (call->metadata("fail") == "yes")
        throw std::runtime_error{"out of order"};
      const std::lock_guard guard{mutex_};
      calls_.push_back(call);
    };
    const auto on_request = [this](const caucus::http::exchange_ptr& exchange) {
      if (exchange->asked().path == "/fail")
        throw std::runtime_error{"out of order"};
      if (exchange->asked().path == "/echo")
        return exchange->answer({.body = exchange->asked().body});
      const std::lock_guard guard{mutex_};
      exchanges_.push_back(exchange);
    };
    server_.emplace(limits, nullptr, kv::port::port_handlers{on_call, on_request, on_request});
    port_ = server_->listen({"--client", {"127.0.0.1", 0}})->port;
    server_->start();
  }

  [[nodiscard]] uint16_t port() const { return port_; }
  void stop() { server_.reset(); }
  kv::rpc::call_ptr next_call(http2_client& client) { return next(client, calls_); }
  caucus::http::exchange_ptr next_exchange(http2_client& client) {
    return next(client, exchanges_);
  }

private:
  template <class Pointer>
  Pointer next(http2_client& client, std::list<Pointer>& kept) {
    client.run_until([&] {
      const std::lock_guard guard{mutex_};
      return !kept.empty();
    });
    const std::lock_guard guard{mutex_};
    auto first = std::move(kept.front());
    kept.pop_front();
    return first;
  }

  std::mutex mutex_;
  std::list<kv::rpc::call_ptr> calls_;
  std::list<caucus::http::exchange_ptr> exchanges_;
  std::optional<kv::port::port_server> server_;
  uint16_t port_ = 0;
};

void echo_messages(const kv::rpc::call_ptr& call) {
  call->read([call](std::optional<std::string> message) {
    if (!message)
      return call->finish(0, {});
    call->write(*std::move(message));
    echo_messages(call);
  });
}

/// Returns when both sides have dealt with everything that the other has sent so far.
void make_round_trips(http2_client& client) {
  for (int i = 0; i < 3; ++i)
    client.await(client.post("/echo", ""));
}

} // namespace

TEST_CASE("gRPC messages of all sizes keep their bytes and their order") {
  served_port server;
  http2_client client{server.port()};
  std::string request;
  char letter = 'a';
  for (const size_t size : {0U, 1U, 16'370U, 0U, 16'384U, 2U << 20U, 3U, 70'000U, 2U << 20U, 5U})
    request += grpc_framed(std::string(size, letter++));
  auto& stream = client.call(request);
  echo_messages(server.next_call(client));
  const bool is_echoed = client.await(stream).body == request;
  CHECK(is_echoed);
  CHECK(stream.headers["grpc-status"] == "0");
}

TEST_CASE("a gRPC error without a message is one block of headers, with an encoded text") {
  served_port server;
  http2_client client{server.port()};
  auto& stream = client.call("", false);
  server.next_call(client)->finish(9, "100% \xC3\xBC\n");
  CHECK(client.await(stream).header_blocks == 1);
  CHECK(stream.headers["grpc-status"] == "9");
  CHECK(stream.headers["grpc-message"] == "100%25 %C3%BC%0A");
  CHECK(stream.close_code == NGHTTP2_NO_ERROR);
}

TEST_CASE("gRPC messages that are too large, compressed or cut short are refused") {
  served_port server{{.message_bytes_max = 10}};
  http2_client client{server.port()};
  const auto answer_to = [&](const std::string& request) {
    auto& stream = client.call(request);
    echo_messages(server.next_call(client));
    return client.await(stream).headers;
  };
  CHECK(answer_to(grpc_framed("0123456789"))["grpc-status"] == "0");
  auto too_large = answer_to(grpc_framed("0123456789a"));
  CHECK(too_large["grpc-status"] == "8");
  CHECK(too_large["grpc-message"] == "grpc: received message larger than max (11 vs. 10)");
  CHECK(answer_to("\1" + grpc_framed("a").substr(1))["grpc-status"] == "12");
  CHECK(answer_to(grpc_framed("abc").substr(0, 7))["grpc-status"] == "13");
}

TEST_CASE("a port refuses calls and pages beyond their own limits until others have ended") {
  served_port server{{.calls_max = 2, .pages_max = 1}};
  http2_client client{server.port()};
  auto& first = client.call("");
  client.call("");
  const auto first_call = server.next_call(client);
  server.next_call(client);
  CHECK(client.await(client.call("")).headers["grpc-status"] == "8");
  client.post("/kept", "");
  const auto exchange = server.next_exchange(client);
  CHECK(client.await(client.post("/echo", "")).headers[":status"] == "503");
  first_call->answer("done");
  CHECK(client.await(first).body == grpc_framed("done"));
  auto& later = client.call("");
  server.next_call(client)->answer("done");
  CHECK(client.await(later).headers["grpc-status"] == "0");
}

TEST_CASE("incomplete requests share a limited memory, which their end returns") {
  served_port server{{.partial_bytes_max = 15'000}};
  http2_client client{server.port()};
  const auto incomplete = grpc_framed(std::string(20'000, 'a')).substr(0, 10'000);
  const auto& first = client.call(incomplete, false);
  const auto first_call = server.next_call(client);
  echo_messages(first_call);
  make_round_trips(client);
  CHECK(client.await(client.call(incomplete, false)).headers["grpc-status"] == "8");
  CHECK(client.await(client.post("/echo", incomplete, false)).headers[":status"] == "503");
  client.cancel(first);
  client.run_until([&] { return first_call->is_over(); });
  const auto& later = client.call(incomplete, false);
  make_round_trips(client);
  CHECK_FALSE(later.close_code.has_value());
}

TEST_CASE("a client can send only a window's bytes to a call that isn't read") {
  served_port server;
  http2_client client{server.port()};
  std::string request;
  for (int i = 0; i < 30; ++i)
    request += grpc_framed(std::string(100'000, 'a'));
  auto& stream = client.call(request);
  const auto call = server.next_call(client);
  client.run_until([&] { return stream.sent_bytes >= 1U << 20U; });
  make_round_trips(client);
  CHECK(stream.sent_bytes == 1U << 20U);
  echo_messages(call);
  CHECK(client.await(stream).body.size() == request.size());
}

TEST_CASE("reading a call pauses while its client takes no answers") {
  served_port server;
  http2_client client{server.port()};
  client.set_window(0);
  std::string request;
  for (int i = 0; i < 80; ++i)
    request += grpc_framed(std::string(100'000, 'a'));
  auto& stream = client.call(request);
  const auto call = server.next_call(client);
  echo_messages(call);
  client.run_until([&] { return call->unsent_bytes() > 4U << 20U; });
  const auto unsent = call->unsent_bytes();
  make_round_trips(client);
  CHECK(call->unsent_bytes() == unsent);
  CHECK(unsent < (4U << 20U) + 101'000);
  client.set_window(1U << 20U);
  CHECK(client.await(stream).body.size() == request.size());
}

TEST_CASE("a call reports its progress, and releases its callbacks when it is over") {
  served_port server;
  http2_client client{server.port()};
  client.set_window(0);
  auto& stream = client.call("", false);
  const auto call = server.next_call(client);
  const auto reports = std::make_shared<std::atomic<int>>(0);
  call->on_progress([reports] { ++*reports; });
  call->read([reports](const auto&) { *reports += 100; });
  CHECK(call->write("a") > 0);
  make_round_trips(client);
  CHECK(*reports == 0);
  client.set_window(100);
  client.run_until([&] { return *reports == 1; });
  CHECK(call->unsent_bytes() == 0);
  call->write(std::string(1'000'000, 'b'));
  call->cancel();
  client.run_until([&] { return reports.use_count() == 1; });
  CHECK(*reports == 2);
  CHECK(call->write("c") == 0);
  call->on_progress([reports] { ++*reports; });
  CHECK(*reports == 3);
  CHECK(client.await(stream).close_code == NGHTTP2_CANCEL);
}

TEST_CASE("a client may cancel thousands of calls at once") {
  served_port server;
  http2_client client{server.port()};
  std::vector<const http2_client::stream*> streams(3000);
  for (auto& stream : streams)
    stream = &client.call("", false);
  for (size_t i = 0; i < streams.size(); ++i)
    server.next_call(client);
  for (const auto* stream : streams)
    client.cancel(*stream);
  make_round_trips(client);
  CHECK(client.await(client.post("/echo", "a")).body == "a");
}

TEST_CASE("a call ends at the deadline that its client has given") {
  served_port server;
  http2_client client{server.port()};
  const auto& patient = client.call("", true, {{"grpc-timeout", "99999999H"}});
  auto& hurried = client.call("", true, {{"grpc-timeout", "1m"}});
  CHECK(client.await(hurried).headers["grpc-status"] == "4");
  CHECK_FALSE(patient.close_code.has_value());
}

TEST_CASE("an exception in a handler ends only its request") {
  served_port server;
  http2_client client{server.port()};
  CHECK(client.await(client.call("", true, {{"fail", "yes"}})).headers["grpc-status"] == "13");
  CHECK(client.await(client.post("/fail", "")).headers[":status"] == "500");
  CHECK(client.await(client.post("/echo", "a")).body == "a");
}

TEST_CASE("calls and exchanges that outlive their port do nothing") {
  served_port server;
  http2_client client{server.port()};
  const auto& stream = client.call("", false);
  client.post("/kept", "");
  const auto call = server.next_call(client);
  const auto exchange = server.next_exchange(client);
  server.stop();
  CHECK(call->is_over());
  CHECK(exchange->is_over());
  CHECK(call->write("a") == 0);
  call->answer("b");
  call->cancel();
  exchange->answer({});
  client.run_until([&] { return client.is_closed(); });
  CHECK_FALSE(stream.close_code.has_value()); // A reset would reach the caller as CANCELLED.
}

TEST_CASE("a page over HTTP/2 can be a stream, and is reset if it is dropped unfinished") {
  served_port server;
  http2_client client{server.port()};
  auto& stream = client.post("/kept?a=1", "body", true, {{"x-name", "value"}});
  const auto exchange = server.next_exchange(client);
  CHECK(exchange->asked().query == "a=1");
  CHECK(exchange->asked().body == "body");
  CHECK(exchange->header("X-Name") == "value");
  exchange->begin({.status = 201, .headers = {{"X-Own", "a\nb"}, {"Connection", "close"}}});
  exchange->write("one");
  client.run_until([&] { return stream.body == "one"; });
  exchange->write("two");
  exchange->end();
  CHECK(client.await(stream).body == "onetwo");
  CHECK(stream.headers[":status"] == "201");
  CHECK(stream.headers["x-own"] == "a b");

  auto& dropped = client.post("/kept", "");
  server.next_exchange(client)->write("one");
  CHECK(client.await(dropped).close_code == NGHTTP2_CANCEL);
}

TEST_CASE("a page over HTTP/2 has limits for its body and its headers") {
  served_port server{{.header_bytes_max = 200, .body_bytes_max = 3}};
  http2_client client{server.port()};
  CHECK(client.await(client.post("/echo", "abc")).body == "abc");
  CHECK(client.await(client.post("/echo", "abcd")).headers[":status"] == "413");
  const http2_client::header_map large{{"x-large", std::string(200, 'a')}};
  CHECK(client.await(client.post("/echo", "", true, large)).headers[":status"] == "431");
}

TEST_CASE("silent and stalled clients are disconnected, but not an idle gRPC client") {
  using namespace std::chrono_literals;
  served_port server{{.idle_max = 2s, .request_max = 1s}};
  http2_client with_grpc{server.port()};
  with_grpc.await(with_grpc.call("", true, {{"fail", "yes"}}));
  const kv::port_test::loopback_socket silent{server.port()};
  const kv::port_test::loopback_socket undecided{server.port()};
  undecided.send("PR");
  http2_client with_pages{server.port()};
  CHECK(with_pages.await(with_pages.post("/echo", "a", false)).close_code == NGHTTP2_CANCEL);
  with_pages.run_until(
    [&] { return with_pages.is_closed() && !silent.receive() && !undecided.receive(); });
  CHECK(with_grpc.await(with_grpc.post("/echo", "a")).body == "a");
}

TEST_CASE("the files for client TLS can be checked without opening a port") {
  CHECK(kv::port::tls_server{{}}.load());
  const auto checked =
    kv::port::tls_server{{.cert_file = "/no/cert", .key_file = "/no/key"}}.load();
  REQUIRE_FALSE(checked);
  CHECK(checked.reason().what.starts_with("--cert-file /no/cert can't be read"));
}

TEST_CASE("failed handshakes are logged at a bounded rate, with the number left out") {
  using kv::port::handshake_log;
  std::ostringstream out;
  handshake_log log{out};
  const handshake_log::clock::time_point start{};
  for (size_t i = 0; i < handshake_log::lines_max + 7; ++i)
    log.report("peer:1", "cause", start);
  const auto lines = out.str();
  CHECK(std::count(lines.begin(), lines.end(), '\n') == handshake_log::lines_max);
  log.report("peer:2", "cause", start + handshake_log::period);
  CHECK(out.str().ends_with("peer:2 has failed: cause (7 earlier ones weren't logged)\n"));
}
