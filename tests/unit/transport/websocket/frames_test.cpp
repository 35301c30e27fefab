// A WebSocket's frames and handshake, against the examples of RFC 6455 and against themselves.

#include "transport/websocket/frames.hpp"

#include "base/rng.hpp"
#include "transport/websocket/handshake.hpp"

#include <doctest/doctest.h>

#include <map>

namespace caucus::websocket {

namespace {

using octets = std::vector<std::byte>;

octets octets_of(std::string_view text) {
  const auto bytes = std::as_bytes(std::span{text});
  return {bytes.begin(), bytes.end()};
}

std::string refusal_of_frame(std::string_view frame, bool expects_masks = false) {
  auto bytes = octets_of(frame);
  const auto read = frame_reader{expects_masks}.strip(bytes);
  return read ? "" : read.reason().what;
}

void append_whole_frame(octets& to, opcode kind, const octets& payload,
                        const std::optional<mask>& key) {
  append_header(to, kind, payload.size(), key);
  to.insert(to.end(), payload.begin(), payload.end());
  if (key)
    apply_mask(std::span{to}.last(payload.size()), *key);
}

octets random_octets(rng& dice, uint64_t count) {
  octets x(count);
  for (auto& one : x)
    one = static_cast<std::byte>(dice.next());
  return x;
}

result<std::string> acceptance_with(const std::string& name, const std::string& value) {
  std::map<std::string, std::string, std::less<>> headers{
    {"Upgrade", "WebSocket"},
    {"Connection", "keep-alive, Upgrade"},
    {"Sec-WebSocket-Version", "13"},
    {"Sec-WebSocket-Key", "dGhlIHNhbXBsZSBub25jZQ=="}};
  headers[name] = value;
  return write_acceptance("GET", [&](std::string_view wanted) {
    const auto found = headers.find(wanted);
    return found == headers.end() ? std::string_view{} : found->second;
  });
}

} // namespace

TEST_CASE("WebSocket frames have the bytes of the standard's examples") {
  using namespace std::string_view_literals;
  octets made;
  append_whole_frame(made, opcode::pong, octets_of("Hello"),
                     mask{std::byte{0x37}, std::byte{0xfa}, std::byte{0x21}, std::byte{0x3d}});
  CHECK(made == octets_of("\x8a\x85\x37\xfa\x21\x3d\x7f\x9f\x4d\x51\x58"));
  made.clear();
  append_header(made, opcode::binary, 256, {});
  append_header(made, opcode::binary, 65536, {});
  CHECK(made == octets_of("\x82\x7e\x01\x00\x82\x7f\x00\x00\x00\x00\x00\x01\x00\x00"sv));
}

TEST_CASE("payloads come out of WebSocket frames whole, wherever the bytes are cut") {
  for (uint64_t seed = 1; seed <= 200; ++seed) {
    INFO("seed ", seed);
    rng dice{seed};
    const bool is_masked = seed % 2 == 0;
    octets sent;
    octets wire;
    for (int i = 0; i < 12; ++i) {
      constexpr std::array<uint64_t, 8> sizes{0, 1, 7, 125, 126, 1000, 65535, 65536};
      const bool is_ping = dice.next() % 4 == 0;
      const auto payload = random_octets(dice, sizes.at(dice.next() % (is_ping ? 4 : 8)));
      const auto key = random_octets(dice, 4);
      append_whole_frame(wire, is_ping ? opcode::ping : opcode::binary, payload,
                         is_masked ? std::optional{mask{key[0], key[1], key[2], key[3]}}
                                   : std::nullopt);
      if (!is_ping)
        sent.insert(sent.end(), payload.begin(), payload.end());
    }
    frame_reader reader{is_masked};
    octets got;
    bool is_sound = true;
    for (auto rest = std::span{wire}; !rest.empty() && is_sound;) {
      const auto most = dice.next() % 2 == 0 ? 3U : 5000U;
      const auto part = rest.first(std::min<size_t>(rest.size(), 1 + dice.next() % most));
      rest = rest.subspan(part.size());
      const auto kept = reader.strip(part);
      if ((is_sound = kept.ok()))
        got.insert(got.end(), part.data(), part.data() + *kept);
    }
    REQUIRE(is_sound);
    REQUIRE((got == sent));
  }
}

TEST_CASE("a proxy may split WebSocket messages, ping between their parts, and close") {
  auto bytes = octets_of("\x02\x03Hel\x89\x02hi\x80\x02lo\x88\x02\x03\xe8\x82\x01x");
  frame_reader reader{false};
  bytes.resize(*reader.strip(bytes));
  CHECK(bytes == octets_of("Hello"));
  CHECK(reader.take_ping() == octets_of("hi"));
  CHECK_FALSE(reader.take_ping());
  CHECK(reader.is_closed());
}

TEST_CASE("WebSocket frames that break the standard are refused") {
  CHECK(refusal_of_frame("\x82\x01x").empty());
  CHECK(refusal_of_frame("\x82\x01x", true) == "a WebSocket frame has no mask");
  CHECK(refusal_of_frame("\x82\x81maskx") == "a WebSocket frame of a server has a mask");
  CHECK(refusal_of_frame("\xc2\x01x") == "a WebSocket frame uses an extension");
  CHECK(refusal_of_frame("\x81\x01x") == "a WebSocket frame isn't binary");
  CHECK(refusal_of_frame("\x80\x01x") == "a WebSocket frame comes out of turn");
  CHECK(refusal_of_frame("\x02\x01x\x82\x01x") == "a WebSocket frame comes out of turn");
  CHECK(refusal_of_frame("\x09\x01x") == "a WebSocket frame for control is split or too long");
  CHECK(refusal_of_frame("\x89\x7e\x01\x01") == refusal_of_frame("\x09\x01x"));
}

TEST_CASE("a WebSocket's handshake proves the key, and refuses browsers") {
  const std::string key = "dGhlIHNhbXBsZSBub25jZQ==";
  const auto answer = acceptance_with("Host", "node1");
  REQUIRE(answer.ok());
  CHECK(answer->find("Sec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=\r\n") != answer->npos);
  CHECK(*read_acceptance(*answer + "\x82\x01x", key) == answer->size());
  for (size_t cut = 1; cut < answer->size(); ++cut)
    CHECK(*read_acceptance(answer->substr(0, cut), key) == 0);
  CHECK(read_acceptance(*answer, make_key()).reason().code == errc::malformed);
  CHECK(
    read_acceptance("HTTP/1.1 502 Bad Gateway\r\nContent-Length: 3\r\n\r\nno\n", key).reason().what
    == "HTTP status 502 instead of a WebSocket: the proxy doesn't reach the node");
  CHECK(acceptance_with("Origin", "null").reason().code == errc::identity_mismatch);
  for (const auto* name : {"Upgrade", "Connection", "Sec-WebSocket-Version", "Sec-WebSocket-Key"})
    CHECK(acceptance_with(name, "").reason().code == errc::malformed);
}

} // namespace caucus::websocket
