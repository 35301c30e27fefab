#include "apps/serving/daemon.hpp"

#include <algorithm>

namespace serving {

caucus::result<void> validate(const caucus::node_options& node,
                              const std::vector<client_address>& for_clients) {
  if (auto valid = caucus::validate(node); !valid)
    return valid;
  const auto& listen =
    node.listen.host.empty() && node.join_at.empty() ? node.members.at(node.id) : node.listen;
  std::vector<std::pair<caucus::endpoint, std::string>> taken{{listen, "the address for peers"}};
  if (node.admin)
    taken.emplace_back(*node.admin, "also the address in --admin");
  for (const auto& x : for_clients) {
    const auto other =
      std::find_if(taken.begin(), taken.end(), [&](const auto& y) { return y.first == x.where; });
    if (other != taken.end() && x.where.port != 0)
      return caucus::error{caucus::errc::invalid_argument, x.option + ' ' + to_string(x.where)
                                                             + " is " + other->second
                                                             + "; clients need a separate one"};
    taken.emplace_back(x.where, "also the address in " + x.option);
  }
  return {};
}

caucus::result<std::vector<client_port>> prepare(const caucus::node_options& node,
                                                 const std::vector<client_address>& for_clients) {
  caucus::lifecycle::take_signals();
  if (auto valid = validate(node, for_clients); !valid)
    return valid.reason();
  std::vector<client_port> reserved;
  for (const auto& x : for_clients) {
    auto port = client_port::reserve(x);
    if (!port)
      return port.reason();
    reserved.push_back(*std::move(port));
  }
  return reserved;
}

} // namespace serving
