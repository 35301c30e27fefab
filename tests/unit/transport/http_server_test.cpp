// The HTTP server as clients see it: a socket and bytes.

#include "base/rng.hpp"
#include "tests/support/http_client.hpp"
#include "transport/http/date.hpp"
#include "transport/http/percent.hpp"
#include "transport/http/server.hpp"

#include <doctest/doctest.h>
#include <sys/resource.h>
#include <unistd.h>

#include <filesystem>
#include <format>
#include <future>
#include <mutex>
#include <sstream>
#include <thread>

namespace caucus::http {

namespace {

namespace asio = boost::asio;

/// Answers with method, path, query and body; `/stream`, `/threads`, `/file`, `/sized` and `/keep`
/// with streams, `/drop` not at all, `/header` with the header X-Wanted, and `/both` with a stream
/// and an answer.
class echo_server {
public:
  explicit echo_server(server_limits limits = {})
    : server_{limits, [this](const exchange_ptr& x) { handle(x); }},
      address_{*server_.listen({"127.0.0.1", 0})} {}

  [[nodiscard]] const endpoint& address() const { return address_; }
  void adopt(asio::ip::tcp::socket accepted) { server_.adopt(std::move(accepted)); }
  /// The stream that `/keep` has opened.
  exchange_ptr kept() { return kept_.get_future().get(); }

private:
  void handle(const exchange_ptr& x) {
    const auto& asked = x->asked();
    if (asked.path == "/stream") {
      x->write("one\n");
      x->write("two\n");
      x->end();
    } else if (asked.path == "/threads") {
      x->begin({.type = "text/event-stream"});
      x->write("one\n");
      std::thread{[&] { x->write("two\n"); }}.join();
      x->end();
    } else if (asked.path == "/keep") {
      kept_.set_value(x);
    } else if (asked.path == "/header") {
      x->answer({.body = std::string{x->header("X-Wanted")}});
    } else if (asked.path == "/file") {
      x->begin({.status = 201, .type = "text/csv", .headers = {{"X-Text", "a"}}});
      x->write("1,2");
      x->end();
    } else if (asked.path == "/sized") {
      x->begin({.headers = {{"Content-Length", asked.query}}});
      x->write("1,2");
      x->end();
    } else if (asked.path == "/both") {
      x->write("begun");
      x->answer({.body = "whole"});
    } else if (asked.path != "/drop") {
      x->answer({.type = "text/plain",
                 .body = asked.method + ' ' + asked.path + '?' + asked.query + ' ' + asked.body,
                 .headers = {{"X-Text", "a\r\nInjected: b"}}});
    }
  }

  std::promise<exchange_ptr> kept_;
  server server_;
  endpoint address_;
};

using client = testing::http_client;
using answer = std::pair<std::string, std::string>;

} // namespace

TEST_SUITE("transport/http") {

  TEST_CASE("requests of one connection are answered in order, also those sent at once") {
    echo_server server;
    client x{server.address()};
    x.send("GET /a%20b?c=d HTTP/1.1\r\nHost: x\r\n\r\n"
           "POST /p HTTP/1.1\r\nHost: x\r\nContent-Length: 3\r\n\r\nxyz"
           "POST /q HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: "
           "chunked\r\n\r\n2\r\nab\r\n1\r\nc\r\n0\r\n\r\n");
    CHECK(x.read_answer() == answer{"HTTP/1.1 200 OK", "GET /a%20b?c=d "});
    CHECK(x.read_answer() == answer{"HTTP/1.1 200 OK", "POST /p? xyz"});
    CHECK(x.read_answer() == answer{"HTTP/1.1 200 OK", "POST /q? abc"});
  }

  TEST_CASE("a body arrives whole, whatever its length and its pieces") {
    echo_server server;
    client x{server.address()};
    rng random{1};
    for (const size_t length : {1U, 4094U, 4095U, 4096U, 8190U, 8191U, 300'000U}) {
      std::string body(length, ' ');
      for (auto& letter : body)
        letter = static_cast<char>('a' + random.below(26));
      std::ostringstream chunks;
      for (size_t at = 0; at < length;) {
        const auto piece = body.substr(at, 1 + random.below(random.chance(50) ? 10 : 10'000));
        chunks << std::hex << piece.size() << "\r\n" << piece << "\r\n";
        at += piece.size();
      }
      for (const auto& rest : {"Content-Length: " + std::to_string(length) + "\r\n\r\n" + body,
                               "Transfer-Encoding: chunked\r\n\r\n" + chunks.str() + "0\r\n\r\n"}) {
        x.send("POST / HTTP/1.1\r\nHost: x\r\n" + rest);
        CHECK_MESSAGE((x.read_answer().second == "POST /? " + body), length);
      }
    }
  }

  TEST_CASE("a handler sees the client's headers, however their names are spelled") {
    echo_server server;
    client x{server.address()};
    x.send("GET /header HTTP/1.1\r\nHost: x\r\nx-wanted: a b\r\n\r\n"
           "GET /header HTTP/1.1\r\nHost: x\r\n\r\n");
    CHECK(x.read_answer().second == "a b");
    CHECK(x.read_answer().second.empty());
  }

  TEST_CASE(
    "an answer in the middle of a stream ends the connection, so that nobody takes it for a part") {
    echo_server server;
    client x{server.address()};
    x.send("GET /both HTTP/1.1\r\nHost: x\r\n\r\n");
    CHECK(x.read_rest().ends_with("\r\n\r\n5\r\nbegun\r\n"));
  }

  TEST_CASE("a header's value can't begin another header") {
    echo_server server;
    client x{server.address()};
    x.send("GET / HTTP/1.1\r\nHost: x\r\n\r\n");
    const auto head = x.read_to("\r\n\r\n");
    CHECK(head.find("X-Text: a  Injected: b\r\n") != head.npos);
  }

  TEST_CASE("whoever expects it is told to go on before the body") {
    echo_server server;
    client x{server.address()};
    x.send("POST / HTTP/1.1\r\nHost: x\r\nContent-Length: 2\r\nExpect: 100-continue\r\n\r\n");
    CHECK(x.read_to("\r\n\r\n") == "HTTP/1.1 100 Continue\r\n\r\n");
    x.send("ab");
    CHECK(x.read_answer().second == "POST /? ab");
  }

  TEST_CASE("HEAD gets the length alone, and old clients an end of the connection") {
    echo_server server;
    client x{server.address()};
    x.send("HEAD / HTTP/1.1\r\nHost: x\r\n\r\nGET / HTTP/1.0\r\n\r\n");
    CHECK(x.read_to("\r\n\r\n").find("Content-Length: 8\r\n") != std::string::npos);
    CHECK(x.read_rest().ends_with("Connection: close\r\n\r\nGET /? "));
    client other{server.address()};
    other.send("HEAD /stream HTTP/1.1\r\nHost: x\r\n\r\nGET /next HTTP/1.1\r\nHost: x\r\n\r\n");
    CHECK(other.read_to("\r\n\r\n").find("chunked") != std::string::npos);
    CHECK(other.read_answer() == answer{"HTTP/1.1 200 OK", "GET /next? "});
  }

  TEST_CASE("a stream may have a head of its own, which the next one hasn't") {
    echo_server server;
    client x{server.address()};
    x.send("GET /file HTTP/1.1\r\nHost: x\r\n\r\nGET /stream HTTP/1.1\r\nHost: x\r\n\r\n");
    CHECK(x.read_to("\r\n\r\n")
            .starts_with("HTTP/1.1 201 Created\r\nContent-Type: text/csv\r\nX-Text: "
                         "a\r\nTransfer-Encoding: chunked"));
    x.read_to("0\r\n\r\n");
    CHECK(x.read_to("\r\n\r\n")
            .starts_with(
              "HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nTransfer-Encoding: chunked"));
  }

  TEST_CASE(
    "a stream with a length has no chunks, and ends its connection if the length is wrong") {
    echo_server server;
    for (const std::string length : {"2", "3", "4"}) {
      client x{server.address()};
      x.send("GET /sized?" + length + " HTTP/1.1\r\nHost: x\r\n\r\nGET /next HTTP/1.0\r\n\r\n");
      const auto received = x.read_rest();
      CHECK((received.find("\r\n\r\n1,2HTTP/1.1 200") != std::string::npos) == (length == "3"));
      CHECK(received.ends_with("GET /next? ") == (length == "3"));
    }
  }

  TEST_CASE("dates have the form of RFC 9110") {
    CHECK(format_date(784'111'777) == "Sun, 06 Nov 1994 08:49:37 GMT");
  }

  TEST_CASE("what is too large, or no HTTP, is refused in words") {
    echo_server server{{.header_bytes_max = 200, .body_bytes_max = 10}};
    for (const auto& [request, status] :
         {std::pair{std::string{"POST / HTTP/1.1\r\nHost: x\r\nContent-Length: 11\r\n\r\n"}, "413"},
          {"GET / HTTP/1.1\r\nX: " + std::string(300, 'x') + "\r\n\r\n", "431"},
          {"nonsense\r\n\r\n", "400"}}) {
      client x{server.address()};
      x.send(request);
      const auto told = x.read_rest();
      CHECK_MESSAGE(told.starts_with("HTTP/1.1 " + std::string{status}), told);
    }
  }

  TEST_CASE("only an upload may have a larger body") {
    echo_server server{{.body_bytes_max = 10, .upload_suffix = "/up", .upload_bytes_max = 20}};
    const auto status_of = [&](const std::string& target, size_t bytes, bool is_chunked) {
      client x{server.address()};
      const std::string body(bytes, 'x');
      x.send("POST " + target + " HTTP/1.1\r\nHost: x\r\n"
             + (is_chunked ? std::format(
                  "Transfer-Encoding: chunked\r\n\r\n{:x}\r\n{}\r\n0\r\n\r\n", bytes, body)
                           : std::format("Content-Length: {}\r\n\r\n{}", bytes, body)));
      return x.read_answer().first.substr(9, 3);
    };
    for (const bool is_chunked : {false, true}) {
      CHECK(status_of("/a/up?b", 20, is_chunked) == "200");
      CHECK(status_of("/a/up", 21, is_chunked) == "413");
      CHECK(status_of("/a?/up", 10, is_chunked) == "200");
      CHECK(status_of("/a?/up", 11, is_chunked) == "413");
    }
  }

  TEST_CASE("unsent answers have a limit together, and the client that is behind longest goes") {
    constexpr size_t mib = 1 << 20; // Sockets take a few of these.
    echo_server server{
      {.body_bytes_max = 20 * mib, .partial_bytes_max = 40 * mib, .unsent_bytes_max = 40 * mib}};
    std::vector<std::unique_ptr<client>> slow;
    for (int i = 0; i < 3; ++i) {
      slow.push_back(std::make_unique<client>(server.address()));
      slow.back()->send(
        std::format("POST / HTTP/1.1\r\nHost: x\r\nConnection: close\r\nContent-Length: {}\r\n\r\n",
                    16 * mib)
        + std::string(16 * mib, 'x'));
      slow.back()->read_to("\r\n\r\n");
    }
    CHECK(slow[2]->read_rest().size() > 16 * mib);
    CHECK(slow[1]->read_rest().size() > 16 * mib);
    CHECK(slow[0]->read_rest().size() < 16 * mib);
  }

  TEST_CASE("requests that come in parts have a limit together, and others are served meanwhile") {
    echo_server server{{.partial_bytes_max = 100'000}};
    std::vector<std::unique_ptr<client>> slow;
    const auto begins_another = [&] {
      slow.push_back(std::make_unique<client>(server.address()));
      slow.back()->send(
        "POST / HTTP/1.1\r\nHost: x\r\nExpect: 100-continue\r\nContent-Length: 3\r\nX: "
        + std::string(6000, 'x') + "\r\n\r\n");
      return slow.back()->read_to("\r\n\r\n").starts_with("HTTP/1.1 100");
    };
    while (begins_another())
      REQUIRE(slow.size() < 20);
    CHECK(slow.size() > 5);
    CHECK(slow.back()->read_rest() == "too many requests are coming in at once: try again\n");
    client small{server.address()};
    small.send("GET /a HTTP/1.1\r\nHost: x\r\n\r\n");
    CHECK(small.read_answer().second == "GET /a? ");
    slow.front()->send("abc");
    CHECK(slow.front()->read_answer().second == "POST /? abc");
    CHECK(begins_another());
  }

  TEST_CASE("few clients at a time can have half a header, and they harm no body") {
    echo_server server{{.partial_headers_max = 50'000}};
    std::vector<std::unique_ptr<client>> slow;
    const auto begins_another = [&] {
      slow.push_back(std::make_unique<client>(server.address()));
      slow.back()->send("GET / HTTP/1.1\r\nHost: x\r\nX: " + std::string(6000, 'x'));
      client other{server.address()}; // By its answer, the server has seen what came before.
      other.send(
        "POST /a HTTP/1.1\r\nHost: x\r\nExpect: 100-continue\r\nContent-Length: 3\r\n\r\n");
      CHECK(other.read_to("\r\n\r\n").starts_with("HTTP/1.1 100"));
    };
    while (slow.size() < 20)
      begins_another();
    CHECK(slow.back()->read_rest().starts_with("HTTP/1.1 503"));
    slow.front()->send("\r\n\r\n");
    CHECK(slow.front()->read_answer().second == "GET /? ");
  }

  TEST_CASE("each message of a stream is a chunk, and the connection lives on") {
    echo_server server;
    client x{server.address()};
    x.send("GET /stream HTTP/1.1\r\nHost: x\r\n\r\n");
    CHECK(x.read_to("\r\n\r\n").find("Transfer-Encoding: chunked") != std::string::npos);
    CHECK(x.read_to("0\r\n\r\n") == "4\r\none\n\r\n4\r\ntwo\n\r\n0\r\n\r\n");
    x.send("GET / HTTP/1.1\r\nHost: x\r\n\r\n");
    CHECK(x.read_answer().second == "GET /? ");
  }

  TEST_CASE("a stream keeps its order when another thread writes before the handler has returned") {
    echo_server server;
    client x{server.address()};
    x.send("GET /threads HTTP/1.1\r\nHost: x\r\n\r\n");
    CHECK(x.read_to("\r\n\r\n").find("Content-Type: text/event-stream") != std::string::npos);
    CHECK(x.read_to("0\r\n\r\n") == "4\r\none\n\r\n4\r\ntwo\n\r\n0\r\n\r\n");
  }

  TEST_CASE("a stream hears when all is sent, how much waits, and when its client has gone") {
    echo_server server;
    client x{server.address()};
    x.send("GET /keep HTTP/1.1\r\nHost: x\r\n\r\n");
    const auto stream = server.kept();
    std::mutex mutex;
    std::condition_variable changed;
    int progress = 0;
    stream->on_progress([&] {
      const std::lock_guard guard{mutex};
      ++progress;
      changed.notify_all();
    });
    const auto wait_for = [&](auto condition) {
      std::unique_lock lock{mutex};
      return changed.wait_for(lock, std::chrono::seconds{20}, condition);
    };
    CHECK(stream->write("abc") == 3);
    x.read_to("abc");
    CHECK(wait_for([&] { return progress > 0; }));
    size_t waiting = 0;
    while (waiting < size_t{16} << 20) // More than the sockets take.
      waiting = stream->write(std::string(size_t{1} << 20, 'x'));
    x.close();
    CHECK(wait_for([&] { return stream->is_over(); }));
    CHECK(stream->write("d") == 0);
  }

  TEST_CASE("a request that nobody answers ends its connection") {
    echo_server server;
    client x{server.address()};
    x.send("GET /drop HTTP/1.1\r\nHost: x\r\n\r\n");
    CHECK(x.read_rest().empty());
  }

  TEST_CASE("a silent client is let go, and sooner if it has begun a request") {
    echo_server server{{.idle_max = std::chrono::seconds{1}}};
    client silent{server.address()};
    CHECK(silent.read_rest().empty());
    echo_server other{{.request_max = std::chrono::seconds{1}}};
    client slow{other.address()};
    slow.send("GET");
    CHECK(slow.read_rest().empty());
  }

  TEST_CASE("a connection that somebody else has accepted is served") {
    echo_server server;
    asio::io_context io;
    asio::ip::tcp::acceptor acceptor{io, {asio::ip::make_address("127.0.0.1"), 0}};
    client x{{"127.0.0.1", acceptor.local_endpoint().port()}};
    x.send("GET /a HTTP/1.1\r\n\r\n");
    server.adopt(acceptor.accept());
    CHECK(x.read_answer().second == "GET /a? ");
  }

  TEST_CASE("the thread begins with the first connection") {
    const auto threads = [] {
      const std::filesystem::directory_iterator all{"/proc/self/task"};
      return std::distance(begin(all), end(all));
    };
    // ThreadSanitizer adds a background thread when the process creates its first thread.
    const echo_server started_earlier;
    const auto before = threads();
    const server never_asked{{}, [](const exchange_ptr&) {}};
    CHECK(threads() == before);
    const echo_server asked;
    CHECK(threads() == before + 1);
  }

  TEST_CASE("who answers when the server has ended does no harm") {
    auto server = std::make_unique<echo_server>();
    client x{server->address()};
    x.send("GET /keep HTTP/1.1\r\nHost: x\r\n\r\n");
    const auto late = server->kept();
    server.reset();
    CHECK(late->is_over());
    late->answer({.body = "late"});
    CHECK(x.read_rest().empty());
  }

  TEST_CASE("a query's parameters are found, decoded and in order") {
    using parameters = std::vector<std::pair<std::string, std::string>>;
    CHECK(parameters_of("") == parameters{});
    CHECK(parameters_of("verbose&exclude=a%26b&&exclude=c+d=e&")
          == parameters{{"verbose", ""}, {"exclude", "a&b"}, {"exclude", "c d=e"}});
    CHECK(parameters_of("a=%zz&b=1") == parameters{{"b", "1"}});
  }

  TEST_CASE("any bytes can be in a path") {
    std::string all;
    for (int i = 0; i < 256; ++i)
      all += static_cast<char>(i);
    CHECK(from_percent(to_percent(all)) == all);
    CHECK(to_percent("a/b c") == "a%2Fb%20c");
    CHECK(from_percent("%41+b") == "A+b");
    for (const auto* wrong : {"%", "%4", "%4g", "%-1", "a%%41"})
      CHECK_FALSE(from_percent(wrong));
  }

  TEST_CASE("the last descriptors are for the node's files and peers") {
    echo_server server;
    std::vector<int> taken(200);
    for (auto& x : taken)
      x = ::dup(0);
    rlimit before{};
    REQUIRE(::getrlimit(RLIMIT_NOFILE, &before) == 0);
    auto few = before;
    few.rlim_cur = static_cast<rlim_t>(taken.back()) + 16;
    REQUIRE(::setrlimit(RLIMIT_NOFILE, &few) == 0);
    const std::string request = "GET /a HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n";
    std::string told;
    {
      client late{server.address()};
      try {
        late.send(request);
      } catch (const boost::system::system_error&) { // The server has hung up already.
      }
      told = late.read_rest();
    }
    REQUIRE(::setrlimit(RLIMIT_NOFILE, &before) == 0);
    for (const auto x : taken)
      ::close(x);
    CHECK(told.empty());
    client next{server.address()};
    next.send(request);
    CHECK(next.read_answer().first == "HTTP/1.1 200 OK");
  }
}

} // namespace caucus::http
