#include "transport/http/request_reader.hpp"

#include <algorithm>

namespace caucus::http {

namespace {

using parse_error = boost::beast::http::error;

/// The end of a chunk, and the next one's size with its line end.
constexpr size_t plain_chunk_line_bytes = 2 + 16 + 2;
/// The last chunk and the empty line. Beast 1.74 asserts that it is given at least this much.
constexpr size_t chunked_bytes_min = 5;

/// A list may be spread over several lines (RFC 9110, section 5.3), but handlers see only the
/// first.
void join_lines(request_reader::header_type& header, boost::beast::http::field name) {
  if (header.count(name) < 2)
    return;
  std::string list;
  for (auto [line, end] = header.equal_range(name); line != end; ++line)
    list.append(list.empty() ? "" : ", ").append(line->value().data(), line->value().size());
  header.set(name, list);
}

} // namespace

request_reader::request_reader(const server_limits& limits) : limits_{limits} {
  parser_.header_limit(static_cast<uint32_t>(limits.header_bytes_max));
  parser_.body_limit(std::max(limits.body_bytes_max, limits.upload_bytes_max));
}

request_reader::error_code request_reader::read(boost::beast::flat_buffer& input) {
  error_code failed;
  if (!has_header_) {
    const auto parsed = parser_.put(input.data(), failed);
    input.consume(parsed);
    // Beast applies its limit to the request line, and again to each part that it is given.
    header_bytes_ += parsed;
    if (header_bytes_ > 2 * limits_.header_bytes_max)
      return parse_error::header_limit;
    if (!failed)
      failed = take_header();
  }
  while (!failed && !parser_.is_done()
         && input.size() >= (parser_.chunked() ? chunked_bytes_min : 1))
    failed = read_body(input);
  return failed == parse_error::need_more ? error_code{} : failed;
}

/// Beast adds trailers to the fields of its message, so the header is moved out of there first.
request_reader::error_code request_reader::take_header() {
  using boost::beast::http::field;
  keeps_alive_ = parser_.keep_alive();
  header_ = std::move(parser_.get().base());
  has_header_ = true;
  join_lines(header_, field::accept);
  const auto codings = header_.count(field::transfer_encoding);
  const bool is_clear =
    codings == 0
    || (codings == 1 && header_.version() >= 11 && header_.count(field::content_length) == 0
        && boost::beast::iequals(header_[field::transfer_encoding], "chunked"));
  return is_clear ? limit_body() : parse_error::bad_transfer_encoding;
}

request_reader::error_code request_reader::limit_body() {
  const std::string_view target{header_.target().data(), header_.target().size()};
  if (limits_.upload_suffix.empty()
      || target.substr(0, target.find('?')).ends_with(limits_.upload_suffix))
    return {};
  parser_.body_limit(limits_.body_bytes_max); // From here on, Beast applies it only to chunks.
  return parser_.content_length().value_or(0) > limits_.body_bytes_max ? parse_error::body_limit
                                                                       : error_code{};
}

request_reader::error_code request_reader::read_body(boost::beast::flat_buffer& input) {
  // The parser sees no more than the extras may take, because it throws at very long trailers.
  const auto room = limits_.header_bytes_max - extras_bytes_ + plain_chunk_line_bytes;
  const auto body_before = body().size();
  error_code failed;
  const auto parsed = parser_.put(boost::asio::buffer(input.data(), room), failed);
  input.consume(parsed);
  if (failed == parse_error::need_more && input.size() >= room)
    return parse_error::header_limit;
  const auto framing = parsed - (body().size() - body_before);
  extras_bytes_ += framing - std::min(framing, plain_chunk_line_bytes);
  return failed;
}

} // namespace caucus::http
