#pragma once

#include "actors/cluster/records.hpp"
#include "actors/replicated/handler_kinds.hpp"
#include "base/result.hpp"
#include "caucus/messages.hpp"

#include <variant>

namespace caucus::cluster {

// What one node asks another (docs/wire_format.md). The order of alternatives is on the wire.

/// Answered with `committed_members`.
struct inspection {};
struct committed_members {
  group_members now{};
  bool is_committed = false;
};

/// Of a node without a directory.
struct survey {
  bool claims = false; ///< It wants to found one.
};
struct survey_answer {
  uint64_t mark = 0;    ///< Of the directory that the asked node has; 0: none.
  address_book nodes{}; ///< The directory's first members; without one, the nodes that it knows.
  node_set voters{};    ///< Of the first members.
  bool grants = false;  ///< The claim.
};

using call_request =
  std::variant<command_batch, query_batch, open_session, close_session, handlers_request,
               members_request, inspection, change_members, transfer_leadership, survey>;
using call_answer = std::variant<std::vector<outcome>, outcome, handler_kinds, group_members,
                                 committed_members, survey_answer>;

struct call {
  std::string group{};
  uint64_t generation = 0;
  call_request what{};
};

/// A process that isn't a node yet sends this as a client's command, to this name.
inline constexpr std::string_view join_desk_name = "caucus/join";
struct join_request {
  std::string cluster{};
  uint64_t node = 0; ///< Its id, if it has joined before.
  uint64_t founding = 0;
  std::string address{};
};
struct join_answer {
  uint64_t node = 0;
  uint64_t founding = 0;
  std::string founders{};
  address_book nodes{};
};

std::string to_bytes(const call& x);
std::string to_bytes(const result<call_answer>& x);
std::string to_bytes(const join_request& x);
std::string to_bytes(const join_answer& x);

// `malformed` if the bytes are something else.
result<call> read_call(std::string_view bytes);
result<call_answer> read_answer(std::string_view bytes);
result<join_request> read_join_request(std::string_view bytes);
result<join_answer> read_join_answer(std::string_view bytes);

} // namespace caucus::cluster
