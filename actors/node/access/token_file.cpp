#include "actors/node/access/token_file.hpp"

#include "base/ascii_case.hpp"
#include "base/secret_text.hpp"
#include "persistence/disk/setting_lines.hpp"
#include "transport/tls/holder.hpp"

#include <algorithm>
#include <vector>

namespace caucus {

namespace {

constexpr size_t token_length_max = 1024;
/// `b64token` of RFC 6750, without the `=` at its end.
constexpr std::string_view token_characters =
  "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-._~+/";

/// Removes the role from the start of the line, with the blanks or the `=`, `:` or `,` after it.
access_role take_role(content_line& line) {
  for (const auto& [name, role] : {std::pair{std::string_view{"caller"}, access_role::caller},
                                   std::pair{std::string_view{"operator"}, access_role::full}}) {
    if (!equal_without_case(line.text.substr(0, name.size()), name))
      continue;
    const auto rest = trimmed(line.text.substr(name.size()));
    const bool has_sign = rest.find_first_of("=:,") == 0;
    if (!has_sign && !rest.empty() && space_at(line.text, name.size()) == 0)
      continue;
    line.text = rest.substr(has_sign ? 1 : 0);
    return role;
  }
  return access_role::anonymous;
}

/// Removes `roles=A,B` and the comment after it, if they follow the token.
result<std::vector<std::string>> take_caller_roles(content_line& line) {
  constexpr std::string_view label = "roles=";
  const auto text = trimmed(line.text);
  size_t token_end = 0;
  while (token_end < text.size() && space_at(text, token_end) == 0)
    ++token_end;
  const auto rest = trimmed(text.substr(token_end));
  if (!equal_without_case(rest.substr(0, label.size()), label))
    return std::vector<std::string>{};
  const auto list = bare_value(rest.substr(label.size()));
  auto roles = list ? tls::parse_caller_roles(*list) : list.reason();
  if (!roles)
    return line.refuse(roles.reason().what + "; write them as in roles=staff,carrier");
  line.text = text.substr(0, token_end);
  return roles;
}

result<std::string_view> read_token(const content_line& line) {
  const auto token = bare_value(line.text);
  if (!token)
    return line.refuse(token.reason().what);
  if (token->empty())
    return line.refuse("the token is missing; one that begins with // needs quotes");
  for (size_t at = 0; at < token->size(); ++at)
    if (space_at(*token, at) != 0)
      return line.refuse("more than one word is there for the token; a comment begins with #");
  const auto unpadded = token->substr(0, token->find_last_not_of('=') + 1); // npos + 1 is 0.
  if (const auto at = unpadded.find_first_not_of(token_characters); at != unpadded.npos)
    return line.refuse("character " + std::to_string(at + 1)
                       + " of the token isn't a letter from A to Z, a digit or one of -._~+/");
  if (unpadded.size() < token_length_min || token->size() > token_length_max)
    return line.refuse("a token has " + std::to_string(token_length_min) + " to "
                       + std::to_string(token_length_max)
                       + " characters; make one with 'openssl rand -hex 32'");
  return *token;
}

} // namespace

bool token_grant::includes(const token_grant& other) const {
  const auto has_role = [this](const std::string& name) {
    return std::ranges::contains(caller_roles, name);
  };
  return role > other.role
         || (role == other.role && std::ranges::all_of(other.caller_roles, has_role));
}

result<token_roles> parse_tokens(const saved_text& file) {
  token_roles roles;
  std::map<http::token_digest, size_t> first_lines;
  for (auto line : lines_with_content(file)) {
    const auto role = take_role(line);
    if (role == access_role::anonymous)
      return line.refuse("expected a role, caller or operator, and then a token");
    auto caller_roles = take_caller_roles(line);
    if (!caller_roles)
      return caller_roles.reason();
    if (role == access_role::full && !caller_roles->empty())
      return line.refuse("an operator passes all rules, so only a caller can have roles");
    const auto token = read_token(line);
    if (!token)
      return token.reason();
    const auto digest = http::digest_of_token(*token);
    // Otherwise deleting one of the two lines would seem to revoke the token.
    if (const auto [first, is_new] = first_lines.emplace(digest, line.number); !is_new)
      return line.refuse("line " + std::to_string(first->second) + " has the same token");
    roles.emplace(digest, token_grant{role, *std::move(caller_roles)});
  }
  return roles;
}

result<std::string> parse_own_token(const saved_text& file) {
  auto lines = lines_with_content(file);
  if (lines.empty())
    return error{errc::invalid_option, "it has no token; one that begins with // needs quotes"};
  if (lines.size() > 1)
    return lines[1].refuse("this file must have only one token");
  take_role(lines.front());
  if (const auto caller_roles = take_caller_roles(lines.front()); !caller_roles)
    return caller_roles.reason();
  const auto token = read_token(lines.front());
  if (!token)
    return token.reason();
  return std::string{*token};
}

} // namespace caucus
