#pragma once

#include "actors/gateway/actor_finder.hpp"
#include "actors/gateway/responses.hpp"
#include "actors/named/shard_requests.hpp"
#include "actors/peers/peer_context.hpp"

namespace caucus::gateway {

/// A request that concerns all named actors of a kind. Until its handler returns, it may throw a
/// `refused_request`.
struct kind_request {
  http::exchange_ptr exchange;
  std::shared_ptr<const handler_table> table;
  kind_ptr kind;
  std::vector<std::pair<std::string, std::string>> parameters;
  bool has_level_15 = false; ///< All nodes know the commands that release 0.4 adds.

  /// A misspelled parameter must not widen a request. Only `equal` may be repeated.
  void allow_parameters(std::initializer_list<std::string_view> names) const;
  [[nodiscard]] std::optional<std::string> find(std::string_view name) const;
  [[nodiscard]] uint64_t number(std::string_view name, uint64_t by_default) const;

  void refuse(const refusal& why, outcome_kind outcome = outcome_kind::not_executed) const;
  /// Answers with JSON Lines, and a last line that has the members of `end`.
  void answer_lines(std::string lines, const std::string& end) const;
};

struct refused_request : std::exception {
  explicit refused_request(failure reason) : why{std::move(reason)} {}
  explicit refused_request(std::string message)
    : why{400, "invalid_argument", std::move(message)} {}

  failure why;
};

/// The JSON members that end each page.
std::string page_end(const std::string& cursor, bool has_more);

// search_route.cpp
void serve_search(const kind_request& request, const std::string& index_name,
                  std::shared_ptr<page_budget> budget);
// workflow_route.cpp
void serve_workflow(const kind_request& request);

// data_routes.cpp
void serve_changes(const kind_request& request);
void serve_feed_settings(const kind_request& request);
void serve_refill(const kind_request& request);
void serve_export(const kind_request& request);
void serve_import(const kind_request& request, const node_context& node);

/// Returns false unless the path is one of those above.
bool serve_kind_data(const http::exchange_ptr& exchange, const actor_finder& finder,
                     const peer_context& peers);

} // namespace caucus::gateway
