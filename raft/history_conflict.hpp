#pragma once

#include "base/assert.hpp"

namespace caucus::raft {

/// The group has two histories. Raft rules that out as long as every disk keeps what it has synced:
/// one of them was set back to an older copy, or a replica was forced to go on alone.
class history_conflict : public invariant_violation {
public:
  using invariant_violation::invariant_violation;
};

} // namespace caucus::raft
