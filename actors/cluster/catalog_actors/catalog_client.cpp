#include "actors/cluster/catalog_actors/catalog_client.hpp"

#include "actors/cluster/rules/catalog_founding.hpp"
#include "actors/cluster/rules/group_health.hpp"
#include "base/feature_level.hpp"

namespace caucus::cluster {

catalog_client::behavior_type catalog_client::make_behavior() {
  return {[this](catalog_request& x) -> replies<uint64_t> {
            pending_.emplace(++last_number_,
                             pending_request{std::move(x), now_ns(), responder<uint64_t>()});
            if (context_.copy->status()->mark == 0)
              send(context_.discovery, catalog_wanted{});
            advance(last_number_);
            return later<uint64_t>();
          },
          [this](cluster_tick) { on_tick(); },
          [this](const catalog_changed&) {
            for (const auto number : std::set{deletions_})
              await_deletion(number, false);
          },
          [this](groups_reported x) { has_reported_ = x.are_all; }};
}

void catalog_client::on_tick() {
  for (auto next = pending_.begin(); next != pending_.end();)
    advance((next++)->first);
  if (is_silent_ && context_.copy->status()->is_fresh() && !std::exchange(is_probing_, true))
    command({revision_query{}}, [this](const result<uint64_t>& answer) {
      is_probing_ = false;
      is_silent_ = !answer;
    });
}

catalog_copy::group_ptr catalog_client::found_by(const catalog_request& x) const {
  const auto* sought = std::get_if<lookup>(&x.what);
  const auto* begun = std::get_if<group_command>(&x.what);
  catalog_copy::group_ptr group;
  if (sought != nullptr)
    group = context_.copy->find(sought->name);
  else if (begun != nullptr && begun->verb == group_verb::begin)
    group = context_.copy->find(begun->name);
  const bool fits = group && group->state == group_state::open
                    && (is_placed(group->generation) || sought != nullptr);
  return fits && context_.copy->status()->is_loaded ? group : nullptr;
}

void catalog_client::advance(uint64_t number) {
  auto& x = pending_.at(number);
  const auto age_ns = now_ns() - x.since_ns;
  const auto timeout_ns = x.request.timeout_ns;
  if (x.deleted_generation != 0)
    return await_deletion(number, age_ns >= timeout_ns);
  const auto group = found_by(x.request);
  if (group && !x.may_be_executed
      && (is_silent_ || age_ns >= std::min(timeout_ns, context_.timeouts_ns(3)))) {
    is_silent_ = true;
    return finish(number, group->incarnation());
  }
  if (context_.copy->all()->removed.contains(context_.self()) && !x.is_sent)
    return finish(number, error{errc::not_member,
                                node_name(context_.self()) + " was removed from the cluster"});
  if (age_ns >= timeout_ns)
    return finish(number, x.may_be_executed               ? error{errc::timeout, why_silent()}
                          : x.obstacle.code != errc::none ? x.obstacle
                                                          : error{errc::no_leader, why_silent()});
  const auto* of_node = std::get_if<node_command>(&x.request.what);
  const bool is_join = of_node != nullptr && of_node->verb == node_verb::join;
  const bool concerns_all_groups =
    of_node != nullptr ? !is_join : std::holds_alternative<lookup>(x.request.what) && !group;
  const bool may_submit = is_join ? context_.can_enter_catalog() : context_.can_reach_catalog();
  // The hold that this node is about to ask for would undo a release.
  const bool precedes_hold = of_node != nullptr && of_node->verb == node_verb::release_calls
                             && context_.has_copied_directory();
  if (!x.is_sent && may_submit && !precedes_hold && (has_reported_ || !concerns_all_groups))
    submit(number, x);
}

void catalog_client::await_deletion(uint64_t number, bool is_late) {
  const auto& x = pending_.at(number);
  const auto& group_name = std::get<group_command>(x.request.what).name;
  const auto group = context_.copy->find(group_name);
  if (!group || group->generation != x.deleted_generation)
    finish(number, uint64_t{0});
  else if (is_late)
    finish(number,
           error{errc::timeout, describe_deletion(*context_.copy->all(), group_name, *group)});
}

void catalog_client::submit(uint64_t number, pending_request& x) {
  x.is_sent = true;
  x.may_be_executed = !std::holds_alternative<lookup>(x.request.what) && !found_by(x.request);
  const auto all = context_.copy->all();
  catalog_command next{revision_query{}};
  if (const auto* of_node = std::get_if<node_command>(&x.request.what)) {
    next.what = *of_node;
  } else if (x.may_be_executed) {
    auto group = std::get<group_command>(x.request.what);
    group.mark = context_.copy->status()->mark;
    // A deletion that arrives after its caller has given up mustn't hit a later group of that name.
    if (const auto known = context_.copy->find(group.name); group.verb == group_verb::erase)
      group.revision = known ? revision_of(known->generation) : UINT64_MAX;
    for (const auto& [id, node] : all->nodes) // A node that has just been wiped can't found.
      if (!is_alive(context_.peers, id) || context_.peers.registry->is_blank(node_id{id}))
        group.silent.insert(id);
    group.omits_unheard = context_.peers.gate->level() >= feature_level::release_0_4;
    next.what = std::move(group);
  }
  command(std::move(next),
          [this, number](const result<uint64_t>& verdict) { on_verdict(number, verdict); });
}

void catalog_client::on_verdict(uint64_t number, const result<uint64_t>& verdict) {
  const auto found = pending_.find(number);
  if (found == pending_.end())
    return;
  auto& x = found->second;
  x.is_sent = false;
  const bool was_command = std::exchange(x.may_be_executed, false);
  const auto* of_group = std::get_if<group_command>(&x.request.what);
  const auto erased = verdict && of_group != nullptr && of_group->verb == group_verb::erase
                        ? context_.copy->find(of_group->name)
                        : nullptr;
  if (!verdict && verdict.reason().code == errc::change_too_early) {
    x.obstacle = verdict.reason();
  } else if (erased && erased->state == group_state::deleting) {
    x.deleted_generation = erased->generation;
    deletions_.insert(number);
  } else if (was_command) {
    finish(number, verdict);
  } else if (verdict) { // Otherwise the read is repeated.
    on_read(number);
  }
}

void catalog_client::on_read(uint64_t number) {
  const auto& request = pending_.at(number).request;
  if (const auto group = found_by(request))
    return finish(number, group->incarnation());
  const auto* sought = std::get_if<lookup>(&request.what);
  if (sought == nullptr)
    return advance(number); // The group has to be created after all.
  if (sought->name.empty())
    return finish(number, uint64_t{0});
  const auto known = context_.copy->find(sought->name);
  finish(number, error{errc::no_such_group, known && known->state != group_state::deleting
                                              ? "group '" + sought->name + "' is closed"
                                              : "the cluster has no group '" + sought->name + "'"});
}

void catalog_client::finish(uint64_t number, const result<uint64_t>& answer) {
  deletions_.erase(number);
  pending_.extract(number).mapped().done(answer);
}

std::string catalog_client::why_silent() const {
  return context_.node.catalog_facts.mark() == 0
           ? why_no_catalog
           : "the cluster's catalog doesn't answer on " + node_name(context_.self())
               + ": try again if it is electing a leader; it needs a majority of its voters (see "
                 "caucus nodes)";
}

} // namespace caucus::cluster
