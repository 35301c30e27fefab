#include "actors/cluster/group_route.hpp"

namespace caucus::cluster {

namespace {

/// A client has four at a time; older ones have expired.
constexpr size_t sessions_kept = 8;

/// What only this replica can't do mustn't end the client's attempts.
bool hide_local(errc& reason) {
  const bool is_local = reason == errc::stopping || reason == errc::not_member
                        || reason == errc::no_such_group || reason == errc::no_leader
                        || reason == errc::not_leader;
  if (is_local)
    reason = errc::no_leader;
  return is_local || reason == errc::storage_full;
}

} // namespace

result<void> check_usable(const std::string& name, const group_record* group, uint64_t generation) {
  const auto* const why = group == nullptr || group->generation != generation ? "was deleted"
                          : group->state != group_state::open                 ? "is closed"
                          : group->places.empty() ? "has lost all its replicas"
                                                  : nullptr;
  if (why != nullptr)
    return error{errc::no_such_group, "group '" + name + "' " + why};
  return {};
}

void group_route::ask(call_request what, const callback<call_answer>& done) {
  const auto group = how_.copy.find(how_.name);
  if (const auto usable = check_usable(how_.name, group.get(), how_.generation); !usable)
    return done(usable.reason());
  if (group->on(node_) == nullptr || (group->is_moving() && !group->wanted.contains(node_)))
    node_ = choose(*group);
  how_.calls.place(node_, {how_.name, how_.generation, std::move(what)}, patience_ns_,
                   [self = shared_from_this(), to = node_, done](result<call_answer> told) {
                     self->on_answer(to, std::move(told), done);
                   });
}

uint64_t group_route::choose(const group_record& group) const {
  const auto self = how_.node.options.id.value();
  std::vector<std::tuple<bool, bool, size_t>> ranked;
  for (size_t i = 0; i < group.places.size(); ++i)
    if (const auto& at = group.places[i]; is_alive(how_.node, at.node))
      ranked.emplace_back(at.is_arriving || (group.is_moving() && !group.wanted.contains(at.node)),
                          at.node != self, i);
  std::sort(ranked.begin(), ranked.end());
  return group.places[ranked.empty() ? 0 : std::get<2>(ranked[failures_ % ranked.size()])].node;
}

void group_route::on_answer(uint64_t from, result<call_answer> told,
                            const callback<call_answer>& done) {
  bool has_failed = !told;
  if (!told) {
    auto why = told.reason();
    if (why.code == errc::timeout && from == node_)
      patience_ns_ = std::min(
        2 * patience_ns_, static_cast<int64_t>(how_.node.options.proposal_timeout_ms) * 1'000'000);
    hide_local(why.code);
    told = why;
  } else if (auto* all = std::get_if<std::vector<outcome>>(&*told)) {
    for (auto& x : *all)
      has_failed |= hide_local(x.reason);
  } else if (auto* one = std::get_if<outcome>(&*told)) {
    has_failed = hide_local(one->reason);
    if (one->session != 0 && !how_.messages.empty())
      sessions_.push_back(one->session);
    if (sessions_.size() > sessions_kept)
      sessions_.erase(sessions_.begin());
  } else if (auto* kinds = std::get_if<handler_kinds>(&*told)) {
    kinds->generation = is_placed(how_.generation) ? how_.generation : 0;
    const auto objection = objection_to(*kinds, how_.messages);
    has_failed = !objection.empty();
    if (has_failed)
      told = error{errc::invalid_proposal, objection};
  }
  if (!has_failed) {
    failures_ = 0;
    patience_ns_ = std::max(how_.node.election_timeout_ns(), patience_ns_ - patience_ns_ / 8);
    return done(std::move(told));
  }
  if (from == node_) {
    node_ = 0;
    ++failures_;
  }
  // Thousands of clients that wait for elections mustn't take the time that these need.
  how_.calls.soon([done, told = std::move(told)] { done(told); });
}

void group_route::close_sessions() {
  for (const auto session : std::exchange(sessions_, {}))
    ask(close_session{session}, [](const auto&) {});
}

} // namespace caucus::cluster
