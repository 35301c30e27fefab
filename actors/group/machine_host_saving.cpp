// Another part of machine_host: it saves a shard's state in the node's database (ADR 0083).

#include "actors/group/machine_host.hpp"
#include "actors/records/saved_source.hpp"

namespace caucus {

// Only outcomes have a limit to what one entry changes. And release 0.3.0, to which a cluster may
// return before them, needs snapshot files.
bool machine_host::belongs_in_database() const {
  return how_.slot && records_ != nullptr && has_changed_over() && calls_->difference.empty()
         && (records_->is_large() || how_.slot->was_used);
}

// Saving would make the wrong outcome of a replay final.
void machine_host::begin_saving() {
  if (belongs_in_database() && !records_->is_saved() && !monitor_.awaits_check()
      && save_to_database())
    send(how_.replica, group_state_saved{});
}

std::optional<uint64_t> machine_host::save_to_database() {
  const auto bytes = records_->save(*how_.slot, [this] {
    persistence::saved_state state{.last = {applied_, applied_term_},
                                   .wall_ns = wall_ns_,
                                   .front = encode_sessions(sessions_.save())};
    shard_->save_heads(state);
    return state;
  });
  if (bytes) {
    how_.slot->was_used = true;
    traced_->release_memory(); // It updates the gauge.
  }
  return bytes;
}

void machine_host::save_for(group_view& view) {
  view.saved_bytes = save_to_database();
  if (!view.saved_bytes)
    view.image = error{errc::no_space, "the disk has no room for the database"};
}

result<std::unique_ptr<snapshot_source>> machine_host::open_source(const machine_restore& from) {
  if (from.open)
    return from.open();
  return std::unique_ptr<snapshot_source>{
    std::make_unique<records::saved_source>(*how_.slot->beginning)};
}

} // namespace caucus
