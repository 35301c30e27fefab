#include "actors/replicated/machine/visitor.hpp"

#include "actors/replicated/machine/own_commands.hpp"

namespace caucus {

bool end_user::has_role(std::string_view role) const noexcept {
  return std::ranges::find(roles, role) != roles.end();
}

std::string end_user::claim(std::string_view name) const {
  const auto found = std::ranges::find(claims, name, &decltype(claims)::value_type::first);
  return found != claims.end() ? found->second : "";
}

const end_user& trusted_sender() noexcept {
  static const end_user sender{.is_trusted = true};
  return sender;
}

std::string without_visitor(std::string_view request) {
  const auto named = split_named(request);
  const auto rest = named ? named->second : request;
  return std::string{request.substr(0, request.size() - rest.size())}.append(
    split_visitor(rest).second);
}

} // namespace caucus
