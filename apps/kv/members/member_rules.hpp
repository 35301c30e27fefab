#pragma once

// What `member list` shows, and which changes of the members are refused. Pure functions.

#include "apps/kv/members/peer_urls.hpp"
#include "apps/kv/protocol/api_error.hpp"
#include "apps/kv/store_messages.hpp"

#include <caucus/messages.hpp>

#include <optional>

namespace kv {

inline constexpr api_error member_not_found{5, "etcdserver: member not found"};
inline constexpr api_error member_urls_invalid{3, "etcdserver: given member URLs are invalid"};
inline constexpr api_error peer_urls_exist{9, "etcdserver: Peer URLs already exists"};
inline constexpr api_error too_many_learners{9, "etcdserver: too many learner members in cluster"};
inline constexpr api_error member_not_learner{9, "etcdserver: can only promote a learner member"};
inline constexpr api_error learner_not_ready{
  9, "etcdserver: can only promote a learner member which is in sync with leader"};
/// etcd's list of errors has code 9 for this one, but its server sends 2.
inline constexpr api_error too_few_started{
  2, "etcdserver: re-configuration failed due to not enough started members"};
inline constexpr api_error unhealthy_cluster{14, "etcdserver: unhealthy cluster"};
inline constexpr api_error member_not_leader{9, "etcdserver: not leader"};
inline constexpr api_error bad_leader_transferee{9, "etcdserver: bad leader transferee"};
inline constexpr api_error peers_lack_tls{
  9, "caucus-kv: this member would be cut off, because another one doesn't answer with TLS: check "
     "that all others run, and were started with valid --peer-cert-file, --peer-key-file and "
     "--peer-trusted-ca-file"};
inline constexpr api_error move_would_be_missed{
  9, "caucus-kv: another member is away, and might refuse the certificate of the new host: start "
     "or remove it first, or give all members --peer-cert-allowed-cn"};
inline constexpr api_error too_many_members{9, "caucus-kv: a cluster has at most 128 members"};

/// What a node assumes about members of which the store has no record.
struct member_defaults {
  std::vector<member_record> founders{};
  bool are_peers_encrypted = false;
  bool are_clients_encrypted = false;
};

struct listed_member {
  member_record record{};
  std::string grpc_url{}; ///< Set if the node has a separate port for gRPC.
  /// False also for a member that will vote as soon as it has caught up.
  bool is_learner = false;
  // Only a leader knows the last two.
  bool is_active = false;
  uint64_t match = 0;

  [[nodiscard]] bool has_started() const { return !record.name.empty(); }
};

using member_list = std::vector<listed_member>;

/// Joins the group's configuration with the store's records. A record whose URLs lack the address
/// in the configuration is outdated, so that address is shown instead.
member_list list_members(const caucus::group_members& group, const store_about& about,
                         const member_defaults& defaults);
/// Returns null if there is no such member.
const listed_member* find_member(const member_list& members, uint64_t id);

// These return why etcd would refuse the change. `check_add` and `check_promote` need the list of
// the leader.

std::optional<api_error> check_peer_urls(const url_list& urls);
std::optional<api_error> check_add(const member_list& members, const url_list& urls,
                                   bool as_learner, size_t learners_max);
std::optional<api_error> check_promote(const member_list& members, uint64_t id, uint64_t leader);
std::optional<api_error> check_remove(const member_list& members, uint64_t id);
std::optional<api_error> check_update(const member_list& members, uint64_t id,
                                      const url_list& urls);

/// Refuses a move to a new host that another voter would miss. Needs the list of the leader.
std::optional<api_error> check_new_host(const member_list& members, uint64_t id,
                                        const url_list& urls);

} // namespace kv
