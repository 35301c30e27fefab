#include "actors/gateway/call_list.hpp"

#include "actors/workers/deferred_wakes.hpp"
#include "transport/ready_events.hpp"

#include <memory>
#include <vector>

namespace caucus::gateway {

void submit_with_others(std::function<void()> submit) {
  using call_list = std::vector<std::function<void()>>;
  thread_local std::weak_ptr<call_list> open_list;
  auto list = open_list.lock();
  if (!list) {
    list = std::make_shared<call_list>();
    const auto submit_all = [list] {
      open_list.reset();
      const deferred_wakes until_all_are_queued;
      for (const auto& next : *list)
        next();
    };
    if (!transport::run_after_ready_events(submit_all))
      return submit();
    open_list = list;
  }
  list->push_back(std::move(submit));
}

} // namespace caucus::gateway
