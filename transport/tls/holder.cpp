#include "transport/tls/holder.hpp"

#include <charconv>

namespace caucus::tls {

namespace {

constexpr std::string_view node_uri = "caucus:node";
constexpr std::string_view client_uri = "caucus:client";
constexpr std::string_view caller_uri = "caucus:caller";

} // namespace

std::string to_uri(const holder& x) {
  if (x.is == holder::role::client)
    return std::string{client_uri};
  if (x.is == holder::role::caller)
    return std::string{caller_uri};
  return std::string{node_uri} + (x.id ? ":" + std::to_string(x.id.value()) : "");
}

std::optional<holder> parse_holder(std::string_view uri) {
  if (uri == client_uri)
    return holder{};
  if (uri == caller_uri)
    return holder{holder::role::caller, {}};
  if (uri == node_uri)
    return holder{holder::role::node, {}};
  const auto start = std::string{node_uri} + ":";
  if (!uri.starts_with(start))
    return std::nullopt;
  uri.remove_prefix(start.size());
  uint64_t id = 0;
  const auto [end, failed] = std::from_chars(uri.data(), uri.data() + uri.size(), id);
  if (failed != std::errc{} || end != uri.data() + uri.size() || id == 0)
    return std::nullopt;
  return holder{holder::role::node, node_id{id}};
}

} // namespace caucus::tls
