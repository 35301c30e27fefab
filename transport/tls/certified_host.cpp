#include "transport/tls/certified_host.hpp"

#include <algorithm>
#include <arpa/inet.h>
#include <array>
#include <charconv>

namespace caucus::tls {

namespace {

constexpr size_t name_chars_max = 253;
constexpr size_t label_chars_max = 63;

bool is_digit(char c) { return c >= '0' && c <= '9'; }

bool is_name_char(char c) {
  return is_digit(c) || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '-' || c == '_';
}

bool is_number(std::string_view text) {
  return !text.empty() && std::all_of(text.begin(), text.end(), is_digit);
}

bool is_port(std::string_view text) {
  uint16_t port = 0;
  const auto [end, failed] = std::from_chars(text.data(), text.data() + text.size(), port);
  return is_number(text) && failed == std::errc{} && end == text.data() + text.size();
}

/// As `--members` has it: `2=HOST:PORT`.
std::string_view without_node_id(std::string_view text) {
  const auto at = text.find('=');
  return at != text.npos && is_number(text.substr(0, at)) ? text.substr(at + 1) : text;
}

/// Empty if it isn't an address.
certified_host read_address(const std::string& text) {
  std::array<char, 16> bytes{};
  std::array<char, INET6_ADDRSTRLEN> usual{};
  for (const auto& [family, size] : {std::pair{AF_INET, 4}, std::pair{AF_INET6, 16}})
    if (inet_pton(family, text.c_str(), bytes.data()) == 1
        && inet_ntop(family, bytes.data(), usual.data(), usual.size()) != nullptr)
      return {usual.data(), std::string(bytes.data(), static_cast<size_t>(size))};
  return {};
}

/// Why the text isn't a DNS name; empty if it is one.
std::string fault_of_name(std::string_view name) {
  if (name.empty())
    return "it has no name";
  if (std::any_of(name.begin(), name.end(), [](char c) { return (c & 0x80) != 0; }))
    return "names with other than English letters need their other form, which begins with xn--";
  if (name.size() > name_chars_max)
    return "it is longer than 253 characters";
  const bool has_wildcard = name.starts_with("*.");
  if (has_wildcard)
    name.remove_prefix(2);
  // OpenSSL and browsers ignore wildcards that stand for a whole top level.
  if (has_wildcard && name.find('.') == name.npos)
    return "a wildcard needs two names behind it, as in *.example.org";
  while (true) {
    const auto label = name.substr(0, name.find('.'));
    if (label.empty())
      return "nothing stands before or behind a dot";
    if (label.size() > label_chars_max)
      return "a part between dots is longer than 63 characters";
    if (label.find('*') != label.npos)
      return "a wildcard stands for the whole first part, as in *.example.org";
    if (!std::all_of(label.begin(), label.end(), is_name_char))
      return "it has a character that no host's name has";
    if (label.front() == '-' || label.back() == '-')
      return "a part of it begins or ends with '-'";
    if (label.size() == name.size())
      return is_number(label) ? "an IPv4 address has four numbers from 0 to 255" : "";
    name.remove_prefix(label.size() + 1);
  }
}

/// Splits off the port, if there is one. Nothing if what stands there can't be a port.
result<std::string> without_port(std::string_view text) {
  constexpr auto bad_port = "the port is not a number from 0 to 65535";
  if (text.starts_with('[')) {
    const auto end = text.find(']');
    if (end == text.npos)
      return error{errc::invalid_argument, "']' is missing"};
    const auto rest = text.substr(end + 1);
    if (!rest.empty() && (rest.front() != ':' || !is_port(rest.substr(1))))
      return error{errc::invalid_argument, bad_port};
    auto inside = std::string{text.substr(1, end - 1)};
    if (inside.find(':') == inside.npos || read_address(inside).name.empty())
      return error{errc::invalid_argument, "there is no IPv6 address in the brackets"};
    return inside;
  }
  const auto colon = text.find(':');
  if (colon == text.npos || !read_address(std::string{text}).name.empty())
    return std::string{text};
  if (text.find(':', colon + 1) != text.npos)
    return error{errc::invalid_argument,
                 "it is no IPv6 address; one with a port needs brackets, as in [::1]:7101"};
  if (!is_port(text.substr(colon + 1)))
    return error{errc::invalid_argument, bad_port};
  return std::string{text.substr(0, colon)};
}

} // namespace

result<certified_host> certified_host::parse(std::string_view text) {
  const auto refuse = [&](const std::string& why) {
    return error{errc::invalid_argument, "'" + std::string{text} + "' is not a host: " + why};
  };
  if (text.find(',') != text.npos)
    return refuse("it has a comma; separate several hosts with spaces");
  if (text.find('/') != text.npos)
    return refuse("expected a name or an address alone, as in host1.example.org or 10.0.0.1");
  auto host = without_port(without_node_id(text));
  if (!host)
    return refuse(host.reason().what);
  if (auto address = read_address(*host); !address.name.empty()) {
    if (address.name == "0.0.0.0" || address.name == "::")
      return refuse(
        "it stands for all addresses of a machine; give the one that others connect to");
    return address;
  }
  if (host->size() > 1 && host->ends_with('.')) // The root: certificates leave it out.
    host->pop_back();
  if (const auto fault = fault_of_name(*host); !fault.empty())
    return refuse(fault);
  return certified_host{*host, {}};
}

} // namespace caucus::tls
