#include "apps/kv/members/bootstrap.hpp"

#include "apps/kv/fail.hpp"
#include "apps/kv/members/cluster_search.hpp"
#include "apps/kv/members/founders.hpp"
#include "apps/kv/members/peer_urls.hpp"
#include "persistence/log/segment_catalog.hpp"

#include <algorithm>
#include <iostream>
#include <thread>

namespace kv {

namespace {

using member_stage = member_file::stage;

bool is_default_peer_url(const url_list& urls) { return urls == url_list{"http://localhost:2380"}; }

caucus::result<member_file> place_as_founder(const etcd_membership& flags) {
  auto founders = founders_in(flags);
  if (!founders)
    return std::move(founders).reason();
  member_file file{.cluster = cluster_name_for(flags.initial_cluster_token),
                   .advertised_urls = flags.initial_advertise_peer_urls,
                   .founders = *std::move(founders)};
  for (const auto& founder : file.founders) {
    file.first_members[founder.id] = *peer_address_of(founder.peer_urls);
    if (founder.name == flags.name)
      file.id = founder.id;
  }
  file.address = file.first_members.at(file.id);
  return file;
}

std::vector<caucus::endpoint> other_first_members(const member_file& file) {
  std::vector<caucus::endpoint> peers;
  for (const auto& [id, address] : file.first_members)
    if (id != file.id)
      peers.push_back(address);
  return peers;
}

/// Turns a founder's place into that of the running cluster's member with the same peer URL.
caucus::result<member_file> place_in(running_cluster cluster, member_file file,
                                     const etcd_membership& flags) {
  const auto own = std::ranges::find_if(cluster.members, [&](const auto& member) {
    const auto address = to_string(member.second);
    return has_peer_address(flags.initial_advertise_peer_urls, address)
           || has_peer_address(flags.initial_cluster.at(flags.name), address);
  });
  if (own == cluster.members.end())
    return option_error(
      "the cluster in --initial-cluster is running, and has no member with the peer URL "
      + join_urls(flags.initial_advertise_peer_urls)
      + ": add it with 'etcdctl member add', and start it with --initial-cluster-state existing");
  file.id = own->first;
  file.address = own->second;
  // The first configuration isn't in the log, so a late founder must bring it along itself.
  file.has_joined =
    !cluster.has_first_configuration || !cluster.name.starts_with(cluster_name_prefix);
  file.cluster = std::move(cluster.name);
  file.first_members = std::move(cluster.members);
  std::erase_if(file.founders, [&](const member_record& listed) {
    return !file.first_members.contains(listed.id);
  });
  return file;
}

caucus::result<member_file> join_existing_cluster(const caucus::peer_client& client,
                                                  const member_file& as_founder,
                                                  const etcd_membership& flags) {
  using namespace std::chrono_literals;
  const auto peers = other_first_members(as_founder);
  if (peers.empty())
    return option_error("--initial-cluster-state is existing and the data directory is empty, "
                        "but --initial-cluster lists no other member: list the running ones");
  const auto deadline = std::chrono::steady_clock::now() + 60s;
  for (std::string reported;; std::this_thread::sleep_for(250ms)) {
    auto cluster = find_running_cluster(client, peers, {});
    if (cluster)
      return place_in(*std::move(cluster), as_founder, flags);
    const auto& failures = cluster.reason().what;
    if (std::chrono::steady_clock::now() >= deadline)
      return option_error("can't join the cluster in --initial-cluster (" + failures
                          + "): check that a majority of its members runs and can be reached");
    if (std::exchange(reported, failures) != failures)
      std::cerr << "caucus-kv: waiting for the cluster in --initial-cluster: " << failures << '\n';
  }
}

caucus::result<member_file> choose_first_place(const store_options& options,
                                               const std::optional<member_file>& found) {
  const auto& flags = *options.etcd;
  const auto& node = options.node;
  const auto progress = found ? found->progress : member_stage::starting;
  if (!node.restore_file.empty() && flags.joins_existing_cluster)
    return option_error("a restore begins a new cluster, but --initial-cluster-state is "
                        "existing: give new, and list all members in --initial-cluster");
  if (!node.restore_file.empty())
    return progress == member_stage::restored ? *found : place_as_founder(flags);
  if (progress != member_stage::starting)
    return option_error(node.data_directory + " has the file " + std::string{member_file_name}
                        + ", but not the data that belongs to it: put the other files back, "
                          "or empty the directory");
  if (node.force_new_cluster)
    return option_error("--force-new-cluster continues with a member's data, but "
                        + node.data_directory + " has none: check --data-dir");
  auto as_founder = place_as_founder(flags);
  if (!as_founder)
    return as_founder;
  const auto client = caucus::peer_client::open(node, peer_timeout);
  if (!client)
    return client.reason();
  if (flags.joins_existing_cluster)
    return join_existing_cluster(*client, *as_founder, flags);
  // The node may be late, or may have lost its disk. The members may have changed since then.
  auto cluster =
    find_running_cluster(*client, other_first_members(*as_founder), as_founder->cluster);
  return cluster ? place_in(*std::move(cluster), *std::move(as_founder), flags) : as_founder;
}

/// For a log without a member file, such as that of a node that has run with `caucus-kv serve`.
caucus::result<member_file> place_of_log(const store_options& options,
                                         const caucus::persistence::wal_identity& log) {
  const auto& flags = *options.etcd;
  const auto address = peer_address_of(flags.initial_advertise_peer_urls);
  if (!address)
    return address.reason();
  for (const auto& name : {cluster_name_for(flags.initial_cluster_token), options.node.cluster})
    if (caucus::hash_cluster_name(name) == log.cluster)
      return member_file{.cluster = name,
                         .id = log.node.value(),
                         .has_joined = options.node.restore_file.empty(),
                         .address = *address,
                         .advertised_urls = flags.initial_advertise_peer_urls};
  return option_error(options.node.data_directory + " has a node's log but no file "
                      + std::string{member_file_name}
                      + ": give the --initial-cluster-token of its cluster's founders, or "
                        "start it with 'caucus-kv serve --cluster-name NAME'");
}

/// Takes over an advertised URL that the operator has changed since the last start, because the
/// node may have been down during `member update`.
void follow_advertised_urls(member_file& file, const url_list& advertised) {
  if (std::exchange(file.advertised_urls, advertised) == advertised
      || is_default_peer_url(advertised))
    return;
  if (const auto address = peer_address_of(advertised))
    file.address = *address;
}

void apply_member_file(const member_file& file, caucus::node_options& node) {
  node.id = caucus::node_id{file.id};
  node.cluster = file.cluster;
  node.join = file.has_joined && !node.force_new_cluster;
  node.members = {{node.id, file.address}};
  if (file.progress != member_stage::settled && !node.force_new_cluster)
    for (const auto& [id, address] : file.first_members)
      node.members.emplace(caucus::node_id{id}, address);
}

} // namespace

caucus::result<member_file> choose_membership(store_options& options) {
  const auto& path = options.node.data_directory;
  const auto directory = caucus::persistence::open_posix_directory(path); // Holds the lock.
  if (!directory)
    return directory.reason();
  const auto stored = read_member_file(path);
  if (!stored)
    return stored.reason();
  const auto& found = *stored;
  const auto log = caucus::persistence::identity_of(**directory);
  const bool has_log = log.node != caucus::node_id{};
  const bool is_known = has_log && found && found->id == log.node.value()
                        && caucus::hash_cluster_name(found->cluster) == log.cluster;
  auto file = is_known  ? *found
              : has_log ? place_of_log(options, log)
                        : choose_first_place(options, found);
  if (!file)
    return file;
  if (is_known && file->progress == member_stage::settled)
    follow_advertised_urls(*file, options.etcd->initial_advertise_peer_urls);
  if (found != *file)
    if (auto written = write_member_file(path, *file); !written)
      return std::move(written).reason();
  apply_member_file(*file, options.node);
  return file;
}

caucus::result<void> record_restored_membership(const store_options& options) {
  if (!options.etcd || is_default_peer_url(options.etcd->initial_advertise_peer_urls))
    return {};
  auto file = place_as_founder(*options.etcd);
  if (!file)
    return std::move(file).reason();
  file->progress = member_stage::restored;
  const auto lock = caucus::persistence::open_posix_directory(options.node.data_directory);
  return lock ? write_member_file(options.node.data_directory, *file) : lock.reason();
}

bool has_restored_membership(const std::string& directory) {
  const auto file = read_member_file(directory);
  return file && *file && (*file)->progress == member_stage::restored;
}

} // namespace kv
