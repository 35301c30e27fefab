#include "actors/cluster/monitoring/stop_coordinator.hpp"

#include "actors/cluster/rules/next_step.hpp"
#include "actors/cluster/rules/zones.hpp"

namespace caucus::cluster {

namespace {

/// Short, because the tool waits for the answer, and asks again after a no.
constexpr int64_t reservation_timeout_ns = 2'000'000'000;

stop_plan plan_stop(const stop_request& request, const node_list& all) {
  stop_plan plan{.nodes = {request.node}, .is_zone = !request.zone.empty()};
  if (plan.is_zone)
    plan.nodes = to_node_ids(nodes_in_zone(all, request.zone));
  else
    plan.has_failed = request.has_failed;
  for (const auto& reservation : all.reservations)
    if (!plan.nodes.contains(node_id{reservation.first}))
      plan.reserved.emplace(reservation.first);
  return plan;
}

} // namespace

stop_coordinator::behavior_type stop_coordinator::make_behavior() {
  return {[this](stop_question& x) -> replies<stop_advice> {
            x.request.has_failed = context_.peers.hung_up_ns != 0;
            assess({std::move(x), responder<stop_advice>()});
            return later<stop_advice>();
          },
          [this](stop_cancellation x) -> replies<uint64_t> {
            cancel(x.node, responder<uint64_t>());
            return later<uint64_t>();
          },
          [this](cluster_tick) { release_ended(); }};
}

void stop_coordinator::assess(pending_question x) {
  // Read before the survey: a node whose reservation has ended by then shows in the reports.
  const auto all = context_.copy->all();
  const stop_survey_request wanted{plan_stop(x.question.request, *all)};
  ask<stop_survey>(context_.health, wanted,
                   [this, all, x = std::move(x)](result<stop_survey> survey) {
                     if (!survey)
                       return x.on_done(survey.reason());
                     const bool reserves = x.question.reserve_ms != 0;
                     survey->temporary.add(x.question.of_links);
                     auto request = x.question.request;
                     request.led = survey->led;
                     auto advice = advise_on_stop(request, survey->decisive_risks(reserves));
                     // After a final no the node may stop all the same, and other groups need to
                     // know.
                     if (reserves && (advice.may_stop || advice.is_final) && survey->can_reserve
                         && all->find(context_.self()) != nullptr)
                       return reserve(x, std::move(advice), all->last_reservation);
                     x.on_done(std::move(advice));
                   });
}

void stop_coordinator::reserve(pending_question x, stop_advice advice, uint64_t last_seen) {
  advice.reserved_ms = x.question.reserve_ms;
  const node_command wish{.verb = node_verb::reserve_stop,
                          .node = context_.self(),
                          .reservation = {context_.peers.past->own().value(), context_.boot.value(),
                                          advice.reserved_ms, last_seen}};
  ask<uint64_t>(
    context_.client, catalog_request{wish, reservation_timeout_ns},
    [this, x = std::move(x), advice = std::move(advice)](const result<uint64_t>& made) mutable {
      if (made)
        return x.on_done(advice);
      if (made.reason().code != errc::configuration_mismatch || --x.attempts_left == 0)
        return x.on_done(stop_advice{
          .explanation = "no: the stop can't be reserved: " + made.reason().what + "; ask again."});
      ask<uint64_t>(context_.client, catalog_request{lookup{}, reservation_timeout_ns},
                    [this, x](const result<uint64_t>&) { assess(x); });
    });
}

void stop_coordinator::cancel(uint64_t node, const callback<uint64_t>& on_done) {
  const auto timeout_ns =
    static_cast<int64_t>(context_.node.options.proposal_timeout_ms) * 1'000'000;
  ask<uint64_t>(
    context_.client, catalog_request{lookup{}, timeout_ns},
    [this, node, on_done, timeout_ns](const result<uint64_t>& read) {
      const auto all = context_.copy->all();
      if (read && all->find(node) == nullptr)
        return on_done(error{errc::invalid_change, "the cluster has no " + node_name(node)});
      if (!read || !all->reservations.contains(node))
        return on_done(read);
      ask<uint64_t>(context_.client,
                    catalog_request{node_command{node_verb::release_stop, node}, timeout_ns},
                    on_done);
    });
}

bool stop_coordinator::has_ended(uint64_t node, const stop_reservation& x) {
  const auto age_ms = (now_ns() - first_seen_ns_.at(x.number)) / 1'000'000;
  if (static_cast<uint64_t>(age_ms) >= x.duration_ms && context_.leads_catalog())
    return true;
  const bool is_of_this_start =
    x.storage == context_.peers.past->own().value() && x.boot == context_.boot.value();
  return node == context_.self() && !is_of_this_start && context_.is_ready();
}

void stop_coordinator::release_ended() {
  const auto all = context_.copy->all();
  const auto before = std::exchange(first_seen_ns_, {});
  for (const auto& [node, x] : all->reservations) {
    first_seen_ns_[x.number] = before.contains(x.number) ? before.at(x.number) : now_ns();
    if (is_releasing_ || !context_.can_reach_catalog() || !has_ended(node, x))
      continue;
    is_releasing_ = true;
    command({node_command{.verb = node_verb::release_stop, .node = node, .reservation = x}},
            [this](const auto&) { is_releasing_ = false; });
  }
}

} // namespace caucus::cluster
