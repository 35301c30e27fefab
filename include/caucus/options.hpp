#pragma once

#include "base/log.hpp"
#include "base/peer_transport.hpp"
#include "caucus/error.hpp"
#include "caucus/types.hpp"

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

namespace caucus {

class port_policy;

/// What `node_options::proposal_bytes_max` can be at most.
inline constexpr uint64_t proposal_bytes_limit = uint64_t{4} << 20;

/// Everything a node can be told. The numbers and switches are in `option_table()`, with names,
/// ranges and help; `validate` checks all of them before anything is opened.
struct node_options {
  node_id id;                            ///< Which of `members` this node is.
  std::string cluster = "caucus";        ///< Name of the cluster; its hash is the cluster id.
  std::map<node_id, endpoint> members{}; ///< Peer addresses of all members, this one included.
  endpoint listen{};                     ///< Where to bind; empty host: this member's own address.
  std::string data_directory{};
  /// A new node of a running cluster: it begins without members and learns of them when it is
  /// added. Means nothing once the directory has its groups.
  bool join = false;
  /// A new cluster begins with what this backup has (caucus/backup.hpp), in an empty directory; all
  /// members begin with the same file. Backups of several groups: `a.backup,b.backup`, in any
  /// order. Means nothing, but for a warning, once the directory has begun with them.
  std::string restore_file{};
  /// The name of the group that the backup is of; empty: what the file says.
  std::string restore_group{};
  /// Lets `force_new_cluster` begin another one after that which start number N began, as the
  /// warning says.
  uint64_t force_again = 0;
  /// A new cluster begins with what this node has, as its only member, when the others are lost for
  /// good. Means nothing, but for a warning, once the node has begun one.
  bool force_new_cluster = false;
  /// The start is refused if the directory has no state, as when a volume isn't mounted; or if it
  /// has some.
  bool require_state = false;
  bool require_empty = false;
  /// Groups that may begin anew here, as what this node has of them is damaged: `NAME@N`, as the
  /// refusal to run them says. Their other members give it back what it had.
  std::set<std::string> begin_anew{};
  /// PEM files: this node's certificate, its key, and the authorities that certify the cluster.
  /// With them the node's port is encrypted. They are read again when they change.
  std::string tls_cert{};
  std::string tls_key{};
  std::string tls_ca{};
  /// Peers and clients without TLS are let in as well: while a cluster is switched to it.
  bool tls_optional = false;
  /// A second port for browsers and operators, with the same pages as the node's own, but without
  /// encryption and certificates: unless there are tokens, whoever reaches it may change the
  /// cluster. Empty host: where the node listens for its peers.
  std::optional<endpoint> admin{};
  /// Less grave log lines aren't written.
  caucus::log_level log_level = caucus::log_level::info;

  uint64_t tick_ms = 100;
  uint64_t election_ticks = 10;
  uint64_t heartbeat_ticks = 1;
  uint64_t quiesce_ticks = 10;
  bool pre_vote = true;
  bool check_quorum = true;
  bool lease = false;
  uint64_t clock_drift_max_ms = 50;
  /// Which node rather leads, 0 to 100: of this node alone, not of the cluster.
  uint64_t priority = 100;
  bool forward_proposals = true;
  uint64_t append_bytes_max = 1 << 20;
  uint64_t inflight_messages_max = 256;
  uint64_t inflight_bytes_max = 64 << 20;
  uint64_t uncommitted_bytes_max = 64 << 20;
  uint64_t node_uncommitted_bytes_max = 1 << 30;
  uint64_t waiting_commands_max = 65536;
  uint64_t waiting_reads_max = 65536;
  uint64_t proposal_bytes_max = 1 << 20;
  uint64_t tail_bytes_max = 16 << 20;
  uint64_t apply_bytes_max = 4 << 20;
  uint64_t link_queue_bytes_max = 64 << 20;
  uint64_t frame_bytes_max = 8 << 20;
  uint64_t inbound_bytes_max = 256 << 20;
  uint64_t segment_bytes = 64 << 20;
  uint64_t spare_segments = 1;
  uint64_t snapshot_log_bytes = 64 << 20;
  uint64_t snapshot_entries = 0;
  uint64_t snapshot_interval_ms = 10000;
  uint64_t snapshot_bytes_per_second = 128 << 20;
  uint64_t gc_bytes_per_second = 8 << 20;
  uint64_t proposal_timeout_ms = 10000;
  uint64_t session_timeout_ms = 3600000;
  uint64_t sessions_max = 10000;
  uint64_t drain_timeout_ms = 10000;
  uint64_t workers = 0;
  uint64_t compare_entries = 0;
  uint64_t feature_level = 0;
  uint64_t moves_per_second = 100;
  uint64_t remove_dead_after_ms = 0;

  /// Nodes of the cluster. This node gets its id from them, and `id` and `members` stay empty.
  /// Later starts find the id in the data directory. If the list has this node's own address and
  /// there is no cluster yet, the start waits for `caucus init`.
  std::vector<endpoint> join_at{};
  /// With `join_at`: where the others reach this node, if not where it listens.
  std::optional<endpoint> advertise{};

  uint64_t compress_bytes_min = 4096;
  /// How this node connects to the others. It takes all kinds of connections from them.
  caucus::peer_transport peer_transport = caucus::peer_transport::tcp;
  bool join_groups = false;
  uint64_t actor_memory_bytes = 256 << 20;
  uint64_t idempotency_key_timeout_ms = 86'400'000;
  /// Bearer tokens for HTTP, with their roles. The file is read again when it changes.
  std::string tokens_file{};
  /// Web pages of these origins, such as `https://shop.example`, may call exposed messages.
  std::vector<std::string> allow_origins{};
  /// The rack or data center of this node. The cluster spreads each group over the zones.
  std::string zone{};
  /// With less free space the node gets no new replicas. 0: a tenth of the disk, at most 4 GiB.
  uint64_t disk_reserve_bytes = 0;
  /// If any node has this off, the cluster doesn't even out leaders and replicas.
  bool balance = true;
  /// Groups switch to a new version of the program only when an operator asks for it.
  bool defer_upgrades = false;
  /// Snapshot files that each group keeps. A start uses the newest two; older ones are backups.
  uint64_t snapshots_kept = 2;
  /// If false, a certificate of `tls_ca` that names no role counts as a node's. This is for
  /// certificates that were issued for another program, by an authority that serves only the
  /// cluster.
  bool tls_requires_role = true;
  /// Changes of the program that this node would otherwise refuse. Each refusal names its code,
  /// such as `layout@N` or `replay@N`. A code never accepts a later change.
  std::set<std::string> accepted_changes{};
  /// A file with revocation lists besides those in `tls_ca`, as PEM or DER.
  std::string tls_revocation_lists{};
  /// If these aren't empty, every certificate on the node's port must have one of the common names,
  /// or be valid for one of the hosts.
  std::vector<std::string> tls_allowed_names{};
  std::vector<std::string> tls_allowed_hosts{};
  /// May be null. See `caucus/port_policy.hpp`.
  std::shared_ptr<caucus::port_policy> port_policy{};
  uint64_t cores = 0;
  /// The services that actors may call (docs/reference/outside-calls.md).
  std::string destinations_file{};
  // End users (docs/reference/end-users.md). Without an issuer there are none.
  std::string oidc_issuer{};
  std::string oidc_audience{};
  std::string oidc_keys_file{};
  std::string oidc_ca{};
  std::string oidc_roles_claim = "roles";
  std::string oidc_claims{}; ///< Separated by commas.
  std::optional<endpoint> user_listen{};
  uint64_t user_requests_per_second = 100;
  /// The claim that identifies a user. Empty: what the cluster has recorded, or the usual one.
  std::string oidc_user_claim{};
  /// The cluster's secrets, from which the node issues its own certificate. A node on loopback
  /// that has neither this nor `tls_cert` uses the secret of its user (docs/reference/secrets.md).
  std::string secret_file{};
  /// Further host names and addresses for the certificate that the node issues from its secret.
  std::vector<std::string> tls_hosts{};
  /// The node has no secret and no certificate. Whoever reaches its port has full rights.
  bool insecure = false;
  /// Where a lone node notes that it has had data. Empty: in its user's state directory.
  std::string witness_directory{};
};

/// One number or switch of `node_options`, for command lines, files and error messages.
struct option_description {
  std::string_view name; ///< As on the command line, without dashes in front.
  std::string_view help;
  std::variant<uint64_t node_options::*, bool node_options::*> member;
  uint64_t min = 0;
  uint64_t max = 1;
  bool is_for_one_node = false; ///< Has no place in a file that all nodes share.
};

std::span<const option_description> option_table();

/// Sets an option of the table, one of TLS, `join-at`, `advertise`, `admin`, `log-level`, `zone`,
/// `accept-change` or `peer-transport` by its name from text; the error names the option, the text
/// and what is expected.
result<void> set_option(node_options& options, std::string_view name, std::string_view text);

/// Parses `1=HOST:PORT,2=HOST:PORT,…`.
result<std::map<node_id, endpoint>> parse_members(std::string_view text);

/// Reads a cluster file: JSON with `cluster`, `members` ({"1": "HOST:PORT", …}) and `options`
/// ({"election-ticks": 10, …}). The same file serves all members; which one this is, `id` says.
/// It may have comments and a byte-order mark, and UTF-16 is read if it has one. The error names
/// line and column.
result<void> read_cluster_file(node_options& options, const std::string& path);

/// All that can be known wrong before anything is opened; the error names the option and its range.
result<void> validate(const node_options& options);

} // namespace caucus
