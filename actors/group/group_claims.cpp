// Another part of group_replica: how the dispatcher runs it without its mailbox.

#include "actors/group/group_replica.hpp"
#include "actors/group/machine_host.hpp"
#include "base/prefetch.hpp"

namespace caucus {

bool group_replica::try_claim_if_quick() {
  if (!try_claim())
    return false;
  if (!is_quick()) {
    release();
    return false;
  }
  prefetch_parts();
  return true;
}

template <class F>
void group_replica::run_for_dispatcher(const clock_reading& now, F&& work) noexcept {
  run_claimed([&] {
    now_ = now.now;
    waited_ns_ = now.waited_ns;
    is_run_by_dispatcher_ = true;
    guarded(work);
    is_run_by_dispatcher_ = false;
  });
}

void group_replica::handle_claimed(node_id from, std::span<transport::routed_message> messages,
                                   const clock_reading& now) noexcept {
  run_for_dispatcher(now, [&] {
    for (auto& message : messages)
      on_received(from, message.body);
  });
}

void group_replica::handle_claimed(const group_persisted& x, const clock_reading& now) noexcept {
  run_for_dispatcher(now, [&] { on_persisted(x); });
}

void group_replica::handle_claimed(group_tick x, const clock_reading& now) noexcept {
  run_for_dispatcher(now, [&] { on_tick(x); });
}

void group_replica::prefetch_object() noexcept {
  prefetch_line(ctrl());
  prefetch(&mailbox());
  prefetch_between(&node_, &snapshots_.kept);
  prefetch_between(&how_, &how_.boot);
}

void group_replica::prefetch_parts() const noexcept {
  how_.core.prefetch();
  prefetch(gauge_.get());
  if (soft_.role == raft::role::leader) {
    pending_.prefetch();
    prefetch(how_.time.get());
  }
  if (host_ != nullptr)
    host_->prefetch_for_taking();
}

} // namespace caucus
