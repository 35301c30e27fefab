#include "actors/workers/stand_in.hpp"

#include <algorithm>

namespace caucus {

namespace {

/// This thread's outermost one. Those within it do nothing.
thread_local stand_in* own_stand_in = nullptr;

bool is_quick_job(const caf::resumable* job) noexcept {
  const auto* actor = dynamic_cast<const runs_anywhere*>(job);
  return actor != nullptr && actor->is_quick();
}

} // namespace

stand_in::stand_in() noexcept {
  if (own_stand_in == nullptr)
    own_stand_in = this;
}

stand_in::~stand_in() {
  if (own_stand_in != this)
    return;
  is_serving_ = true;
  if (serve_)
    serve_();
  own_stand_in = nullptr;
}

bool stand_in::takes(const caf::resumable& first, std::function<void()> serve) {
  if (own_stand_in == nullptr || own_stand_in->serve_ || !is_quick_job(&first))
    return false;
  own_stand_in->serve_ = std::move(serve);
  return true;
}

stand_in* stand_in::serving() noexcept {
  return own_stand_in != nullptr && own_stand_in->is_serving_ ? own_stand_in : nullptr;
}

bool stand_in::goes_on_with(std::span<caf::resumable* const> jobs) noexcept {
  turns_ += jobs.size();
  return !jobs.empty() && turns_ <= turns_max
         && std::all_of(jobs.begin(), jobs.end(), is_quick_job);
}

} // namespace caucus
