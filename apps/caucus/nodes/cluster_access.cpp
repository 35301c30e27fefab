#include "apps/caucus/nodes/cluster_access.hpp"

#include "persistence/disk/setting_lines.hpp"
#include "transport/tls/private_file.hpp"
#include "transport/tls/user_secret.hpp"

#include <algorithm>

namespace caucus_tool {

using caucus::endpoint;
using caucus::errc;
using caucus::error;
using caucus::result;
using caucus::saved_text;

namespace {

constexpr size_t file_bytes_max = size_t{1} << 20;
constexpr size_t host_label_bytes_max = 63;
constexpr auto default_port = ":7101";
/// The characters of host names and IP addresses. Any other character indicates a mistake, such as
/// an unsupported comment syntax.
constexpr std::string_view host_characters =
  "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-._:%";

std::string resolve_path(const std::string& folder, std::string_view name) {
  if (name.starts_with("~/"))
    return caucus::tls::variable_or_empty("HOME") + std::string{name.substr(1)};
  return name.empty() || name.front() == '/' ? std::string{name} : folder + std::string{name};
}

/// Applies one line of the configuration file to `access`.
result<void> apply_setting(const caucus::setting_line& setting, const std::string& folder,
                           cluster_access& access) {
  const auto& [name, value] = setting;
  for (auto [option, file] :
       {std::pair{"tls-cert", &access.tls.certificate}, std::pair{"tls-key", &access.tls.key},
        std::pair{"tls-ca", &access.tls.authorities}, std::pair{"token-file", &access.token_file},
        std::pair{"secret-file", &access.tls.secret}})
    if (name == option) {
      *file = resolve_path(folder, value);
      return {};
    }
  if (name != "nodes")
    return error{errc::invalid_option,
                 "there is no option '" + name
                   + "'; there are nodes, secret-file, tls-cert, tls-key, tls-ca and token-file"};
  auto nodes = cluster_access::parse_nodes(value);
  if (!nodes)
    return std::move(nodes).reason();
  access.nodes.insert(access.nodes.end(), nodes->begin(), nodes->end());
  return {};
}

} // namespace

result<std::vector<endpoint>> cluster_access::parse_nodes(std::string_view text) {
  std::vector<endpoint> nodes;
  const auto ends_item = [&](size_t i) {
    return i == text.size() || text[i] == ',' || caucus::space_at(text, i) != 0;
  };
  for (size_t begin = 0; begin < text.size();) {
    if (ends_item(begin)) {
      begin += std::max<size_t>(caucus::space_at(text, begin), 1);
      continue;
    }
    size_t end = begin;
    while (!ends_item(end))
      ++end;
    auto item = text.substr(begin, end - begin);
    begin = end;
    if (std::min(item.find_first_of(".:="), item.size())
        > host_label_bytes_max) // Perhaps a secret.
      return error{errc::invalid_argument,
                   "this is too long for a host's name; expected HOST:PORT"};
    const auto id = item.substr(0, item.find('='));
    if (id.size() < item.size() && id.find_first_not_of("0123456789") == id.npos)
      item.remove_prefix(id.size() + 1);
    const bool has_port = item.find(':') != item.npos && !item.ends_with(']');
    auto node = caucus::parse_endpoint(std::string{item} + (has_port ? "" : default_port));
    if (!node)
      return std::move(node).reason();
    const bool has_wrong_brackets = item.starts_with('[') && !node->host.contains(':');
    *node = caucus::or_loopback(*node);
    if (node->port == 0 || has_wrong_brackets
        || node->host.find_first_not_of(host_characters) != std::string::npos)
      return error{errc::invalid_argument, "'" + std::string{item}
                                             + "' is not an address that can be reached; "
                                               "expected HOST:PORT"};
    if (std::find(nodes.begin(), nodes.end(), *node) == nodes.end())
      nodes.push_back(*std::move(node));
  }
  return nodes;
}

result<cluster_access> cluster_access::parse(const saved_text& file, const std::string& folder) {
  cluster_access access;
  for (const auto& line : caucus::lines_with_content(file)) {
    const auto setting = caucus::parse_setting(line);
    if (!setting)
      return setting.reason();
    if (const auto applied = apply_setting(*setting, folder, access); !applied)
      return line.refuse(applied.reason().what);
  }
  return access;
}

result<cluster_access> cluster_access::merge(cluster_access given, const std::string& config) {
  const auto path = config.empty() ? caucus::tls::user_config_path("nodes") : config;
  cluster_access from_file;
  if (auto text = path.empty() ? result<saved_text>{error{errc::not_found, ""}}
                               : saved_text::read(path, file_bytes_max)) {
    // Without a slash, npos + 1 is 0 and the folder is empty.
    auto parsed = parse(*text, path.substr(0, path.rfind('/') + 1));
    if (!parsed)
      return error{parsed.reason().code, path + ", " + parsed.reason().what};
    from_file = *std::move(parsed);
  } else if (!config.empty() || text.reason().code != errc::not_found) {
    return error{text.reason().code,
                 caucus::tls::shown_private_path(path) + " can't be read: " + text.reason().what};
  }
  if (given.nodes.empty()) {
    auto from_environment = parse_nodes(caucus::tls::variable_or_empty("CAUCUS_NODES"));
    if (!from_environment)
      return error{from_environment.reason().code,
                   "CAUCUS_NODES: " + from_environment.reason().what};
    given.nodes =
      !from_environment->empty() ? *std::move(from_environment) : std::move(from_file.nodes);
  }
  given.uses_default_address = given.nodes.empty();
  if (given.uses_default_address)
    given.nodes = {{"127.0.0.1", 7101}};
  // The first source that names credentials wins, because a later one may have more rights.
  const bool has_credentials = !(given.tls.certificate + given.tls.key + given.token_file).empty();
  if (given.tls.secret.empty() && !has_credentials && given.tls.authorities.empty()) {
    given.tls.secret = caucus::tls::secret_file_in_environment();
    if (given.tls.secret.empty())
      given.tls.secret = from_file.tls.secret;
  }
  if (!given.tls.secret.empty())
    return given;
  if (!given.token_file.empty() && given.tls.certificate.empty() && given.tls.key.empty())
    from_file.tls.certificate = from_file.tls.key = {};
  if (given.token_file.empty())
    given.token_file = from_file.token_file;
  for (auto part : {&caucus::tls::identity_files::certificate, &caucus::tls::identity_files::key,
                    &caucus::tls::identity_files::authorities})
    if ((given.tls.*part).empty())
      given.tls.*part = from_file.tls.*part;
  return given;
}

} // namespace caucus_tool
