#include "actors/cluster/monitoring/replica_comparer.hpp"

#include "actors/shards/shard_names.hpp"
#include "actors/storage/progress_file.hpp"

namespace caucus::cluster {

namespace {

constexpr std::chrono::milliseconds recording_period{500};
constexpr int64_t comparing_period_ns = 2'000'000'000;
constexpr size_t groups_in_page = 128;
/// A voter that has no samples asks by itself once it has some.
constexpr uint32_t unknown_rounds_max = 5;
/// For a moment, the voter that would decide may not have executed the entry.
constexpr uint32_t disputed_rounds_min = 2;

} // namespace

replica_comparer::behavior_type replica_comparer::make_behavior() {
  return {[this](const wake_up&) { on_wake_up(); }};
}

void replica_comparer::on_exit() { record_progress(); }

void replica_comparer::on_wake_up() {
  record_progress();
  if (answers_missing_ == 0 && now_ns() >= next_round_ns_) {
    const bool is_awaited = !context_.reports.unready.repair_reason().empty();
    next_round_ns_ = now_ns() + (is_awaited ? 0 : comparing_period_ns);
    compare_page(0);
  }
  delayed_send(this, recording_period, wake_up{});
}

void replica_comparer::record_progress() {
  for (const auto& trace : context_.reports.traces->take_changed()) {
    const auto samples = trace->samples();
    if (samples.empty())
      continue;
    pending_.try_emplace(trace->id);
    context_.storage.progress->update(trace->id, [&newest = samples.front()](machine_progress& x) {
      x.finished_index = newest.index;
      x.finished_stamp = newest.stamp;
      x.finished_hash = newest.hash;
    });
  }
}

std::optional<replica_comparer::comparison> replica_comparer::prepare(uint64_t group) {
  const auto trace = context_.reports.traces->find(group);
  const auto members = trace ? context_.reports.board.members_of(trace->group) : nullptr;
  if (!members || compares_in_log(trace->group)) {
    if (trace)
      trace->settled_index = UINT64_MAX;
    pending_.erase(group);
    return std::nullopt;
  }
  comparison made{trace, trace->samples(), {}};
  if (members->is_joint() || made.own.empty())
    return std::nullopt;
  for (const auto id : members->voters)
    made.voters.emplace(id, id == context_.node.options.id ? made.own : trace_samples{});
  made.answers = made.voters.count(context_.node.options.id);
  return made;
}

void replica_comparer::compare_page(uint64_t first_group) {
  std::map<node_id, trace_query> queries;
  for (auto next = pending_.lower_bound(first_group);
       next != pending_.end() && page_.size() < groups_in_page;) {
    const auto group = (next++)->first;
    auto prepared = prepare(group);
    if (!prepared)
      continue;
    bool has_peer = false;
    for (const auto& voter : prepared->voters)
      if (voter.first != context_.node.options.id
          && is_alive(context_.peers, voter.first.value())) {
        queries[voter.first].groups.push_back(group);
        has_peer = true;
      }
    if (has_peer)
      page_.emplace(group, *std::move(prepared));
    else if (prepared->voters.size() == 1)
      judge(*prepared);
  }
  answers_missing_ = queries.size();
  for (auto& [peer, query] : queries)
    ask<call_answer>(
      context_.rpc, rpc_request{peer.value(), {.what = std::move(query)}, context_.timeouts_ns(1)},
      expecting<trace_answer>(std::bind_front(&replica_comparer::on_answer, this, peer)));
}

void replica_comparer::on_answer(node_id peer, result<trace_answer> answer) {
  for (auto& [group, asked] : page_)
    if (answer && asked.voters.contains(peer)) {
      asked.voters[peer] = std::move(answer->samples[group]);
      ++asked.answers;
    }
  if (--answers_missing_ != 0)
    return;
  const auto page = std::exchange(page_, {});
  for (const auto& [group, compared] : page)
    judge(compared);
  if (page.size() == groups_in_page)
    compare_page(page.rbegin()->first + 1);
}

void replica_comparer::judge(const comparison& x) {
  using enum state_standing;
  std::vector<trace_samples> voters;
  voters.reserve(x.voters.size());
  for (const auto& [id, samples] : x.voters)
    voters.push_back(samples);
  const auto [standing, first] = judge_state(x.own, voters);
  auto& trace = *x.trace;
  auto& pending = pending_[trace.id];
  const auto gauge = context_.reports.board.find(trace.group);
  const auto replica = context_.routing.routes.find(group_id{trace.id});
  if (!gauge || !replica)
    return;
  const index_t newest{x.own.front().index};
  pending.disputed_rounds = standing == disputed ? pending.disputed_rounds + 1 : 0;
  pending.unknown_rounds = standing == unknown ? pending.unknown_rounds + 1 : 0;
  if (gauge->lacks_state || standing == confirmed || standing == supported)
    trace.is_overruled = false;
  const auto since = "since entry " + std::to_string(first) + " or earlier";
  if (gauge->lacks_state) {
    send(replica, group_compared{newest}); // It may have to retry a step.
    append_empty_entry(trace.group);
  } else if (standing == outvoted || (standing == disputed && trace.is_overruled)) {
    // The snapshot comes from the leader, so a leader of the minority has to give way first.
    const auto leader = x.voters.find(node_id{gauge->leader});
    if (leader != x.voters.end() && leader->first != context_.node.options.id
        && judge_state(leader->second, voters).standing == outvoted)
      return;
    const std::string other = standing == outvoted ? "the majority's " : "the chosen one ";
    send(replica, group_compared{newest, "the state has differed from " + other + since, true});
    append_empty_entry(trace.group);
  } else if (pending.disputed_rounds >= disputed_rounds_min) {
    trace.is_disputed = true;
    send(replica, group_compared{newest, "the state has differed from another replica's " + since
                                           + ", and none has a majority"});
  } else if (standing == confirmed || standing == supported) {
    if (trace.is_disputed.exchange(false))
      send(replica, group_compared{newest});
    trace.settled_index = agreed_index(x.own, voters);
    if (standing == confirmed && trace.samples() == x.own)
      pending_.erase(trace.id);
  } else if (!trace.is_disputed && pending.unknown_rounds >= unknown_rounds_max) {
    if (x.answers * 2 > x.voters.size())
      trace.settled_index = newest.value();
    if (trace.settled_index >= newest.value() && trace.samples() == x.own)
      pending_.erase(trace.id);
  }
}

void replica_comparer::append_empty_entry(const std::string& group) {
  // Closing a session that never existed makes an entry that no state machine sees.
  if (const auto handle = context_.host.find_group(group))
    request(*handle, caf::infinite, close_session{})
      .then([](const outcome&) {}, [](const caf::error&) {});
}

bool replica_comparer::compares_in_log(const std::string& group) const {
  if (parse_shard_name(group))
    return false;
  const auto record = context_.copy->find(group);
  return context_.node.options.compare_entries != 0
         || (record && record->settings.contains("compare-entries"));
}

} // namespace caucus::cluster
