#pragma once

#include "actors/interfaces/admission.hpp"
#include "transport/transport.hpp"

#include <span>

namespace caucus {

/// Estimates the memory that received messages take while they wait in a mailbox.
inline uint64_t delivery_cost(std::span<const transport::routed_message> messages) {
  constexpr uint64_t overhead_bytes = 384; // The mailbox's element, CAF's message, the credit.
  uint64_t bytes = overhead_bytes + messages.size() * sizeof(raft::message);
  for (const auto& message : messages) {
    if (const auto* append = std::get_if<raft::append_entries>(&message.body))
      for (const auto& entry : append->entries)
        bytes += entry->cost();
    else if (const auto* proposal = std::get_if<raft::forward_proposal>(&message.body))
      bytes += proposal->body.payload.size();
  }
  return bytes;
}

/// Gives `bytes` back to the budget when its last copy is destroyed.
inline std::shared_ptr<void> credit_of(std::shared_ptr<budget> taken_from, uint64_t bytes) {
  return {nullptr, [from = std::move(taken_from), bytes](void*) { from->give_back(bytes); }};
}

} // namespace caucus
