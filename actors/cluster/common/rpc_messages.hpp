#pragma once

#include "actors/cluster/records/records.hpp"
#include "actors/cluster/rules/balance_survey.hpp"
#include "actors/cluster/rules/recovery_choice.hpp"
#include "actors/replicated/machine/handler_kinds.hpp"
#include "actors/reports/trace_board.hpp"
#include "actors/upgrades/program_registry.hpp"
#include "base/result.hpp"
#include "caucus/messages.hpp"

#include <variant>

namespace caucus::cluster {

// What one node asks another (docs/internals/wire-format.md). The order of alternatives is on the
// wire.

/// Answered with `committed_members`.
struct inspection {};
struct committed_members {
  group_members now{};
  bool is_committed = false;
};

/// Of a node without a catalog.
struct discovery_request {
  bool claims = false; ///< It wants to found one.
};
struct discovery_answer {
  uint64_t mark = 0; ///< Of the catalog that the asked node has; 0: none.
  /// The catalog's first members. Without a catalog, the nodes that it knows; those that it has
  /// never met have an empty address.
  address_book nodes{};
  node_set voters{};   ///< Of the first members.
  bool grants = false; ///< The claim.
};

/// Answered with `log_summary`.
struct log_inspection {};

/// Answered with `node_load`.
struct load_query {
  bool wants_groups = false;
};

/// Answered with `health_answer`.
struct health_query {
  uint64_t epoch = 0; ///< With `version`, how far the sender has read the node's replicas.
  uint64_t version = 0;
};
struct health_answer {
  std::string page{}; ///< An encoded `health_page`.
};

/// Answered with `trace_answer`.
struct trace_query {
  std::vector<uint64_t> groups{}; ///< Their ids.
};
struct trace_answer {
  std::map<uint64_t, trace_samples> samples{}; ///< By the group's id.
};

using call_request =
  std::variant<command_batch, query_batch, open_session, close_session, handlers_request,
               members_request, inspection, change_members, transfer_leadership, discovery_request,
               log_inspection, load_query, upgrades::program_query, health_query, trace_query>;
using call_answer = std::variant<std::vector<outcome>, outcome, handler_kinds, group_members,
                                 committed_members, discovery_answer, log_summary, node_load,
                                 upgrades::program_page, health_answer, trace_answer>;

struct call {
  std::string group{};
  uint64_t generation = 0;
  call_request what{};
};

/// A node with `--join-at` sends this at each later start, as a client's command to this name.
inline constexpr std::string_view join_service_name = "caucus/join";
struct join_request {
  std::string cluster{};
  uint64_t node = 0; ///< Its id.
  uint64_t founding = 0;
  std::string address{};
};
struct join_answer {
  uint64_t node = 0;
  uint64_t founding = 0;
  std::string founders{};
  address_book nodes{};
};

/// A process that isn't a node yet sends this in the same way. Also those that wait for
/// `caucus init` answer it.
inline constexpr std::string_view entry_service_name = "caucus/enter";
struct entry_request {
  std::string cluster{};
  std::string address{};
  uint64_t process = 0;  ///< Random; tells the sender from any other process.
  bool wants_id = false; ///< Otherwise the request changes nothing.
  std::string restore{}; ///< A backup that the receiver must be able to read.
};
/// The nodes that `caucus init` has chosen. They fetch it from each other. It isn't stored: a
/// process that isn't named in it never founds anything.
struct founding_plan {
  std::map<uint64_t, uint64_t> ids{}; ///< By `entry_request::process`.
  address_book nodes{};
  uint64_t seed = 0;     ///< Makes the cluster's id.
  std::string restore{}; ///< The backup that the nodes begin with.
};
enum class entry_state : uint8_t { waiting, initializing, member };
struct entry_answer {
  entry_state state = entry_state::member;
  uint64_t process = 0;
  std::string address{};
  std::set<std::string> join_at{};
  join_answer admission{};     ///< Its node is 0 if the sender gets no id.
  bool is_replacement = false; ///< A node with the sender's address has had that id before.
  founding_plan plan{};        ///< Only for a sender that is named in it.
  /// Level 15, only for a sender that wants no id: the clusters that have called this waiting node,
  /// each with the member that did. An older release can't read such an answer, and founds nothing.
  std::map<uint64_t, uint64_t> callers{};
};

std::string to_bytes(const call& x);
std::string to_bytes(const result<call_answer>& x);
std::string to_bytes(const join_request& x);
std::string to_bytes(const join_answer& x);
std::string to_bytes(const entry_request& x);
std::string to_bytes(const entry_answer& x);

// `malformed` if the bytes are something else.
result<call> read_call(std::string_view bytes);
result<call_answer> read_answer(std::string_view bytes);
result<join_request> read_join_request(std::string_view bytes);
result<join_answer> read_join_answer(std::string_view bytes);
result<entry_request> read_entry_request(std::string_view bytes);
result<entry_answer> read_entry_answer(std::string_view bytes);

} // namespace caucus::cluster
