#include "actors/cluster/directory_link.hpp"

#include "caucus/reading.hpp"

#include <caf/send.hpp>

namespace caucus::cluster {

void directory_link::open(persistence::recovered_group stored, bool is_new) {
  const auto described = stored.descriptor;
  first_.mark = described.generation;
  for (const auto& [id, address] : described.members.addresses)
    first_.nodes.emplace(id.value(), to_string(address));
  for (const auto id : described.members.voters)
    first_.voters.insert(id.value());
  // Limits that suit the program's commands may be too low for these.
  replica_host::opening how{directory_table(), at_.node.options, is_new,
                            is_new && !first_.voters.empty()
                              && *first_.voters.begin() == at_.self()};
  for (const auto member : {&node_options::proposal_bytes_max, &node_options::uncommitted_bytes_max,
                            &node_options::waiting_commands_max, &node_options::sessions_max,
                            &node_options::snapshot_entries, &node_options::proposal_timeout_ms})
    how.options.*member = node_options{}.*member;
  how.options.forward_proposals = true;
  how.options.compare_entries = 1'000'000; // It reads all groups.
  how.options.priority = node_options{}.priority;
  how.options.snapshot_log_bytes = uint64_t{4} << 20; // Each node that joins reads the rest.
  auto opened = stored.damaged ? result<void>{*stored.damaged} : at_.host.open_replica(stored, how);
  if (!opened && opened.reason().code == errc::wal_corrupt
      && !at_.node.cluster.all().empty()) { // All others have it.
    stored = {.descriptor = {described.group,
                             described.generation,
                             described.name,
                             replica_uid{described.uid.value() + 1},
                             {}}};
    how.is_new = true;
    opened = at_.host.open_replica(stored, how);
  }
  const auto replica = at_.host.find_replica(described.name, mark());
  gauge_ = at_.node.own_board.find(described.name);
  if (!opened && opened.reason().code != errc::stopping)
    at_.node.log().error("event=directory_not_opened reason=\"" + to_string(opened.reason())
                         + "\"");
  if (!replica.typed || !gauge_)
    return;
  known_commit_ = stored.hard.commit.value();
  handle_ = replica.typed;
  local_ = caf::actor_cast<caf::strong_actor_ptr>(
    reading(caf::actor_cast<directory_actor>(handle_), consistency::local));
  at_.runner->on_commands = [this] { read(); };
  caf::anon_send(caf::actor_cast<group_actor>(replica.group),
                 caf::actor_cast<command_listener>(at_.runner.actor()));
}

bool directory_link::has_member(uint64_t node) const {
  const auto members = gauge_ ? gauge_->members() : nullptr;
  return members && members->is_member(node_id{node});
}

void directory_link::look() {
  const bool works = handle_ && !gauge_->has_failed;
  // A replica that has lost its snapshot gets nowhere without a leader.
  if (!is_loaded_
      && (!works || known_commit_ == 0
          || (gauge_->committed == 0 && ++idle_looks_ > at_.node.options.election_ticks))) {
    is_loaded_ = true;
    tells_.on_all();
  }
  if (!works)
    return;
  read();
  if (!is_fresh_ && gauge_->leader != 0)
    refresh();
}

void directory_link::refresh() {
  if (std::exchange(is_refreshing_, true))
    return;
  const auto founding = at_.node.peers->founding().id.value();
  const bool founds = at_.copy.all()->founding != founding && first_.voters.contains(at_.self());
  send(founds ? caf::make_message(found_cluster{founding, first_.nodes})
              : caf::make_message(revision_query{}),
       [this, founding](const result<uint64_t>& told) {
         is_refreshing_ = false;
         if (!told || at_.copy.all()->founding != founding)
           return;
         is_fresh_ = is_loaded_ = true;
         tells_.on_all();
         tells_.on_round();
       });
}

void directory_link::send(caf::message command, const callback<uint64_t>& done) {
  at_.runner->ask<verdict>(handle_, std::move(command), [this, done](const result<verdict>& told) {
    if (!told || told->code != errc::none)
      return done(told ? error{told->code, told->why} : told.reason());
    if (told->revision <= revision_)
      return done(told->number);
    waiting_.emplace(told->revision, [done, number = told->number] { done(number); });
    read();
  });
}

void directory_link::read() {
  if (is_reading_ || (gauge_->committed == read_commit_ && waiting_.empty()))
    return;
  is_reading_ = true;
  at_.runner->ask<changes>(local_, caf::make_message(next_),
                           [this, commit = gauge_->committed.load()](result<changes> told) {
                             if (told && !told->has_more && !told->are_forgotten
                                 && !next_.after_name)
                               read_commit_ = commit;
                             if (told)
                               take(*told);
                             is_reading_ = false;
                             if (told)
                               read();
                           });
}

void directory_link::take(changes& told) {
  if (told.are_forgotten) { // What changes while all groups are read is asked for afterwards.
    next_ = {told.revision, ""};
    return;
  }
  if (next_.after_name) {
    for (auto& [name, group] : told.groups) {
      gathered_.emplace(name, std::make_shared<const group_record>(*std::move(group)));
      next_.after_name = name;
    }
    if (told.has_more)
      return;
    next_.after_name.reset();
    at_.copy.set(std::move(told.all));
    at_.copy.set(std::exchange(gathered_, {}));
    return tells_.on_all();
  }
  at_.copy.set(std::move(told.all));
  for (auto& [name, group] : told.groups) {
    at_.copy.set(name, group ? std::make_shared<const group_record>(*std::move(group)) : nullptr);
    tells_.on_group(name);
  }
  revision_ = next_.after_revision = told.revision;
  if (read_commit_ >= known_commit_ && !std::exchange(is_loaded_, true))
    tells_.on_all();
  tells_.on_round();
  while (!waiting_.empty() && waiting_.begin()->first <= revision_)
    waiting_.extract(waiting_.begin()).mapped()();
}

void directory_link::close() {
  waiting_.clear();
  handle_ = local_ = nullptr;
}

} // namespace caucus::cluster
