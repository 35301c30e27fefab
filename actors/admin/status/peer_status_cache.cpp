#include "actors/admin/status/peer_status_cache.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>

namespace caucus {

namespace {

/// Further callers don't wait for a running refresh, and get the cached statuses.
constexpr size_t waiting_max = 1000;
/// Limits on what is kept from a peer's response.
constexpr size_t problems_max = 16;
constexpr size_t problem_bytes_max = 2000;

/// Parses a peer's `/v1/status`. An invalid response gives the state `unknown`.
node_report::condition read_condition(std::string_view page) {
  const auto parsed = nlohmann::json::parse(page, nullptr, false);
  constexpr std::array<std::string_view, 4> states{"ready", "not_ready", "stopping", "failed"};
  node_report::condition condition;
  if (!parsed.is_object() || !parsed.contains("state") || !parsed["state"].is_string())
    return condition;
  const auto& state = parsed["state"].get_ref<const std::string&>();
  if (std::find(states.begin(), states.end(), state) != states.end())
    condition.state = state;
  if (const auto address = parsed.find("address"); address != parsed.end() && address->is_string())
    condition.address = address->get_ref<const std::string&>().substr(0, problem_bytes_max);
  if (const auto problems = parsed.find("problems");
      problems != parsed.end() && problems->is_array())
    for (const auto& problem : *problems)
      if (problem.is_string() && condition.problems.size() < problems_max)
        condition.problems.push_back(
          problem.get_ref<const std::string&>().substr(0, problem_bytes_max));
  return condition;
}

} // namespace

void peer_status_cache::refresh(std::function<void()> done) {
  std::vector<node_id> targets;
  {
    const std::lock_guard guard{mutex_};
    if (outstanding_ > 0 && waiting_.size() < waiting_max) {
      waiting_.push_back(std::move(done));
      return;
    }
    const auto now = now_();
    if (outstanding_ == 0 && (!refreshed_at_ || now - *refreshed_at_ >= refresh_interval)) {
      for (const auto& [id, peer] : peers_.known.all())
        if (peer.is_connected)
          targets.push_back(id);
      std::erase_if(entries_, [&](const auto& x) { return now - x.second.received_at >= age_max; });
      refreshed_at_ = now;
      outstanding_ = targets.size();
      if (outstanding_ > 0)
        waiting_.push_back(std::exchange(done, {}));
    }
  }
  if (done)
    done();
  for (const auto id : targets)
    pages_.get(id, "/v1/status", request_timeout,
               [this, id](const result<std::string>& page) { on_response(id, page); });
}

void peer_status_cache::on_response(node_id peer, const result<std::string>& page) {
  std::vector<std::function<void()>> ready;
  {
    const std::lock_guard guard{mutex_};
    const auto now = now_();
    const auto before = entries_.find(peer);
    if (page.ok())
      entries_.insert_or_assign(peer, cache_entry{read_condition(*page), now});
    else if (before == entries_.end() || now - before->second.received_at >= age_max)
      entries_.insert_or_assign(peer, cache_entry{{.problems = {page.reason().what}}, now});
    if (--outstanding_ == 0)
      ready.swap(waiting_);
  }
  for (const auto& done : ready)
    done();
}

std::map<node_id, node_report::condition> peer_status_cache::all() const {
  const std::lock_guard guard{mutex_};
  const auto now = now_();
  std::map<node_id, node_report::condition> conditions;
  for (const auto& [id, entry] : entries_)
    if (now - entry.received_at < age_max)
      conditions.emplace(id, entry.condition);
  return conditions;
}

} // namespace caucus
