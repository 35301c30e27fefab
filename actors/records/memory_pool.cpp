#include "actors/records/memory_pool.hpp"

#include <algorithm>
#include <vector>

namespace caucus::records {

void memory_pool::ask_largest(const share& caller) {
  std::vector<waker> asked;
  {
    const std::lock_guard guard{mutex_};
    std::vector<std::pair<uint64_t, share*>> by_weight;
    for (auto* x : holders_)
      if (x->cost_ != share::never_asked && x->counted_ != 0 && !x->should_release())
        by_weight.emplace_back(x->counted_ / x->cost_, x);
    std::ranges::stable_sort(by_weight, std::greater{}, &std::pair<uint64_t, share*>::first);
    // An eighth more than is needed, so that this is rare.
    for (const auto& [weight, x] : by_weight) {
      if (used_ <= promised_ + limit_ - limit_ / 8)
        break;
      promised_ += x->promised_ = x->counted_.load();
      if (x != &caller && x->wake_)
        asked.push_back(x->wake_);
    }
  }
  for (const auto& wake : asked)
    wake();
}

memory_pool::share::share(std::shared_ptr<memory_pool> pool, uint64_t cost)
  : pool_{std::move(pool)},
    cost_{cost},
    step_{pool_ ? std::clamp<uint64_t>(pool_->limit_ / 16, 1, 4096) : UINT64_MAX} {
  if (!pool_)
    return;
  const std::lock_guard guard{pool_->mutex_};
  place_ = pool_->holders_.insert(pool_->holders_.end(), this);
}

memory_pool::share::~share() {
  if (!pool_)
    return;
  const std::lock_guard guard{pool_->mutex_};
  pool_->holders_.erase(place_);
  pool_->used_ -= counted_;
  pool_->promised_ -= promised_;
}

void memory_pool::share::set_waker(waker wake) {
  if (!pool_)
    return;
  const std::lock_guard guard{pool_->mutex_};
  wake_ = std::move(wake);
}

void memory_pool::share::count(uint64_t bytes) {
  auto& pool = *pool_;
  const auto counted = bytes - bytes % step_;
  const auto before = counted_.exchange(counted);
  const auto used = pool.used_ += counted - before; // Unsigned: also if that is less.
  if (counted < before || used <= pool.limit_ || should_release())
    return;
  if (used > pool.promised_ + pool.limit_)
    pool.ask_largest(*this);
  // The holders that were asked haven't released their memory yet, so this one must release its
  // own.
  if (cost_ != never_asked && used > pool.limit_ + pool.limit_ / 4) {
    const std::lock_guard guard{pool.mutex_};
    if (!should_release())
      pool.promised_ += promised_ = counted;
  }
}

void memory_pool::share::on_released(uint64_t bytes_left) {
  if (!pool_)
    return;
  const std::lock_guard guard{pool_->mutex_};
  const auto counted = bytes_left - bytes_left % step_;
  pool_->used_ += counted - counted_.exchange(counted);
  pool_->promised_ -= promised_.exchange(0);
}

} // namespace caucus::records
