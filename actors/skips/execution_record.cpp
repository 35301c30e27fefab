#include "actors/skips/execution_record.hpp"

#include <algorithm>

namespace caucus::skips {

execution_record::execution_record(std::shared_ptr<execution_file> file, uint64_t group,
                                   uint64_t last_index, int64_t now_ns)
  : file_{std::move(file)},
    in_memory_{.group = group, .unknown_until = last_index, .since_ns = now_ns} {
  if (auto* inherited = file_->take_inherited(group))
    slot_ = inherited;
}

execution_record::~execution_record() {
  if (slot_ != &in_memory_ && slot().group == 0)
    file_->release(slot());
}

void execution_record::discard() {
  const std::lock_guard guard{mutex_};
  slot().group = 0;
}

void execution_record::persist() {
  auto* stored = slot_ == &in_memory_ ? file_->allocate() : nullptr;
  if (stored == nullptr)
    return;
  const std::lock_guard guard{mutex_};
  stored->unknown_until = in_memory_.unknown_until;
  stored->since_ns = in_memory_.since_ns;
  stored->finished = in_memory_.finished.load();
  stored->call_index = 0;
  stored->group = in_memory_.group.load(); // Last, because the process may end at any time.
  slot_ = stored;
}

skip_map execution_record::skips_of(uint64_t index, int64_t time_ns) const {
  const std::lock_guard guard{mutex_};
  return {skips_.lower_bound({index, time_ns, 0}),
          skips_.upper_bound({index, time_ns, UINT64_MAX})};
}

handler_call execution_record::unfinished_call() const {
  const auto& from = slot();
  const handler_call last{from.call_index, from.call_time_ns, from.call_position};
  return last.index > from.finished ? last : handler_call{};
}

// This writes `finished` and then reads `has_skips_`, and `promise` does the reverse. All four
// accesses are sequentially consistent, so at least one of the two sees the other.
bool execution_record::finish_entry(uint64_t index, int64_t time_ns, const skip_map& obeyed) {
  const auto before = finished();
  slot().finished = std::max(before, index);
  if (!has_skips_ || skips_of(index, time_ns) == obeyed)
    return true;
  slot().finished = before;
  return false;
}

bool execution_record::promise(const handler_call& x) {
  const std::lock_guard guard{mutex_};
  has_skips_ = true;
  if (skips_.contains(x))
    return true;
  const auto is_open = [](const auto& other) { return other.second == skip_step::promise; };
  if (finished() >= x.index || std::ranges::any_of(skips_, is_open))
    return false;
  skips_.emplace(x, skip_step::promise);
  return true;
}

void execution_record::set_skips(skip_map skips) {
  const std::lock_guard guard{mutex_};
  skips_ = std::move(skips);
  has_skips_ = !skips_.empty();
}

replica_report execution_record::report() const {
  const std::lock_guard guard{mutex_};
  replica_report made{.finished = finished(),
                      .unknown_until = slot().unknown_until,
                      .since_ns = slot().since_ns,
                      .stopped_in = unfinished_call()};
  for (const auto& [call, step] : skips_)
    (step == skip_step::promise ? made.promised : made.decided).insert(call);
  return made;
}

} // namespace caucus::skips
