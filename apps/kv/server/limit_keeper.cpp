#include "apps/kv/server/limit_keeper.hpp"

#include "apps/kv/fail.hpp"
#include "apps/kv/members/await_answer.hpp"
#include "base/feature_level.hpp"

namespace kv {

namespace {

constexpr std::chrono::milliseconds limit_check_period{100};
constexpr std::chrono::seconds limit_request_timeout{1};
/// A new leader gets this long to apply its limits before anybody warns.
constexpr std::chrono::seconds limit_warning_delay{2};

} // namespace

limit_keeper::limit_keeper(const store_options& options, caucus::node node, store_actor store,
                           std::shared_ptr<const cluster_view> cluster)
  : limits_{options.limits.value_or(store_limits{})},
    history_revisions_{options.history_revisions.value_or(0)},
    node_{std::move(node)},
    store_{std::move(store)},
    local_store_{caucus::reading(store_, caucus::consistency::local)},
    cluster_{std::move(cluster)},
    task_{limit_check_period, [this] { check(); }} {}

void limit_keeper::check() {
  const auto local = await_answer<store_about>(local_store_, limit_request_timeout, about_atom_v);
  if (!local || cluster_->leader() == 0)
    return;
  if (const auto now = describe_difference(*local); std::exchange(difference_, now) != now)
    warning_due_ = clock::now() + limit_warning_delay;
  if (difference_.empty())
    return;
  if (warning_due_ && clock::now() >= *warning_due_) {
    warning_due_.reset();
    warn(difference_ + " (the store has " + std::to_string(local->bytes) + " bytes)");
  }
  if (cluster_->leader() != cluster_->origin().member
      || (applicable_to(*local) == local->limits && !has_other_retention(*local)))
    return;
  // A new leader's own replica may still be behind.
  if (const auto about = await_answer<store_about>(store_, limit_request_timeout, about_atom_v))
    apply(*about);
}

store_limits limit_keeper::applicable_to(const store_about& about) const {
  auto limits = limits_;
  // Replicas of release 0.3.0 can't count the history. An imported one must not be compacted while
  // the level waits for the last member.
  if (!about.limits.counts_history() && node_.feature_level() < caucus::feature_level::release_0_4)
    limits.history_bytes_max = has_room_within(about.history_bytes, limits_.bytes_max)
                                 ? limits_.bytes_max
                                 : std::max(limits_.bytes_max, about.limits.history_bytes_max);
  // `about.bytes` includes the history only once that counts.
  const bool is_size_known = limits.counts_history() == about.limits.counts_history();
  const auto bytes = about.bytes + (is_size_known ? 0 : about.history_bytes);
  if (!has_room_within(bytes, limits.bytes_max))
    limits.bytes_max = std::max(limits.bytes_max, about.limits.bytes_max);
  return limits;
}

bool limit_keeper::has_other_retention(const store_about& about) const {
  return about.history_revisions != history_revisions_;
}

void limit_keeper::apply(const store_about& about) const {
  const caf::scoped_actor self{store_->home_system()};
  const auto send = [&](const auto&... command) { // The next check repeats one that has failed.
    self->request(store_, limit_request_timeout, command...)
      .receive([] {}, [](const caf::error&) {});
  };
  if (const auto limits = applicable_to(about); limits != about.limits)
    send(limits);
  if (has_other_retention(about))
    send(retain_atom_v, history_revisions_);
}

std::string limit_keeper::describe_difference(const store_about& about) const {
  const auto quota = "--quota-backend-bytes is " + std::to_string(limits_.bytes_max) + ", but "
                     + std::to_string(about.limits.bytes_max) + " is in force: ";
  const std::string advice = "the leader's flags count, so give all members the same";
  if (applicable_to(about).bytes_max != limits_.bytes_max)
    return quota
           + "the data would nearly fill it, or more. Delete keys, compact the history, or raise "
             "it everywhere";
  if (about.limits.bytes_max != limits_.bytes_max)
    return quota + advice;
  if (about.limits.history_ms != limits_.history_ms || has_other_retention(about))
    return "--auto-compaction-retention isn't in force: " + advice;
  if (about.limits != applicable_to(about))
    return "the history's size limit isn't that of --quota-backend-bytes: " + advice;
  return {};
}

} // namespace kv
