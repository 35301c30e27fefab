#include "actors/tables/background_merge.hpp"

#include <pthread.h>

namespace caucus::tables {

std::unique_ptr<background_merge>
background_merge::try_begin(scratch_space& space, const table_content& source, size_t first) {
  if (!space.try_begin_merge())
    return nullptr;
  try {
    return std::unique_ptr<background_merge>{new background_merge{space, source, first}};
  } catch (const std::exception&) {
    space.end_merge();
    return nullptr;
  }
}

background_merge::background_merge(scratch_space& space, const table_content& source, size_t first)
  : first_{first}, end_{source.runs.size()} {
  table_content content;
  content.runs = source.runs;
  content.discarded = source.discarded;
  merged_ = std::async(std::launch::async, [&space, content, first, stop = stop_.get_token()] {
    ::pthread_setname_np(::pthread_self(), "caucus.merge");
    const std::shared_ptr<void> at_end{nullptr, [&](void*) { space.end_merge(); }};
    return content.make_run(&space, first, stop);
  });
}

std::future<void> close_in_background(std::vector<run_ptr> runs) {
  try {
    return std::async(std::launch::async, [runs = std::move(runs)]() mutable { runs.clear(); });
  } catch (const std::system_error&) {
    return {};
  }
}

} // namespace caucus::tables
