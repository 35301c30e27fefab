#pragma once

#include "actors/named/shard_requests.hpp"
#include "caucus/detail/classes/kind_requests.hpp"

namespace caucus {

struct search_page {
  /// Names, each with its actor's result as `handlers::read_result` reads it, if there was a query.
  std::vector<std::pair<std::string, std::string>> matches{};
  std::string cursor{};
  bool has_more = false;
};

/// Gets the number of actors that are about to be queried. It calls `go_on` at any time, or ends
/// the search itself.
using query_admission = std::function<void(size_t actors, const std::function<void()>& go_on)>;

/// Merges the first entries of all shards. Unless `query` is empty, it then sends that request to
/// each actor, and leaves out those that no longer match or whose rule denies it.
void search_kind(const kind_ptr& kind, const classes::search_request& request,
                 const std::string& query, const reply_handler<search_page>& done,
                 const query_admission& admit = {});

} // namespace caucus
