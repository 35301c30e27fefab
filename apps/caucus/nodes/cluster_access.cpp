#include "apps/caucus/nodes/cluster_access.hpp"

#include <algorithm>
#include <cstdlib>

namespace caucus_tool {

using caucus::endpoint;
using caucus::errc;
using caucus::error;
using caucus::result;
using caucus::saved_text;

namespace {

constexpr size_t file_bytes_max = size_t{1} << 20;
constexpr auto default_port = ":7101";
/// Of names and numbers. Anything else is a mistake, such as another kind of comment.
constexpr std::string_view host_characters =
  "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-._:%";

std::string variable(const char* name) {
  const auto* value = std::getenv(name);
  return value != nullptr ? value : "";
}

/// Where a user's own settings are (XDG Base Directory Specification).
std::string own_file() {
  const auto folder = variable("XDG_CONFIG_HOME");
  if (folder.starts_with('/'))
    return folder + "/caucus/nodes";
  const auto home = variable("HOME");
  return home.empty() ? "" : home + "/.config/caucus/nodes";
}

std::string path_in(const std::string& folder, std::string_view name) {
  if (name.starts_with("~/"))
    return variable("HOME") + std::string{name.substr(1)};
  return name.empty() || name.front() == '/' ? std::string{name} : folder + std::string{name};
}

result<void> take_line(std::string_view line, const std::string& folder, cluster_access& into) {
  const auto equals = line.find('=');
  const auto name = caucus::trimmed(line.substr(0, equals));
  const bool is_member = name.find_first_not_of("0123456789") == name.npos; // 1=HOST:PORT
  const bool has_name = equals != line.npos && !is_member;
  const auto value = caucus::bare_value(has_name ? line.substr(equals + 1) : line);
  if (!value)
    return value.reason();
  for (auto [option, file] :
       {std::pair{"tls-cert", &into.tls.certificate}, std::pair{"tls-key", &into.tls.key},
        std::pair{"tls-ca", &into.tls.authorities}, std::pair{"token-file", &into.token_file}})
    if (has_name && name == option) {
      *file = path_in(folder, *value);
      return {};
    }
  if (has_name && name != "nodes")
    return error{errc::invalid_option,
                 "there is no option '" + std::string{name}
                   + "'; there are nodes, tls-cert, tls-key, tls-ca and token-file"};
  auto nodes = cluster_access::parse_nodes(*value);
  if (!nodes)
    return std::move(nodes).reason();
  into.nodes.insert(into.nodes.end(), nodes->begin(), nodes->end());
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
    const auto id = item.substr(0, item.find('='));
    if (id.size() < item.size() && id.find_first_not_of("0123456789") == id.npos)
      item.remove_prefix(id.size() + 1);
    const bool has_port = item.find(':') != item.npos && !item.ends_with(']');
    auto node = caucus::parse_endpoint(std::string{item} + (has_port ? "" : default_port));
    if (!node)
      return std::move(node).reason();
    // Only an IPv6 address has brackets; else it is the heading of a section.
    const bool is_heading = item.starts_with('[') && node->host.find(':') == std::string::npos;
    *node = caucus::or_loopback(*node);
    if (node->port == 0 || is_heading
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
  cluster_access found;
  const std::string_view text = file.text();
  for (size_t at = 0; at < text.size();) {
    const auto line = text.substr(at, text.find('\n', at) - at);
    const auto content = caucus::trimmed(line);
    if (!caucus::says_nothing(content))
      if (auto taken = take_line(content, folder, found); !taken) {
        const auto place = file.place(at);
        return error{taken.reason().code,
                     place.substr(0, place.find(',')) + ": " + taken.reason().what};
      }
    at += line.size() + 1;
  }
  return found;
}

result<cluster_access> cluster_access::find(cluster_access line, const std::string& config) {
  const auto path = config.empty() ? own_file() : config;
  cluster_access saved;
  if (auto text = path.empty() ? result<saved_text>{error{errc::not_found, ""}}
                               : saved_text::read(path, file_bytes_max)) {
    auto found = parse(*text, path.substr(0, path.rfind('/') + 1)); // npos + 1 is 0.
    if (!found)
      return error{found.reason().code, path + ", " + found.reason().what};
    saved = *std::move(found);
  } else if (!config.empty() || text.reason().code != errc::not_found) {
    return error{text.reason().code, path + " can't be read: " + text.reason().what};
  }
  if (line.nodes.empty()) {
    auto named = parse_nodes(variable("CAUCUS_NODES"));
    if (!named)
      return error{named.reason().code, "CAUCUS_NODES: " + named.reason().what};
    line.nodes = !named->empty() ? *std::move(named) : std::move(saved.nodes);
  }
  line.is_guess = line.nodes.empty();
  if (line.is_guess)
    line.nodes = {{"127.0.0.1", 7101}};
  // A token on the command line replaces the file's certificate, which may have more rights.
  if (!line.token_file.empty() && line.tls.certificate.empty() && line.tls.key.empty())
    saved.tls.certificate = saved.tls.key = {};
  if (line.token_file.empty())
    line.token_file = saved.token_file;
  for (auto part : {&caucus::tls::identity_files::certificate, &caucus::tls::identity_files::key,
                    &caucus::tls::identity_files::authorities})
    if ((line.tls.*part).empty())
      line.tls.*part = saved.tls.*part;
  return line;
}

} // namespace caucus_tool
