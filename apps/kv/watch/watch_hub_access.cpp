// The part of watch_hub that enforces the users' permissions.

#include "apps/kv/watch/watch_hub.hpp"

namespace kv {

/// Clients compare these texts with etcd's, and log in again after the first two.
std::string_view watch_hub::check_access(const watch_caller& caller, const interval& keys) const {
  if (!access_.is_enabled)
    return {};
  if (caller.has_bad_token)
    return "rpc error: code = Unauthenticated desc = etcdserver: invalid auth token";
  if (caller.user.empty())
    return "rpc error: code = InvalidArgument desc = etcdserver: user name is empty";
  if (!access_.allows(caller.user, access_mode::read, keys))
    return "rpc error: code = PermissionDenied desc = etcdserver: permission denied";
  return {};
}

void watch_hub::read_changes(int64_t first_revision,
                             std::function<void(const changes_answer&)> on_answer,
                             std::function<void(const caf::error&)> on_error) {
  request(local_store_, caf::infinite, changes_atom_v, first_revision, access_.generation())
    .then(
      [this, on_answer = std::move(on_answer)](const changes_answer& answer) {
        update_access(answer);
        on_answer(answer);
      },
      [on_error = std::move(on_error)](const caf::error& error) { on_error(error); });
}

void watch_hub::update_access(const changes_answer& answer) {
  if (!answer.has_access || answer.access.generation() <= access_.generation())
    return;
  access_ = answer.access;
  for (auto& [stream_id, stream] : streams_)
    for (auto next = stream.watches.begin(); next != stream.watches.end();) {
      auto& watcher = (next++)->second;
      const auto reason = check_access({watcher.user}, watcher.options.keys);
      if (reason.empty())
        continue;
      write(
        stream,
        {.origin = cluster_->origin(), .id = watcher.id, .is_canceled = true, .reason = reason});
      remove_watch(watcher);
    }
}

} // namespace kv
