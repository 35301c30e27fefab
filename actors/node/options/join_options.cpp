#include "actors/node/options/join_options.hpp"

#include "persistence/disk/saved_text.hpp"

namespace caucus {

result<void> set_join_option(node_options& options, std::string_view name, std::string_view text) {
  const auto refuse = [&](const std::string& why) {
    return error{errc::invalid_option, "--" + std::string{name} + ": " + why};
  };
  std::vector<endpoint> all;
  do {
    const auto item = text.substr(0, text.find(','));
    text.remove_prefix(std::min(text.size(), item.size() + 1));
    const auto where = parse_endpoint(trimmed(item));
    if (!where)
      return refuse(where.reason().what);
    const auto address = name == "join-at" ? or_loopback(*where) : *where;
    if (is_unspecified(address) || address.port == 0)
      return refuse("no node can be reached at " + to_string(*where));
    all.push_back(address);
  } while (!trimmed(text).empty());
  if (name == "join-at")
    options.join_at = std::move(all);
  else if (all.size() == 1)
    options.advertise = all.front();
  else
    return refuse("a node has one address");
  return {};
}

result<void> check_join_options(const node_options& options) {
  const auto refuse = [](const char* why) { return error{errc::invalid_option, why}; };
  if (options.join_at.empty())
    return options.advertise
             ? refuse("--advertise needs --join-at; otherwise --members has this node's address")
             : result<void>{};
  if (options.id || !options.members.empty() || options.join)
    return refuse("with --join-at the cluster gives the id and the members: leave out --id, "
                  "--members and --join");
  if (!options.restore_file.empty() || options.force_new_cluster)
    return refuse("--restore and --force-new-cluster begin a new cluster, --join-at enters an "
                  "existing one: give only one of them, or use 'caucus init --restore'");
  return {};
}

} // namespace caucus
