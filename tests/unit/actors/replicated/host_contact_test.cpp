#include "actors/replicated/remote/host_contact.hpp"

#include <array>
#include <doctest/doctest.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

using namespace std::chrono_literals;

namespace caucus {

namespace {

/// Listens on a free port of 127.0.0.1.
class listener {
public:
  listener() : descriptor_{::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)} {
    sockaddr_in here{};
    here.sin_family = AF_INET;
    here.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof here;
    auto* address = reinterpret_cast<sockaddr*>(&here);
    REQUIRE(::bind(descriptor_, address, size) == 0);
    REQUIRE(::listen(descriptor_, 8) == 0);
    REQUIRE(::getsockname(descriptor_, address, &size) == 0);
    port_ = ntohs(here.sin_port);
  }
  listener(const listener&) = delete;
  listener& operator=(const listener&) = delete;
  ~listener() { ::close(descriptor_); }

  [[nodiscard]] uint16_t port() const { return port_; }
  [[nodiscard]] int accept() const {
    return ::accept4(descriptor_, nullptr, nullptr, SOCK_CLOEXEC);
  }

private:
  int descriptor_;
  uint16_t port_ = 0;
};

} // namespace

TEST_CASE(
  "a host is reached by whichever of its addresses answers, and left by all copies at once") {
  const listener there;
  const auto found = host_contact::make({"localhost", there.port()}, 5s); // Perhaps ::1, too.
  REQUIRE(found);
  const int copy = (*found)->copy();
  REQUIRE(copy >= 0);
  const int accepted = there.accept();
  std::array<char, 1> byte{'x'};
  CHECK(::send(copy, byte.data(), 1, MSG_NOSIGNAL) == 1);
  CHECK(::recv(accepted, byte.data(), 1, 0) == 1);
  SUBCASE("by one who has it") { (*found)->end(); }
  SUBCASE("by its address") { end_connections({"127.0.0.1", there.port()}); }
  CHECK(::recv(accepted, byte.data(), 1, 0) == 0);
  CHECK(::recv(copy, byte.data(), 1, 0) == 0);
  ::close(accepted);
  ::close(copy);
}

TEST_CASE("where nobody listens, nobody is waited for") {
  const auto closed = listener{}.port();
  const auto found = host_contact::make({"127.0.0.1", closed}, 5s);
  REQUIRE_FALSE(found);
  CHECK(found.reason().what == "nobody answers there");
}

} // namespace caucus
