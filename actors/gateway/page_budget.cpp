#include "actors/gateway/page_budget.hpp"

#include "actors/named/shard_requests.hpp"

namespace caucus::gateway {

namespace {

/// The last page that is admitted may exceed it.
constexpr size_t all_pages_bytes_max = size_t{128} << 20;
/// Such pages never wait.
constexpr size_t small_page_bytes = size_t{256} << 10;
constexpr size_t unknown_item_bytes = size_t{256} << 10;
/// The shards' answers, their decoded form, the JSON, and the response.
constexpr size_t copies_of_page = 4;

} // namespace

std::shared_ptr<page_budget::reservation> page_budget::try_reserve(const std::string& query,
                                                                   size_t items) {
  const std::lock_guard guard{mutex_};
  const auto* known = item_bytes_.find(query);
  const auto page_bytes =
    std::min(items * (known != nullptr ? *known : unknown_item_bytes), answers_bytes_max);
  if (page_bytes > small_page_bytes && bytes_ >= all_pages_bytes_max)
    return nullptr;
  bytes_ += copies_of_page * page_bytes;
  return std::make_shared<reservation>(shared_from_this(), query, copies_of_page * page_bytes);
}

page_budget::reservation::~reservation() {
  const std::lock_guard guard{of_->mutex_};
  of_->bytes_ -= bytes_;
}

void page_budget::reservation::note_page(size_t items, size_t bytes) {
  const std::lock_guard guard{of_->mutex_};
  if (items != 0) {
    auto& known = of_->item_bytes_.find_or_add(query_);
    known = std::max(bytes / items, known - known / 8); // Small items lower it only slowly.
  }
  of_->bytes_ += bytes - std::exchange(bytes_, bytes);
}

} // namespace caucus::gateway
