#include "actors/cluster/steward.hpp"

#include <caf/send.hpp>

namespace caucus::cluster {

steward::steward(workplace& at)
  : at_{at},
    search_{at, [this](const survey_answer& first) { on_found(first); }},
    link_{at,
          {.on_group =
             [this](const std::string& name) {
               replicas_.note(name);
               reporter_.note(name);
               if (keeper_)
                 keeper_->note(name);
             },
           .on_all =
             [this] {
               replicas_.note_all();
               keeper_.reset();
             },
           .on_round = [this] { on_round(); }}} {}

void steward::start(std::vector<persistence::recovered_group> stored) {
  for (auto& x : stored)
    if (is_directory(x.descriptor.generation))
      link_.open(std::move(x), false);
    else
      replicas_.remember(std::move(x));
  tick();
}

void steward::offer(const std::string& kind, const handler_table& table) {
  replicas_.offer(kind, table);
  replicas_.work();
}

void steward::take(order what, int64_t patience_ns, callback<uint64_t> done) {
  orders_.add(std::move(what), patience_ns, std::move(done));
  if (link_.mark() == 0 && link_.is_loaded())
    search_.look(true);
}

survey_answer steward::answer(uint64_t from, survey asked) {
  if (link_.mark() == 0 && !link_.is_loaded()) // Before `start`: the log may have a directory.
    return {};
  return link_.mark() != 0 ? link_.first_members() : search_.answer(from, asked);
}

void steward::close() {
  keeper_.reset();
  orders_.close();
  link_.close();
}

void steward::tick() {
  at_.runner->after(std::chrono::milliseconds{at_.node.options.tick_ms}, [this] { tick(); });
  const auto kinds = replicas_.kinds();
  if (link_.mark() == 0)
    search_.look(!kinds.empty() || !orders_.is_empty());
  link_.look();
  replicas_.work();
  follow_nodes();
  if (link_.is_fresh() && link_.has_leader()) {
    reporter_.report_members();
    reporter_.announce(kinds);
    give_leads_away();
  }
  orders_.look(reporter_.is_done());
  if (!link_.leads())
    keeper_.reset();
  else if (!keeper_)
    keeper_ = std::make_shared<keeper>(at_, link_);
  if (keeper_)
    keeper_->look();
}

void steward::on_found(const survey_answer& first) {
  if (link_.mark() != 0 || !is_directory(first.mark))
    return;
  persistence::recovered_group made{
    .descriptor = {hash_group(directory_name, first.mark), first.mark, std::string{directory_name},
                   replica_uid{1}, to_configuration(first.nodes, first.voters)}};
  if (replicas_.is_nameless(made.descriptor.group)) // It was here before.
    made.damaged = error{errc::wal_corrupt, "the record that created it is damaged"};
  link_.open(std::move(made), true);
}

void steward::on_round() {
  replicas_.work();
  follow_nodes();
}

void steward::follow_nodes() {
  const auto all = at_.copy.all();
  if (banned_.size() != all->removed.size() && link_.is_loaded())
    for (const auto id : all->removed) // Not before the node has had the chance to hear of it.
      if (!link_.has_member(id) && banned_.insert(id).second)
        caf::anon_send(at_.node.supervisor, node_ban{node_id{id}});
  if (!link_.is_fresh() || all == logged_)
    return;
  const auto before = std::exchange(logged_, all);
  if (!before)
    return;
  if (keeper_ && before->nodes.size() != all->nodes.size())
    keeper_->tend_directory();
  for (const auto& [id, was] : before->nodes) {
    const auto* is = all->find(id);
    if (all->removed.contains(id))
      at_.node.log().info(
        "event=node_removed node=" + std::to_string(id)
        + (id == at_.self() ? R"( action="stop this process and delete its data directory")" : ""));
    else if (is != nullptr && is->state != was.state
             && (was.state != node_state::joining || is->has_joined))
      at_.node.log().info("event=node_" + std::string{to_string(is->state)}
                          + " node=" + std::to_string(id));
  }
}

void steward::give_leads_away() {
  const auto& node = at_.node;
  const auto all = at_.copy.all();
  if (all->find(at_.self()) == nullptr || all->stays(at_.self()) || node.board.led() == 0)
    return;
  // In the order in which the keeper moves the groups, and ahead of it.
  auto left = 1 + node.options.moves_per_second * node.options.tick_ms / 1000;
  size_t looks = 4096;
  node.board.each_after(
    std::exchange(led_cursor_, {}), [&](const std::string& name, const group_gauge& gauge) {
      const auto group = gauge.role == raft::role::leader ? at_.copy.find(name) : nullptr;
      std::vector<uint64_t> heirs;
      for (const auto id : group ? group->voters() : node_set{})
        if (all->stays(id) && is_alive(node, id))
          heirs.push_back(id);
      if (!heirs.empty() && !group->is_moving()) {
        --left;
        const auto heir =
          heirs[rng::mix(group->revision + static_cast<uint64_t>(at_.now_ns())) % heirs.size()];
        at_.within_tick(name,
                        [this, asked = call{name, group->generation, transfer_leadership{heir}}] {
                          at_.ask<outcome>(at_.self(), asked, [](const auto&) {});
                        });
      }
      if (left == 0 || --looks == 0)
        led_cursor_ = name;
      return led_cursor_.empty();
    });
}

} // namespace caucus::cluster
