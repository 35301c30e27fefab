#pragma once

#include "actors/admin/node_view.hpp"
#include "actors/storage/storage_context.hpp"

namespace caucus {

/// The state that the actors of one node share, by subject. Each actor gets the parts that it
/// needs.
struct node_parts {
  node_context_ptr node = std::make_shared<node_context>();
  peer_context_ptr peers = std::make_shared<peer_context>(node);
  routing_context_ptr routing = std::make_shared<routing_context>();
  report_context_ptr reports = std::make_shared<report_context>();
  storage_context_ptr storage = std::make_shared<storage_context>();

  [[nodiscard]] node_view view() const {
    return {*node, *peers, *routing, *reports, storage->room};
  }
};

} // namespace caucus
