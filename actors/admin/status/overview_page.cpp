#include "actors/admin/status/overview_page.hpp"

#include "actors/admin/http/page_errors.hpp"
#include "actors/cluster/records/catalog_copy.hpp"

namespace caucus {

void overview_page::show(const admin_request& request) {
  if (request.is_local) {
    request.answer({.body = summarize().to_json()});
    return;
  }
  std::unique_lock guard{mutex_};
  const bool is_polling = !callers_.empty();
  if (callers_.size() >= callers_max) {
    guard.unlock();
    request.answer(to_response(
      {errc::proposal_dropped, "too many requests wait for the overview; try again later"}));
  } else if (is_polling) {
    callers_.push_back(request);
  } else if (polled_at_ && now_() - *polled_at_ < reuse_max) {
    auto body = body_;
    guard.unlock();
    request.answer({.body = std::move(body)});
  } else {
    callers_.push_back(request);
    polled_at_ = now_();
    guard.unlock();
    poll_peers(node_.peers, peers_, "/v1/overview",
               [this](const peer_answers& answers) { finish_poll(answers); });
  }
}

node_summary overview_page::summarize() {
  const auto now = now_();
  auto summary = node_summary::of(*node_.context.metrics);
  summary.started_ms = started_ms_;
  summary.monotonic_ms = now.time_since_epoch() / std::chrono::milliseconds{1};
  // All other nodes may be polling this one, so they share one scan of its groups.
  const std::lock_guard guard{figures_mutex_};
  if (!figures_taken_at_ || now - *figures_taken_at_ >= reuse_max) {
    figures_ = node_summary::group_figures::of(node_);
    figures_taken_at_ = now;
  }
  summary.groups = figures_;
  return summary;
}

void overview_page::finish_poll(const peer_answers& answers) {
  cluster_overview::round summaries;
  summaries.emplace(node_.options.id, summarize());
  for (const auto& [peer, answer] : answers)
    summaries.emplace(peer, answer ? node_summary::read(*answer) : answer.reason());
  const bool has_catalog = node_.catalog && !node_.catalog->all()->nodes.empty();

  std::unique_lock guard{mutex_};
  const auto callers = std::exchange(callers_, {});
  overview_ = {.time_ms = node_.context.environment->wall_clock_ns() / 1'000'000,
               .catalog_groups = has_catalog ? std::optional{node_.catalog->size()} : std::nullopt,
               .current = std::move(summaries),
               .previous = std::move(overview_.current)};
  const auto body = body_ = overview_.to_json();
  guard.unlock();
  for (const auto& caller : callers)
    caller.answer({.body = body});
}

} // namespace caucus
