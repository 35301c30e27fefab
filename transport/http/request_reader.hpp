#pragma once

#include "transport/http/body_blocks.hpp"
#include "transport/http/server_limits.hpp"

#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http/parser.hpp>

namespace caucus::http {

/// Parses one HTTP/1 request, more strictly than Beast does alone. It refuses framing that a proxy
/// might read differently (RFC 9112, section 6), keeps trailers out of the header, and limits
/// trailers and chunk extensions.
class request_reader {
public:
  using error_code = boost::beast::error_code;
  using header_type = boost::beast::http::request_header<>;

  /// `header_bytes_max` also applies to trailers and chunk extensions together.
  explicit request_reader(const server_limits& limits);

  /// Consumes the part of `input` that can be parsed now. An incomplete request is no error.
  error_code read(boost::beast::flat_buffer& input);

  [[nodiscard]] bool has_begun() const { return parser_.got_some(); }
  [[nodiscard]] bool has_header() const { return has_header_; }
  [[nodiscard]] bool is_done() const { return parser_.is_done(); }
  [[nodiscard]] bool keeps_alive() const { return keeps_alive_; }
  /// Until `has_header`, this has the lines that were parsed so far.
  [[nodiscard]] header_type& header() { return has_header_ ? header_ : parser_.get().base(); }
  [[nodiscard]] body_blocks& body() { return parser_.get().body(); }

private:
  error_code take_header();
  error_code limit_body();
  error_code read_body(boost::beast::flat_buffer& input);

  const server_limits limits_;
  boost::beast::http::request_parser<body_blocks> parser_;
  header_type header_;
  size_t header_bytes_ = 0;
  size_t extras_bytes_ = 0; ///< Of chunk extensions and trailers.
  bool has_header_ = false;
  bool keeps_alive_ = false;
};

} // namespace caucus::http
