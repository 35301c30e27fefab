#pragma once

#include "actors/replicated/machine/handler_kinds.hpp"
#include "caucus/messages.hpp"

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

namespace caucus {

/// Request numbers must be below this, because CAF uses the top bits of a message id for flags.
inline constexpr uint64_t request_numbers_end = uint64_t{1} << 60;
/// The most requests in one `command_batch` or `query_batch`.
inline constexpr size_t batch_requests_max = 1024;

/// A request with a tag that this release doesn't know.
struct unknown_request {
  uint64_t tag = 0;
};

/// Requests one of the node's HTTP pages. The node responds from local knowledge.
struct page_request {
  uint64_t node = 0;    ///< Any other node refuses the request; 0 accepts any node.
  std::string target{}; ///< The path and query, as in HTTP.
};

/// A request to a node from a client, which is a program that runs no node itself.
struct client_request {
  uint64_t number = 0; ///< Repeated in the answer; 0 if no answer is wanted.
  std::string group{}; ///< The name of a replicated actor; empty for a page request.
  std::variant<unknown_request, handlers_request, members_request, open_session, close_session,
               command_batch, query_batch, page_request>
    content{};
};

/// An error in place of an answer. The code's class says whether the request may have been
/// executed.
struct client_refusal {
  errc code = errc::none;
  std::string reason{};
};

/// The outcomes of a batch's requests, or the next part of them.
struct batch_outcomes {
  bool is_last = true; ///< If false, more outcomes follow in an answer with the same number.
  std::vector<outcome> outcomes{};
};

/// The answer to `handlers_request`: the group's handlers, and the node's limit on a request's
/// size.
struct served_group {
  handler_kinds handlers{};
  uint64_t frame_bytes_max = 0;
};

/// Notifies a client that has used a group that its replica on this node has stopped.
struct replica_ended {
  std::string group{};
  errc code = errc::none; ///< `stopping` if the node is stopping; otherwise the replica has failed.
  std::string reason{};
};

struct page_response {
  uint64_t status = 200; ///< An HTTP status code.
  shared_bytes body{};
};

struct client_answer {
  uint64_t number = 0; ///< The request's number; 0 for a notification.
  std::variant<client_refusal, served_group, group_members, outcome, batch_outcomes, replica_ended,
               page_response>
    content{};
};

} // namespace caucus
