#include "transport/websocket/handshake.hpp"

#include "transport/asio.hpp"

#include <boost/beast/http/empty_body.hpp>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/rfc7230.hpp>
#include <openssl/evp.h>
#include <openssl/rand.h>
#include <openssl/sha.h>

#include <array>
#include <stdexcept>

namespace caucus::websocket {

namespace {

constexpr size_t key_bytes = 16;
constexpr size_t key_letters = 24;

template <size_t Size>
std::string in_base64(const std::array<unsigned char, Size>& bytes) {
  std::array<unsigned char, 2 * Size> text{};
  const auto letters = EVP_EncodeBlock(text.data(), bytes.data(), static_cast<int>(Size));
  return {text.begin(), text.begin() + letters};
}

/// Shows that the answer comes from a server of WebSockets, and not from a cache.
std::string proof_of(std::string_view key) {
  const auto text = std::string{key} + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";
  std::array<unsigned char, SHA_DIGEST_LENGTH> digest{};
  SHA1(reinterpret_cast<const unsigned char*>(text.data()), text.size(), digest.data());
  return in_base64(digest);
}

bool lists(std::string_view header, const char* token) {
  return boost::beast::http::token_list{{header.data(), header.size()}}.exists(token);
}

std::string advice_for(unsigned answered) {
  if (answered >= 500)
    return "the proxy doesn't reach the node";
  if (answered == 426)
    return "the proxy has to pass on the headers Upgrade and Connection";
  return "peer-transport http needs a node that knows it there, or a proxy that leads "
         + std::string{frames_path} + " to one";
}

} // namespace

std::string make_key() {
  std::array<unsigned char, key_bytes> random{};
  if (RAND_bytes(random.data(), static_cast<int>(random.size())) != 1)
    throw std::runtime_error{"OpenSSL has no random bytes"};
  return in_base64(random);
}

std::string write_request(const endpoint& to, std::string_view key) {
  return "GET " + std::string{frames_path} + " HTTP/1.1\r\nHost: " + to_string(to)
         + "\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Version: 13"
           "\r\nSec-WebSocket-Key: "
         + std::string{key} + "\r\n\r\n";
}

result<std::string> write_acceptance(std::string_view method, const header_lookup& header) {
  // A page of any site may open a WebSocket to any address, but its browser always sends `Origin`.
  if (!header("Origin").empty())
    return error{errc::identity_mismatch, "this WebSocket is for nodes, not for browsers"};
  const auto key = header("Sec-WebSocket-Key");
  if (method != "GET" || !lists(header("Upgrade"), "websocket")
      || !lists(header("Connection"), "upgrade") || header("Sec-WebSocket-Version") != "13"
      || key.size() != key_letters)
    return error{errc::malformed, "only a WebSocket of version 13 is served here; a proxy has to "
                                  "pass on the headers Upgrade and Connection"};
  return "HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade"
         "\r\nSec-WebSocket-Accept: "
         + proof_of(key) + "\r\n\r\n";
}

result<size_t> read_acceptance(std::string_view bytes, const std::string& key) {
  namespace beast_http = boost::beast::http;
  beast_http::response_parser<beast_http::empty_body> parser;
  parser.skip(true);
  transport::error_code failed;
  const auto used = parser.put(boost::asio::buffer(bytes.data(), bytes.size()), failed);
  if (failed == beast_http::error::need_more)
    return size_t{0};
  if (failed)
    return error{errc::malformed, "the answer to a request for a WebSocket isn't HTTP"};
  const auto& answer = parser.get();
  if (answer.result_int() != 101)
    return error{errc::unreachable,
                 "HTTP status " + std::to_string(answer.result_int())
                   + " instead of a WebSocket: " + advice_for(answer.result_int())};
  if (answer[beast_http::field::sec_websocket_accept] != proof_of(key))
    return error{errc::malformed, "the answer to a request for a WebSocket has the wrong key"};
  return used;
}

} // namespace caucus::websocket
