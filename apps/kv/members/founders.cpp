#include "apps/kv/members/founders.hpp"

#include "apps/kv/members/peer_urls.hpp"
#include "base/ids.hpp"
#include "base/rng.hpp"

#include <algorithm>

namespace kv {

namespace {

/// All founders must compute the same, whichever release they run: this must never change.
uint64_t founding_hash_of(std::string_view text) {
  uint64_t hash = text.size();
  for (const char letter : text)
    hash = caucus::rng::mix(hash + static_cast<unsigned char>(letter));
  return hash;
}

caucus::error invalid_initial_cluster(const std::string& problem) {
  return {caucus::errc::invalid_option, "--initial-cluster " + problem};
}

caucus::result<void> check_own_entry(const etcd_membership& flags) {
  const auto own = flags.initial_cluster.find(flags.name);
  if (own == flags.initial_cluster.end())
    return invalid_initial_cluster("has no member called '" + flags.name
                                   + "': add it there, or correct --name");
  if (!are_same_peer_urls(own->second, flags.initial_advertise_peer_urls))
    return invalid_initial_cluster("lists '" + flags.name + "' with " + join_urls(own->second)
                                   + ", but --initial-advertise-peer-urls is "
                                   + join_urls(flags.initial_advertise_peer_urls)
                                   + ": give the same URLs in both");
  return {};
}

} // namespace

std::string cluster_name_for(const std::string& token) {
  return std::string{cluster_name_prefix} + to_string(caucus::cluster_id{founding_hash_of(token)});
}

caucus::result<std::vector<member_record>> founders_in(const etcd_membership& flags) {
  if (auto listed = check_own_entry(flags); !listed)
    return std::move(listed).reason();
  std::vector<member_record> founders;
  for (auto [name, urls] : flags.initial_cluster) {
    std::ranges::sort(urls);
    const auto address = peer_address_of(urls);
    if (!address)
      return invalid_initial_cluster("is wrong for '" + name + "': " + address.reason().what);
    const auto id =
      member_id_from(founding_hash_of(join_urls(urls) + ' ' + flags.initial_cluster_token));
    for (const auto& other : founders)
      if (other.id == id || has_peer_address(other.peer_urls, to_string(*address))
          || std::ranges::find_first_of(urls, other.peer_urls) != urls.end())
        return invalid_initial_cluster("gives '" + other.name + "' and '" + name
                                       + "' the same peer URL: each member needs its own");
    founders.push_back({.id = id, .name = name, .peer_urls = std::move(urls)});
  }
  return founders;
}

} // namespace kv
