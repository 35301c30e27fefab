#include "transport/tls/holder.hpp"

#include <charconv>
#include <ranges>

namespace caucus::tls {

namespace {

constexpr std::string_view node_uri = "caucus:node";
constexpr std::string_view client_uri = "caucus:client";
constexpr std::string_view caller_uri = "caucus:caller";

constexpr size_t caller_roles_max = 32;
constexpr size_t role_length_max = 64;
/// A URI can have these without an escape.
constexpr std::string_view role_characters =
  "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-._~:/@+";

} // namespace

std::string join_caller_roles(const std::vector<std::string>& roles) {
  return roles | std::views::join_with(',') | std::ranges::to<std::string>();
}

result<std::vector<std::string>> parse_caller_roles(std::string_view list) {
  std::vector<std::string> roles;
  for (size_t start = 0; start <= list.size(); start += roles.back().size() + 1) {
    const auto role = list.substr(start, list.find(',', start) - start);
    if (role.empty() || role.size() > role_length_max
        || role.find_first_not_of(role_characters) != std::string_view::npos)
      return error{errc::invalid_argument, "role " + std::to_string(roles.size() + 1)
                                             + " must have 1 to " + std::to_string(role_length_max)
                                             + " letters from A to Z, digits and -._~:/@+"};
    if (roles.size() == caller_roles_max)
      return error{errc::invalid_argument,
                   "a caller has at most " + std::to_string(caller_roles_max) + " roles"};
    roles.emplace_back(role);
  }
  return roles;
}

std::string to_uri(const holder& x) {
  if (x.is == holder::role::client)
    return std::string{client_uri};
  if (x.is == holder::role::caller)
    return std::string{caller_uri} + (x.caller_roles.empty() ? "" : ":")
           + join_caller_roles(x.caller_roles);
  return std::string{node_uri} + (x.id ? ":" + std::to_string(x.id.value()) : "");
}

std::optional<holder> parse_holder(std::string_view uri) {
  if (uri == client_uri)
    return holder{};
  if (uri == caller_uri)
    return holder{holder::role::caller, {}};
  if (uri.starts_with(std::string{caller_uri} + ":")) {
    auto roles = parse_caller_roles(uri.substr(caller_uri.size() + 1));
    return roles ? std::optional{holder{holder::role::caller, {}, *std::move(roles)}}
                 : std::nullopt;
  }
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
