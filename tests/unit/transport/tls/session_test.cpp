#include "transport/tls/session.hpp"

#include "sample_authority.hpp"

#include <array>
#include <cerrno>
#include <cstring>
#include <openssl/err.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/uio.h>
#include <thread>
#include <unistd.h>

namespace caucus::tls {

namespace {

using status = session::status;

identity_ptr load(const identity_files& files) {
  auto made = identity::read(files);
  REQUIRE_MESSAGE(made.ok(), made.reason().what);
  return *made;
}

void wait_for(int descriptor, status what) {
  pollfd one{descriptor, static_cast<short>(what == status::wants_read ? POLLIN : POLLOUT), 0};
  REQUIRE(::poll(&one, 1, 10'000) == 1);
}

/// The two ends of a connection.
struct pair_of_sessions {
  pair_of_sessions(const identity_ptr& dials, const identity_ptr& accepts,
                   const expected_node& whom = {"localhost", {}}) {
    REQUIRE(::socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, ends) == 0);
    near = std::make_unique<session>(dials, ends[0], whom);
    far = std::make_unique<session>(accepts, ends[1]);
  }
  explicit pair_of_sessions(const identity_ptr& both) : pair_of_sessions{both, both} {}
  ~pair_of_sessions() {
    for (const auto x : ends)
      ::close(x);
  }

  /// What the dialling side comes to; the other one is always done.
  status shake_hands() {
    auto is_near = status::wants_read;
    auto is_far = status::wants_read;
    for (int i = 0; i < 10; ++i) {
      if (is_near == status::wants_read)
        is_near = near->shake_hands();
      if (is_far == status::wants_read)
        is_far = far->shake_hands();
    }
    CHECK(is_far == status::done);
    return is_near;
  }

  int ends[2]{};
  std::unique_ptr<session> near;
  std::unique_ptr<session> far;
};

/// All of it, whenever the socket takes it.
void send_all(session& by, int descriptor, std::string text) {
  size_t sent = 0;
  while (sent < text.size()) {
    // As a queue does: some short ones, then what is left.
    std::vector<iovec> parts;
    for (auto at = sent; at < text.size() && parts.size() < 5;) {
      const auto size = parts.size() == 4 ? text.size() - at : std::min(text.size() - at, at % 900);
      parts.push_back({text.data() + at, size});
      at += size;
    }
    const auto n = by.send(parts);
    if (n > 0)
      sent += static_cast<size_t>(n);
    else if (errno == EAGAIN)
      wait_for(descriptor, status::wants_write);
    else
      FAIL(std::strerror(errno));
  }
}

std::string receive(session& by, int descriptor, size_t bytes) {
  std::string text(bytes, ' ');
  size_t have = 0;
  while (have < bytes) {
    const auto [is, n] = by.read(std::as_writable_bytes(std::span{text}.subspan(have)));
    have += n;
    if (is == status::wants_read)
      wait_for(descriptor, is);
    else
      REQUIRE(is == status::done);
  }
  return text;
}

std::string sample_text(size_t size, unsigned seed) {
  std::string text(size, ' ');
  for (auto& x : text)
    x = static_cast<char>('a' + (seed = seed * 1103515245 + 12345) / 65536 % 26);
  return text;
}

} // namespace

TEST_SUITE("transport/tls/session") {

  TEST_CASE("both sides send at once, from threads of their own, with new keys in between") {
    sample_authority authority;
    pair_of_sessions x{load(authority.make())};
    CHECK(x.near->send(std::vector<iovec>{{nullptr, 0}}) == -1);
    CHECK(errno == EAGAIN);
    REQUIRE(x.shake_hands() == status::done);
    const auto there = sample_text(3'000'000, 1);
    const auto back = sample_text(3'000'000, 2);
    const auto send_twice = [](session& by, int descriptor, const std::string& text) {
      send_all(by, descriptor, text.substr(0, text.size() / 2));
      by.renew_key();
      send_all(by, descriptor, text.substr(text.size() / 2));
    };
    std::string got_near;
    std::thread near_reader{[&] { got_near = receive(*x.near, x.ends[0], back.size()); }};
    std::thread near_writer{[&] { send_twice(*x.near, x.ends[0], there); }};
    std::thread far_writer{[&] { send_twice(*x.far, x.ends[1], back); }};
    CHECK(receive(*x.far, x.ends[1], there.size()) == there);
    for (auto* thread : {&near_reader, &near_writer, &far_writer})
      thread->join();
    CHECK(got_near == back);
  }

  TEST_CASE("two sides that change their keys while both sockets are full still read") {
    sample_authority authority;
    pair_of_sessions x{load(authority.make())};
    REQUIRE(x.shake_hands() == status::done);
    const std::array sides{x.near.get(), x.far.get()};
    const auto text = sample_text(30'000, 1);
    for (const size_t i : {0U, 1U}) {
      send_all(*sides[i], x.ends[i], text);
      const int least = 1; // Less than what waits there.
      REQUIRE(::setsockopt(x.ends[i], SOL_SOCKET, SO_SNDBUF, &least, sizeof least) == 0);
      sides[i]->renew_key();
    }
    for (const size_t i : {0U, 1U})
      CHECK(receive(*sides[i], x.ends[i], text.size()) == text);
    for (const size_t i : {0U, 1U}) {
      send_all(*sides[i], x.ends[i], "new");
      CHECK(receive(*sides[1 - i], x.ends[1 - i], 3) == "new");
    }
  }

  TEST_CASE("what was looked at stays, and what was read ahead is told of") {
    sample_authority authority;
    pair_of_sessions x{load(authority.make())};
    REQUIRE(x.shake_hands() == status::done);
    send_all(*x.near, x.ends[0], "GET / HTTP");
    std::array<std::byte, 4> some;
    CHECK(x.far->peek(some).bytes == 4);
    CHECK(x.far->has_more());
    CHECK(receive(*x.far, x.ends[1], 10) == "GET / HTTP");
    CHECK_FALSE(x.far->has_more());
    CHECK(x.far->read(some).is == status::wants_read);
    x.near->end();
    CHECK(x.far->read(some).is == status::ended);
  }

  TEST_CASE("an error that other code has left in OpenSSL's queue doesn't end the session") {
    sample_authority authority;
    pair_of_sessions x{load(authority.make())};
    REQUIRE(x.shake_hands() == status::done);
    ERR_raise(ERR_LIB_EVP, ERR_R_PASSED_INVALID_ARGUMENT);
    std::array<std::byte, 4> some;
    CHECK(x.far->read(some).is == status::wants_read);
  }

  TEST_CASE("who hangs up without a word has ended, too") {
    sample_authority authority;
    pair_of_sessions x{load(authority.make())};
    std::array<std::byte, 4> some;
    SUBCASE("afterwards") {
      REQUIRE(x.shake_hands() == status::done);
      ::shutdown(x.ends[0], SHUT_RDWR);
      CHECK(x.far->read(some).is == status::ended);
      iovec part{some.data(), some.size()};
      CHECK(x.far->send({&part, 1}) == -1); // And no signal.
      CHECK(errno == EPIPE);
    }
    SUBCASE("during the handshake") {
      x.near->shake_hands();
      ::shutdown(x.ends[0], SHUT_RDWR);
      while (x.far->shake_hands() == status::wants_read)
        ;
      CHECK(x.far->failure().code == errc::unreachable);
    }
  }

  TEST_CASE("bytes that are no TLS end the handshake") {
    sample_authority authority;
    pair_of_sessions x{load(authority.make())};
    REQUIRE(::send(x.ends[0], "GET / HTTP/1.1\r\n\r\n", 18, 0) == 18);
    CHECK(x.far->shake_hands() == status::failed);
    CHECK(x.far->failure().code == errc::malformed);
  }

  TEST_CASE("who dials talks only to the node that it dialled") {
    sample_authority authority;
    const auto own = load(authority.make());
    const auto refuses = [&](const std::string& names, const expected_node& whom,
                             const std::string& why) {
      pair_of_sessions x{own, load(authority.make("other", {.names = names})), whom};
      REQUIRE(x.shake_hands() == status::failed);
      CHECK_MESSAGE(x.near->failure().what.find(why) != std::string::npos, x.near->failure().what);
      CHECK_FALSE(x.near->is_ready());
    };
    refuses("URI:caucus:client,DNS:localhost", {"localhost", {}}, "'CN=other' is for clients");
    refuses("DNS:localhost", {"localhost", {}}, "neither nodes nor clients");
    refuses("URI:caucus:node:3,DNS:localhost", {"localhost", node_id{4}},
            "is for node 3, not for node 4");
    refuses("URI:caucus:node,DNS:one,IP:10.0.0.1", {"two", {}}, "one, 10.0.0.1, not for two");
    refuses("URI:caucus:node,DNS:one", {"127.0.0.1", {}}, "for one, not for 127.0.0.1");
    for (const std::string host :
         {"127.0.0.1", "LOCALHOST", "localhost.", "::1%lo", "a.example.org"}) {
      CAPTURE(host);
      const auto files = authority.make(
        "right",
        {.names = "URI:caucus:node:3,DNS:localhost,IP:127.0.0.1,IP:::1,DNS:*.example.org"});
      pair_of_sessions x{own, load(files), {host, node_id{3}}};
      CHECK(x.shake_hands() == status::done);
    }
  }

  TEST_CASE("whoever comes is judged after the handshake, in words") {
    sample_authority authority;
    sample_authority others{"another one"};
    const auto own = load(authority.make());
    const auto client =
      load(authority.make("client", {.names = "URI:caucus:client", .last_day = 90}));
    {
      pair_of_sessions x{client, own};
      REQUIRE(x.shake_hands() == status::done);
      CHECK(x.far->peer().allows_client().ok());
      const auto verdict = x.far->peer().allows_node(node_id{2});
      REQUIRE_FALSE(verdict.ok());
      CHECK(verdict.reason().what.find("'CN=client' is for clients, not for node 2")
            != std::string::npos);
    }
    auto mixed = others.make("stranger");
    authority.write("both.pem", authority.read("ca.pem") + others.read("ca.pem"));
    mixed.authorities = authority.path("both.pem"); // It knows us, we don't know it.
    pair_of_sessions x{load(mixed), own};
    REQUIRE(x.shake_hands() == status::done);
    const auto verdict = x.far->peer().allows_client();
    REQUIRE_FALSE(verdict.ok());
    CHECK_MESSAGE(verdict.reason().what.find("issued by 'CN=another one', which is no authority in "
                                             "tls-ca "
                                             + authority.path("ca.pem"))
                    != std::string::npos,
                  verdict.reason().what);
  }

  TEST_CASE("a connection ends with its authority, after a grace if all files change at once") {
    sample_authority old_one;
    sample_authority new_one{"another authority"};
    const auto own = load(old_one.make());
    const auto renewed = new_one.make();
    pair_of_sessions x{load(old_one.make("peer")), own};
    REQUIRE(x.shake_hands() == status::done);
    const auto now = std::chrono::steady_clock::now();
    SUBCASE("step by step") {
      new_one.write("both.pem", old_one.read("ca.pem") + new_one.read("ca.pem"));
      const auto between = load({renewed.certificate, renewed.key, new_one.path("both.pem")});
      own->set_successor(between);
      CHECK(x.far->is_still_trusted(now + 10 * session::rotation_grace));
      between->set_successor(load(renewed));
      std::array<std::byte, 1> into{};
      CHECK(x.far->read(into).is == status::failed);
      CHECK(x.far->failure().what.find("no authority in tls-ca") != std::string::npos);
    }
    SUBCASE("at once") {
      own->set_successor(load(renewed));
      CHECK(x.far->is_still_trusted(now));
      CHECK_FALSE(x.far->is_still_trusted(now + 10 * session::rotation_grace));
    }
  }

  TEST_CASE("a wildcard matches names with an underscore") {
    sample_authority authority;
    const auto own = load(
      authority.make("node", {.names = "URI:caucus:node,DNS:*.kv_net.example,DNS:*.a.example"}));
    for (const auto* host : {"a.kv_net.example", "A.KV_NET.example", "kv_1.a.example"})
      CHECK(pair_of_sessions{own, own, {host, {}}}.shake_hands() == status::done);
    for (const auto* host : {"a.b.kv_net.example", "kv_net.example", "kv_1.b.example"})
      CHECK(pair_of_sessions{own, own, {host, {}}}.shake_hands() == status::failed);
  }
}

} // namespace caucus::tls
