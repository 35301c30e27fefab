#include "actors/storage/wal_writer.hpp"

namespace caucus {

// Another part of wal_writer: what it writes for the node, which is called back when it is durable.

void wal_writer::pin(const wal_pin_peer& x) {
  if (x.founding.id)
    log_->add(x.founding);
  if (x.peer.directory)
    log_->add(x.peer);
  else
    log_->add_forgotten(x.peer.node);
  waiting_.pinned.push_back(x.done);
  must_sync_ = true;
  arm();
}

void wal_writer::release(const wal_release& x) {
  using enum wal_release::fate;
  if (x.becomes != kept && held_counts_.erase(x.group.group) != 0) // None of it was acknowledged.
    std::erase_if(held_, [&](const held_append& y) { return y.append.group == x.group.group; });
  if (held_counts_.contains(x.group.group) || !held_marks_.empty()) { // Some may be this group's.
    held_releases_.push_back(x);
    return;
  }
  if (x.becomes == emptied)
    log_->add(x.group);
  else if (x.becomes == deleted)
    log_->add_deleted(x.group.group);
  waiting_.pinned.emplace_back([this, x] {
    x.done(x.becomes == kept ? log_->recall(x.group.group)
                             : persistence::recovered_group{.descriptor = x.group});
  });
  must_sync_ = true;
  arm();
}

} // namespace caucus
