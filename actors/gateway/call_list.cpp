#include "actors/gateway/call_list.hpp"

#include "actors/workers/deferred_wakes.hpp"
#include "transport/ready_events.hpp"

#include <memory>
#include <vector>

namespace caucus::gateway {

namespace {

/// A longer list is worth waking a worker, so that the HTTP thread can go on reading.
constexpr size_t short_list_calls_max = 4;

} // namespace

void submit_with_others(std::function<void()> submit) {
  using call_list = std::vector<std::function<void()>>;
  thread_local std::weak_ptr<call_list> open_list;
  auto list = open_list.lock();
  if (!list) {
    list = std::make_shared<call_list>();
    const auto submit_all = [list](transport::replaceable_thread* thread) {
      open_list.reset();
      deferred_wakes wakes;
      for (const auto& next : *list)
        next();
      if (list->size() <= short_list_calls_max)
        wakes.run_here(thread, borrowed_turns::any_jobs);
    };
    if (!transport::run_after_ready_events(submit_all))
      return submit();
    open_list = list;
  }
  list->push_back(std::move(submit));
}

} // namespace caucus::gateway
