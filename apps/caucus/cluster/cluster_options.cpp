#include "apps/caucus/cluster/cluster_options.hpp"

#include "apps/serving/user_option.hpp"
#include "transport/http/percent.hpp"

namespace caucus_tool {

cluster_client cluster_options::make_client() const {
  auto addresses = cluster_access::parse_nodes(nodes);
  if (!addresses)
    throw failure{2, "--nodes: " + addresses.reason().what};
  const auto login = serving::complete_login(user);
  if (!login && !user.empty())
    throw failure{2, serving::user_option_usage};
  auto access = cluster_access::merge({.nodes = *std::move(addresses),
                                       .tls = tls,
                                       .token_file = token_file,
                                       .login = login.value_or("")},
                                      config);
  if (!access)
    throw failure{2, access.reason().what};
  auto client = cluster_client::open(*std::move(access), std::chrono::milliseconds{timeout_ms});
  if (!client)
    throw failure{2, client.reason().what};
  return *std::move(client);
}

failure failure_of(const caucus::error& reason) {
  return {cluster_client::may_be_executed(reason.code) ? 3 : 1, reason.what};
}

std::string cluster_options::group_path() const {
  return "/v1/groups/" + caucus::http::to_percent(group);
}

} // namespace caucus_tool
