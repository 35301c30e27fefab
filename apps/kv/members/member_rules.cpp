#include "apps/kv/members/member_rules.hpp"

#include "apps/kv/etcd/api_backend.hpp"
#include "membership/configuration.hpp"

#include <algorithm>

namespace kv {

namespace {

std::string member_url(bool is_encrypted, const std::string& address) {
  return (is_encrypted ? "https://" : "http://") + address;
}

member_record record_or_default(uint64_t id, const store_about& about,
                                const member_defaults& defaults) {
  if (const auto stored = about.members.find(id); stored != about.members.end())
    return stored->second;
  const auto founder = std::ranges::find(defaults.founders, id, &member_record::id);
  return founder != defaults.founders.end()
           ? *founder
           : member_record{.id = id, .name = "node-" + std::to_string(id)};
}

/// Whether a majority of the voters has started, once `added` more have come and `removed` is gone.
bool has_started_majority(const member_list& members, size_t added, uint64_t removed) {
  size_t voters = added;
  size_t started = 0;
  for (const auto& member : members)
    if (!member.is_learner && member.record.id != removed) {
      ++voters;
      started += member.has_started() ? 1 : 0;
    }
  const bool is_second_voter = added == 1 && voters == 2; // A cluster of one must be able to grow.
  return started > voters / 2 || (is_second_voter && started == 1);
}

bool are_peer_urls_taken(const member_list& members, const url_list& urls, uint64_t except) {
  return std::ranges::any_of(members, [&](const listed_member& member) {
    return member.record.id != except && std::ranges::any_of(urls, [&](const std::string& url) {
             const auto address = parse_peer_url(url);
             return address && has_peer_address(member.record.peer_urls, to_string(*address));
           });
  });
}

} // namespace

member_list list_members(const caucus::group_members& group, const store_about& about,
                         const member_defaults& defaults) {
  const auto announced = [&](uint64_t key) {
    const auto found = about.addresses.find(key);
    return found == about.addresses.end() ? std::string{} : found->second;
  };
  member_list members;
  for (const auto& node : group.members) {
    listed_member member{.record = record_or_default(node.node, about, defaults),
                         .is_learner = node.role == "learner",
                         .is_active = node.is_active,
                         .match = node.match};
    auto& record = member.record;
    if (!has_peer_address(record.peer_urls, node.address))
      record.peer_urls = {member_url(defaults.are_peers_encrypted, node.address)};
    const bool is_encrypted = record.client_urls.empty()
                                ? defaults.are_clients_encrypted
                                : record.client_urls.front().starts_with("https");
    if (const auto address = announced(node.node); record.client_urls.empty() && !address.empty())
      record.client_urls = {member_url(is_encrypted, address)};
    if (const auto address = announced(grpc_address_id(node.node)); !address.empty())
      member.grpc_url = member_url(is_encrypted, address);
    members.push_back(std::move(member));
  }
  return members;
}

const listed_member* find_member(const member_list& members, uint64_t id) {
  const auto found = std::ranges::find_if(
    members, [id](const listed_member& member) { return member.record.id == id; });
  return found == members.end() ? nullptr : &*found;
}

std::optional<api_error> check_peer_urls(const url_list& urls) {
  const auto address = peer_address_of(urls);
  return address && address->port != 0 ? std::nullopt : std::optional{member_urls_invalid};
}

std::optional<api_error> check_add(const member_list& members, const url_list& urls,
                                   bool as_learner, size_t learners_max) {
  if (!as_learner && !has_started_majority(members, 1, 0))
    return too_few_started;
  if (std::ranges::any_of(members, [](const listed_member& member) {
        return !member.is_learner && !member.is_active;
      }))
    return unhealthy_cluster;
  if (are_peer_urls_taken(members, urls, 0))
    return peer_urls_exist;
  const auto learners = std::ranges::count(members, true, &listed_member::is_learner);
  if (as_learner && static_cast<size_t>(learners) >= learners_max)
    return too_many_learners;
  if (members.size() >= caucus::membership::members_max)
    return too_many_members;
  return std::nullopt;
}

std::optional<api_error> check_promote(const member_list& members, uint64_t id, uint64_t leader) {
  const auto* member = find_member(members, id);
  if (member == nullptr)
    return member_not_found;
  if (!member->is_learner)
    return member_not_learner;
  const auto* leading = find_member(members, leader);
  if (leading == nullptr || !member->is_active
      || member->match < leading->match - leading->match / 10)
    return learner_not_ready;
  return std::nullopt;
}

std::optional<api_error> check_remove(const member_list& members, uint64_t id) {
  const auto* member = find_member(members, id);
  if (member == nullptr)
    return member_not_found;
  if (!member->is_learner && !has_started_majority(members, 0, id))
    return too_few_started;
  return std::nullopt;
}

std::optional<api_error> check_update(const member_list& members, uint64_t id,
                                      const url_list& urls) {
  if (find_member(members, id) == nullptr)
    return member_not_found;
  if (are_peer_urls_taken(members, urls, id))
    return peer_urls_exist;
  return std::nullopt;
}

std::optional<api_error> check_new_host(const member_list& members, uint64_t id,
                                        const url_list& urls) {
  const auto wanted = peer_address_of(urls);
  const auto has_that_host = [&](const listed_member& member) {
    const auto address = peer_address_of(member.record.peer_urls);
    return wanted && address && address->host == wanted->host;
  };
  const auto is_away = [id](const listed_member& member) {
    return member.record.id != id && !member.is_learner && !member.is_active;
  };
  if (std::ranges::none_of(members, has_that_host) && std::ranges::any_of(members, is_away))
    return move_would_be_missed;
  return std::nullopt;
}

} // namespace kv
