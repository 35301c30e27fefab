#include "tests/support/http_client.hpp"
#include "transport/http/server.hpp"

#include <deque>
#include <doctest/doctest.h>
#include <latch>
#include <thread>

namespace caucus::http {

namespace {

/// Sends the requests on one connection for each thread, and then reads all responses.
void ask_on_each_thread(size_t threads, const std::string& path, int requests,
                        const std::function<void()>& handle) {
  namespace asio = boost::asio;
  asio::io_context io;
  asio::ip::tcp::acceptor port{io, {asio::ip::address_v4::loopback(), 0}};
  const auto handler = [&](const exchange_ptr& x) {
    handle();
    x->answer({.body = "done"});
  };
  server spread{{}, handler, {}, {}, {threads, "/parallel/"}};
  std::deque<testing::http_client> clients;
  while (clients.size() < threads) {
    auto& next = clients.emplace_back(endpoint{"127.0.0.1", port.local_endpoint().port()});
    for (int i = 0; i < requests; ++i)
      next.send("GET " + path + " HTTP/1.1\r\nHost: x\r\n\r\n");
    spread.adopt(port.accept());
  }
  for (auto& next : clients)
    for (int i = 0; i < requests; ++i)
      CHECK(next.read_answer().second == "done");
}

} // namespace

TEST_SUITE("transport/http_threads") {
  TEST_CASE("requests below the parallel prefix are handled at the same time") {
    std::latch all_running{4};
    ask_on_each_thread(4, "/parallel/a", 1, [&] { all_running.arrive_and_wait(); });
  }

  TEST_CASE("other requests are handled one at a time") {
    std::atomic<int> running{0};
    std::atomic<int> overlaps{0};
    ask_on_each_thread(4, "/page", 200, [&] {
      overlaps += running++;
      std::this_thread::yield();
      --running;
    });
    CHECK(overlaps == 0);
  }
}

} // namespace caucus::http
