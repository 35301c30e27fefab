#include "actors/named/kind_client.hpp"

#include "actors/shards/shard_names.hpp"

namespace caucus {

namespace {

constexpr size_t kind_waiters_max = 65536;

class no_shards final : public shard_source {
public:
  explicit no_shards(error why) : why_{std::move(why)} {}

  [[nodiscard]] uint64_t version() const override { return 0; }
  [[nodiscard]] std::vector<uint64_t> incarnations() const override { return {}; }
  void await(std::function<void(result<void>)> done) override { done(why_); }
  caf::strong_actor_ptr open(uint32_t, uint32_t, uint64_t) override { return nullptr; }

private:
  error why_;
};

} // namespace

std::shared_ptr<kind_client>
kind_client::refusing(caf::actor_system& system, std::span<const handler_row> messages, error why) {
  return std::make_shared<kind_client>(system, messages,
                                       std::make_unique<no_shards>(std::move(why)));
}

void kind_client::when_ready(waiter next) {
  std::unique_lock guard{waiting_mutex_};
  if (is_ready_ || waiting_.size() >= kind_waiters_max) {
    guard.unlock();
    return next(is_ready_ ? result<void>{}
                          : error{errc::proposal_dropped,
                                  "too many requests wait for the kind's shards; try again later"});
  }
  waiting_.push_back(std::move(next));
  if (std::exchange(is_searching_, true))
    return;
  guard.unlock();
  source_->await([self = shared_from_this()](result<void> x) { self->on_found(std::move(x)); });
}

void kind_client::on_found(result<void> found) {
  if (found) {
    const std::unique_lock guard{shards_mutex_};
    refresh();
    if (shards_.empty())
      found = error{errc::no_such_group, "the kind's shards were deleted"};
  } else if (!is_not_executed(found.reason().code)) { // None of the requests was sent.
    found = error{errc::no_such_group, found.reason().what};
  }
  // Whoever comes meanwhile queues up, which keeps each sender's order.
  for (std::unique_lock guard{waiting_mutex_};; guard.lock()) {
    if (waiting_.empty()) {
      is_searching_ = false;
      is_ready_ = found.ok();
      return;
    }
    const auto due = std::exchange(waiting_, {});
    guard.unlock();
    for (const auto& next : due)
      next(found);
  }
}

void kind_client::refresh() {
  version_ = source_->version();
  const auto now = source_->incarnations();
  if (now.empty()) // The shards' handles say that they were deleted.
    return;
  if (now.size() != shards_.size())
    shards_.assign(now.size(), {});
  for (size_t i = 0; i < now.size(); ++i)
    if (shards_[i].incarnation != now[i])
      shards_[i] = {now[i]};
}

caf::strong_actor_ptr kind_client::shard_for(uint32_t name_hash) {
  const auto position = [&] {
    return caucus::shard_for(name_hash, static_cast<uint32_t>(shards_.size()));
  };
  {
    const std::shared_lock guard{shards_mutex_};
    if (const auto& handle = shards_[position().number].handle;
        handle && version_ == source_->version())
      return handle;
  }
  const std::unique_lock guard{shards_mutex_};
  if (version_ != source_->version())
    refresh();
  const auto [number, count] = position();
  auto& found = shards_[number];
  if (!found.handle)
    found.handle = source_->open(number, count, found.incarnation);
  return found.handle;
}

std::vector<uint32_t> kind_client::hashes_of_shards() const {
  const std::shared_lock guard{shards_mutex_};
  std::vector<uint32_t> hashes;
  for (uint64_t number = 0; number < shards_.size(); ++number) // The middle of each range.
    hashes.push_back(static_cast<uint32_t>(((2 * number + 1) << 31) / shards_.size()));
  return hashes;
}

} // namespace caucus
