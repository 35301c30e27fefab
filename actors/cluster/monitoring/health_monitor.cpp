#include "actors/cluster/monitoring/health_monitor.hpp"

#include "actors/cluster/monitoring/own_health.hpp"
#include "actors/json/text_sink.hpp"
#include "actors/messaging/formats.hpp"
#include "actors/shards/shard_names.hpp"

namespace caucus::cluster {

namespace {

constexpr int64_t poll_timeout_ns = 1'000'000'000;

/// What this node can say about a peer to which it has no connection.
voter_state state_of_unconnected(const peer_context& peers, const known_peers::peer& peer) {
  return {.problem = peer.is_refused ? voter_problem::refused : voter_problem::disconnected,
          .since_ms = peers.since_ms(peer),
          .reason = peer.is_refused ? peer.reason : ""};
}

} // namespace

template <class T, class Answer>
replies<T> health_monitor::answer_after_round(Answer answer) {
  waiters_.push_back({round_ + 1, [done = responder<T>(), answer = std::move(answer)](
                                    const health_view& now) { done(answer(now)); }});
  begin_round();
  return later<T>();
}

health_monitor::behavior_type health_monitor::make_behavior() {
  return {[this](const facts_request& x) {
            return answer_after_round<std::optional<group_facts>>(
              [x](const health_view& now) { return now.facts_of(x.name); });
          },
          [this](const trouble_request& x) {
            return answer_after_round<trouble_list>(
              [this, x](const health_view& now) { return list_trouble(now, x); });
          },
          [this](const stop_survey_request& x) {
            return answer_after_round<stop_survey>(
              [this, x](const health_view& now) { return survey_stop(now, x.plan); });
          },
          [this](const catalog_changed& x) {
            changed_records_.is_everything |= x.is_everything;
            for (const auto& group : x.groups)
              add_with_sibling_shards(group, changed_records_.groups);
          },
          [this](const wake_up&) { on_timer(); }};
}

void health_monitor::on_timer() {
  const std::chrono::nanoseconds tick = std::chrono::milliseconds{context_.node.options.tick_ms};
  const auto period = std::max(tick, std::chrono::nanoseconds{context_.timeouts_ns(1) / 2});
  if (next_round_ns_ == 0) // The start has decided whether the disk may be a new one.
    is_repaired_ = context_.reports.unready.repair_reason().empty();
  if (now_ns() >= next_round_ns_) {
    next_round_ns_ = now_ns() + period.count();
    waiters_.push_back({round_ + 1, [](const health_view&) {}}); // For the board.
    begin_round();
  }
  if (!is_repaired_)
    update_readiness();
  delayed_send(this, is_repaired_ ? period : tick, wake_up{});
}

void health_monitor::begin_round() {
  auto& node = context_.node;
  ++round_;
  look_for_stuck_handlers();
  auto peers = context_.peers.known.all();
  peers.erase(node.options.id);
  std::set<node_id> known{node.options.id};
  for (const auto& [peer, link] : peers) {
    known.insert(peer);
    update_link(peer, link);
  }
  evidence_.keep_only(known);
  std::erase_if(polls_, [&](const auto& x) { return !known.contains(x.first); });
  answer_waiters();
}

void health_monitor::look_for_stuck_handlers() {
  constexpr int64_t logged_after_ms = 10'000;
  auto before = context_.reports.replicas.stuck();
  auto stuck = stuck_.sample(context_.host.busy_machines(), now_ns());
  for (const auto& [group, running_ms] : stuck)
    if (running_ms >= logged_after_ms && before[group] < logged_after_ms)
      context_.node.log().warning("group=" + group + " event=handler_stuck entry="
                                  + std::to_string(context_.host.running_entry(group))
                                  + " running_ms=" + std::to_string(running_ms));
  context_.reports.replicas.set_stuck(std::move(stuck));
  for (const auto& call : context_.reports.actors->slow_calls())
    if (const auto running_ms = call->running_ms();
        running_ms >= logged_after_ms && !std::exchange(call->is_logged, true))
      context_.node.log().warning("event=handler_slow actor=" + json_codec::quoted(call->actor)
                                  + " message=" + json_codec::quoted(call->message)
                                  + " running_ms=" + std::to_string(running_ms));
}

void health_monitor::update_link(node_id peer, const known_peers::peer& link) {
  if (!link.is_connected || context_.peers.hung_up_ns != 0) {
    evidence_.set_link(peer, state_of_unconnected(context_.peers, link));
    polls_.erase(peer);
    return;
  }
  const auto [known, is_new] = polls_.try_emplace(peer, peer_poll{link.since_ns});
  if (is_new || known->second.connected_ns != link.since_ns) {
    known->second = {link.since_ns};
    // It may have restarted, so what it has said before doesn't hold.
    evidence_.set_link(peer, {.problem = voter_problem::unresponsive});
  }
  if (!known->second.is_under_way)
    poll(peer);
}

void health_monitor::poll(node_id peer) {
  auto& state = polls_.at(peer);
  state.is_under_way = true;
  state.asked_ns = context_.node.lasting_ns();
  const auto position = evidence_.host_of(peer).position;
  ask<call_answer>(
    context_.rpc,
    rpc_request{
      peer.value(), {.what = health_query{position.epoch, position.version}}, poll_timeout_ns},
    expecting<health_answer>([this, peer, round = round_, connected_ns = state.connected_ns](
                               const result<health_answer>& answer) {
      if (polls_.contains(peer) && polls_.at(peer).connected_ns == connected_ns)
        on_page(peer, round, answer);
      answer_waiters();
    }));
}

void health_monitor::on_page(node_id peer, uint64_t round, const result<health_answer>& answer) {
  auto& state = polls_.at(peer);
  state.is_under_way = false;
  auto page = answer ? decode_health_page(answer->page) : answer.reason();
  if (!page) {
    state.round = round_;
    const bool is_connected = is_alive(context_.peers, peer.value());
    evidence_.set_link(
      peer, {.problem = is_connected ? voter_problem::unresponsive : voter_problem::disconnected});
    return;
  }
  // If this process was paused meanwhile, the peer's clock would seem to be behind.
  if (const auto now = context_.node.lasting_ns(); now - state.asked_ns <= poll_timeout_ns)
    context_.peers.known.note_clock(peer, page->wall_ns, now);
  for (auto& [group, facts] : page->replicas.rows)
    if (facts && facts->members)
      facts->members = context_.reports.configurations(std::move(facts->members));
  if (!page->replicas.has_more)
    state.round = round;
  evidence_.add_page(peer, *std::move(page));
  if (state.round < round_)
    poll(peer);
}

void health_monitor::read_own_replicas() {
  const auto self = context_.node.options.id;
  for (bool has_more = true; has_more;) {
    auto page = read_own_health(context_, evidence_.host_of(self).position);
    has_more = page.replicas.has_more;
    evidence_.add_page(self, std::move(page));
  }
}

void health_monitor::answer_waiters() {
  auto finished = round_;
  for (const auto& [peer, state] : polls_)
    // Nobody waits for a node that has just let a question time out.
    if (state.is_under_way && (state.round == 0 || evidence_.host_of(peer).is_reporting()))
      finished = std::min(finished, state.round);
  if (waiters_.empty() || waiters_.front().round > finished)
    return;
  read_own_replicas();
  const auto now = view();
  judge_changes(now);
  for (; !waiters_.empty() && waiters_.front().round <= finished; waiters_.pop_front())
    waiters_.front().answer(now);
}

} // namespace caucus::cluster
