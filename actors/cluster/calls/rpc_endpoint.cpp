#include "actors/cluster/calls/rpc_endpoint.hpp"

#include "actors/cluster/monitoring/own_health.hpp"

namespace caucus::cluster {

namespace {

constexpr size_t pending_calls_max = 65536;
constexpr std::chrono::milliseconds expiry_period{20};

/// Replies that would fill the link's queue are asked for again, or are lost if one alone would.
void shorten(result<call_answer>& answer, uint64_t bytes_max) {
  auto* all = answer ? std::get_if<std::vector<outcome>>(&*answer) : nullptr;
  if (all == nullptr)
    return;
  uint64_t left = bytes_max;
  for (auto& x : *all)
    if (x.reply.size() > bytes_max)
      x = failed_outcome(errc::reply_lost, "the reply has " + std::to_string(x.reply.size())
                                             + " bytes, more than frame-bytes-max");
    else if (x.reply.size() > left)
      x = failed_outcome(errc::timeout);
    else
      left -= x.reply.size();
}

template <class T, class... Ts>
constexpr bool is_any_of = (std::is_same_v<T, Ts> || ...);

/// A replica that waits for another state has no vote: its own has been found wrong.
trace_answer read_traces(const report_context& reports, const trace_query& x) {
  trace_answer answer;
  for (const auto group : x.groups)
    if (const auto trace = reports.traces->find(group); trace && trace->is_comparable)
      if (const auto gauge = reports.board.find(trace->group); gauge && !gauge->lacks_state)
        answer.samples.emplace(group, trace->samples());
  return answer;
}

log_summary summary_of(const group_gauge& x) {
  log_summary summary{x.last_term, x.last, x.committed, !x.is_newcomer, x.leader != 0};
  if (x.lacks_state) // A recovery from this log alone would erase the replicas that can serve.
    summary.last = 0;
  if (const auto members = x.members()) {
    for (const auto id : members->voters)
      summary.voters.insert(id.value());
    for (const auto id : members->outgoing)
      summary.outgoing.insert(id.value());
  }
  return summary;
}

} // namespace

rpc_endpoint::behavior_type rpc_endpoint::make_behavior() {
  // The numbers begin anywhere, because answers to an earlier start may still come.
  const auto& environment = *context_.node.environment;
  last_number_ = rng::mix(environment.seed ^ static_cast<uint64_t>(environment.wall_clock_ns()));
  return {[this](rpc_request& x) -> replies<call_answer> {
            begin_call(x, responder<call_answer>());
            return later<call_answer>();
          },
          [this](const group_received& x) {
            for (const auto& message : x.messages)
              if (const auto* part = std::get_if<raft::forward_proposal>(&message))
                if (const auto whole = parts_.take(x.from.value(), part->body.payload.view()))
                  receive(x.from.value(), *whole);
          },
          [this](const wake_up&) { expire_calls(); }};
}

void rpc_endpoint::begin_call(rpc_request& x, callback<call_answer> on_done) {
  if (!is_alive(context_.peers, x.to))
    return on_done(error{errc::no_leader, node_name(x.to) + " isn't connected"});
  if (pending_.size() >= pending_calls_max)
    return on_done(
      error{errc::proposal_dropped, "too many requests wait for other nodes; try again later"});
  const auto number = ++last_number_;
  pending_.emplace(number, pending_call{x.to, now_ns() + x.timeout_ns, std::move(on_done)});
  arm();
  if (x.to == context_.self())
    serve(x.to, std::move(x.what),
          [this, number](result<call_answer> answer) { finish_call(number, std::move(answer)); });
  else
    transmit(x.to, {number, false, to_bytes(x.what)});
}

void rpc_endpoint::finish_call(uint64_t number, result<call_answer> answer) {
  if (const auto found = pending_.extract(number))
    found.mapped().on_done(std::move(answer));
}

void rpc_endpoint::arm() {
  if (!std::exchange(is_armed_, true))
    delayed_send(this, expiry_period, wake_up{});
}

void rpc_endpoint::expire_calls() {
  is_armed_ = false;
  const auto now = now_ns();
  std::vector<std::pair<uint64_t, error>> over;
  for (const auto& [number, x] : pending_)
    if (!is_alive(context_.peers, x.to))
      over.emplace_back(number, error{errc::leadership_lost,
                                      "the connection to " + node_name(x.to) + " has ended"});
    else if (x.deadline_ns <= now)
      over.emplace_back(
        number, error{errc::timeout, node_name(x.to) + " hasn't answered this request in time"});
  for (const auto& [number, why] : over)
    finish_call(number, why);
  if (!pending_.empty())
    arm();
}

void rpc_endpoint::transmit(uint64_t to, const rpc_payload& x) {
  transport_send batch{calls_group, {}};
  for (const auto& part : to_parts(x))
    batch.messages.push_back(
      {node_id{to}, raft::forward_proposal{.body = {.kind = raft::entry_kind::internal,
                                                    .payload = shared_bytes::copy_of(part)}}});
  send(context_.peers.sender, std::move(batch));
}

void rpc_endpoint::receive(uint64_t from, const rpc_payload& x) {
  if (x.is_answer)
    return finish_call(x.number, read_answer(x.bytes));
  const auto respond = [this, from, number = x.number](result<call_answer> answer) {
    shorten(answer, context_.node.options.frame_bytes_max);
    transmit(from, {number, true, to_bytes(answer)});
  };
  if (auto request = read_call(x.bytes))
    serve(from, *std::move(request), respond);
  else
    respond(error{errc::invalid_proposal, request.reason().what});
}

template <class Answer>
void rpc_endpoint::ask_replica(const caf::strong_actor_ptr& replica, caf::message what,
                               const callback<call_answer>& on_done) {
  request(caf::actor_cast<caf::actor>(replica), caf::infinite, std::move(what))
    .then([on_done](Answer& x) { on_done(call_answer{std::move(x)}); },
          [on_done](const caf::error& why) { on_done(to_error(why)); });
}

void rpc_endpoint::serve(uint64_t from, call x, const callback<call_answer>& on_done) {
  if (const auto* discovery = std::get_if<discovery_request>(&x.what))
    return ask<call_answer>(context_.discovery, discovery_call{from, *discovery}, on_done);
  if (const auto* load = std::get_if<load_query>(&x.what))
    return ask<call_answer>(context_.balance, *load, on_done);
  if (const auto* programs = std::get_if<upgrades::program_query>(&x.what))
    return on_done(call_answer{context_.programs->answer(*programs)});
  if (const auto* health = std::get_if<health_query>(&x.what))
    return on_done(call_answer{health_answer{
      encode_health_page(read_own_health(context_, {health->epoch, health->version}))}});
  if (const auto* traces = std::get_if<trace_query>(&x.what))
    return on_done(call_answer{read_traces(context_.reports, *traces)});
  const auto replica = context_.host.find_replica(x.group, x.generation);
  const auto not_open = [this] {
    return error{errc::no_such_group, "the group isn't open on " + node_name(context_.self())};
  };
  if (!replica.group)
    return on_done(not_open());
  const auto& checked = replica.typed ? replica.typed : replica.group; // It checks commands.
  std::visit(
    [&]<class T>(T& what) {
      if constexpr (is_any_of<T, command_batch, query_batch>) {
        ask_replica<std::vector<outcome>>(checked, caf::make_message(std::move(what)), on_done);
      } else if constexpr (is_any_of<T, handlers_request>) {
        ask_replica<handler_kinds>(checked, caf::make_message(what), on_done);
      } else if constexpr (is_any_of<T, members_request>) {
        ask_replica<group_members>(replica.group, caf::make_message(what), on_done);
      } else if constexpr (is_any_of<T, inspection>) {
        inspect_members(x, replica.group, on_done);
      } else if constexpr (is_any_of<T, log_inspection>) {
        const auto gauge = context_.reports.board_for(x.generation).find(x.group);
        // A removed node can't go on with the catalog, so others mustn't choose it.
        const bool is_out =
          is_catalog(x.generation) && context_.copy->all()->removed.contains(context_.self());
        on_done(gauge && !gauge->has_failed && !is_out ? result<call_answer>{summary_of(*gauge)}
                                                       : not_open());
      } else if constexpr (!is_any_of<T, discovery_request, load_query, upgrades::program_query,
                                      health_query, trace_query>) {
        ask_replica<outcome>(replica.group, caf::make_message(std::move(what)), on_done);
      }
    },
    x.what);
}

void rpc_endpoint::inspect_members(const call& x, const caf::strong_actor_ptr& replica,
                                   const callback<call_answer>& on_done) {
  // Read first: later another entry may be committed in the place of the configuration.
  const auto gauge = context_.reports.board_for(x.generation).find(x.group);
  const auto committed = gauge ? gauge->committed.load() : 0;
  ask_replica<group_members>(
    replica, caf::make_message(members_request{}),
    [on_done, committed](result<call_answer> answer) {
      if (const auto* now = answer ? std::get_if<group_members>(&*answer) : nullptr)
        answer = call_answer{committed_members{*now, now->configuration <= committed}};
      on_done(std::move(answer));
    });
}

} // namespace caucus::cluster
