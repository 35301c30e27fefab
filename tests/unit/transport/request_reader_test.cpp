#include "transport/http/request_reader.hpp"

#include <doctest/doctest.h>

namespace {

struct reading {
  bool is_done = false;
  bool has_failed = false;
  std::string body;
  std::string authorization;
};

reading read_in_pieces(std::string_view text, size_t piece_bytes) {
  caucus::http::request_reader reader{{.header_bytes_max = 200, .body_bytes_max = 1000}};
  boost::beast::flat_buffer input;
  bool has_failed = false;
  for (size_t at = 0; at < text.size() && !has_failed && !reader.is_done(); at += piece_bytes) {
    const auto piece = text.substr(at, piece_bytes);
    input.commit(boost::asio::buffer_copy(input.prepare(piece.size()), boost::asio::buffer(piece)));
    has_failed = reader.read(input).failed();
  }
  return {reader.is_done(), has_failed, std::move(reader.body()).join(),
          std::string{reader.header()["Authorization"]}};
}

std::string chunked_request(const std::string& chunks) {
  return "POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n" + chunks;
}

} // namespace

TEST_SUITE_BEGIN("transport/request_reader");

TEST_CASE("a chunked request is read alike in pieces of any size, and without its trailers") {
  const std::pair<std::string, std::string> samples[] = {
    {"0\r\n\r\n", ""},
    {"1;a=b\r\nx\r\n2\r\nyz\r\n0\r\nAuthorization: late\r\n\r\n", "xyz"},
    {"200\r\n" + std::string(512, 'x') + "\r\n0\r\n\r\n", std::string(512, 'x')}};
  for (const auto& [chunks, body] : samples)
    for (size_t piece_bytes = 1; piece_bytes < 600; ++piece_bytes) {
      const auto read = read_in_pieces(chunked_request(chunks), piece_bytes);
      REQUIRE((read.is_done && !read.has_failed));
      REQUIRE(read.body == body);
      REQUIRE(read.authorization.empty());
    }
}

TEST_CASE("trailers and chunk extensions have one limit together") {
  const auto extended = "1;a=" + std::string(90, 'e') + "\r\nx\r\n";
  const auto trailer = "0\r\nA: " + std::string(90, 't') + "\r\n\r\n";
  const auto within = chunked_request(extended + trailer);
  const auto beyond = chunked_request(extended + extended + trailer);
  for (size_t piece_bytes = 1; piece_bytes < 400; ++piece_bytes) {
    REQUIRE_FALSE(read_in_pieces(within, piece_bytes).has_failed);
    REQUIRE(read_in_pieces(beyond, piece_bytes).has_failed);
  }
}

TEST_SUITE_END();
