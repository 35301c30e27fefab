#include "apps/kv/client/client_target.hpp"

#include "apps/kv/http_address.hpp"
#include "apps/serving/user_option.hpp"
#include "base/split_list.hpp"

#include <algorithm>
#include <cstdlib>
#include <stdexcept>

namespace kv {

void set_nodes(client_target& target, std::string_view list) {
  const bool has_tls_files = !target.ca_file.empty() || !target.cert_file.empty();
  for (const auto& item : caucus::split_list(list, ",")) {
    const auto url = parse_http_url(item);
    if (!url)
      throw std::invalid_argument{"--nodes: " + url.reason().what};
    target.nodes.push_back({caucus::or_loopback(url->address), url->is_https() || has_tls_files});
  }
  if (target.nodes.empty())
    throw std::invalid_argument{"--nodes is empty; expected HOST:PORT,HOST:PORT,…"};
}

void set_user(client_target& target, const std::string& text) {
  const auto login = serving::complete_login(text);
  if (!login)
    throw std::invalid_argument{serving::user_option_usage};
  target.user = login->substr(0, login->find(':'));
  target.password = login->substr(target.user.size() + 1);
}

} // namespace kv
