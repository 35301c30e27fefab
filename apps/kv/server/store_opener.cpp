#include "apps/kv/server/store_opener.hpp"

#include "apps/kv/fail.hpp"
#include "apps/kv/watch/watch_hub.hpp"

#include <caucus/reading.hpp>

namespace kv {

namespace {

constexpr std::chrono::milliseconds starting_period{20};
constexpr std::chrono::milliseconds serving_period{250};
/// With a shorter election timeout, the lease clock would write to the log too often.
constexpr std::chrono::milliseconds lease_election_timeout_min{200};

} // namespace

caf::behavior store_opener::make_behavior() {
  local_store_ = caucus::reading(deps_->store, caucus::consistency::local);
  send(this, about_atom_v);
  return {[this](about_atom) {
    on_tick();
    delayed_send(this, has_opened_ || has_reported_delay_ ? serving_period : starting_period,
                 about_atom_v);
  }};
}

void store_opener::on_tick() {
  if (!is_confirmed_ && !deps_->tracker->is_leaderless())
    read_linearizable();
  else if (!has_opened_)
    read(local_store_, is_reading_local_, &store_opener::on_local_read);
  if (has_opened_)
    return close_or_reopen();
  const auto now = client_gate::clock::now();
  deps_->gate->refuse_waiting(now - deps_->request_timeout, catching_up);
}

void store_opener::read(const store_actor& from, bool& is_reading, read_handler on_answer) {
  if (!std::exchange(is_reading, true))
    request(from, caf::infinite, about_atom_v)
      .then(
        [this, &is_reading, on_answer](const store_about& about) {
          is_reading = false;
          (this->*on_answer)(about);
        },
        [&is_reading](const caf::error&) { is_reading = false; });
}

void store_opener::read_linearizable() {
  read(deps_->store, is_reading_linearizable_, &store_opener::on_linearizable_read);
}

/// A new store takes the same steps as an old one, because every log is replayed from version 1.
void store_opener::on_linearizable_read(const store_about& about) {
  const auto wanted = adoption();
  has_old_data_ = !about.has_rules_3 && about.revision > 1;
  // This also makes a restored store skip its old revisions, which clients must not see.
  if (about.identity.id == 0 || about.identity.founding != wanted.founding)
    return adopt(wanted);
  if (!about.has_rules_3)
    return adopt(rules_3_atom_v);
  if (!std::exchange(is_confirmed_, true) && about.election_ms != wanted.election_ms)
    adopt(wanted);
  open(about);
}

/// Without a leader, a node that has had the store's state before serves what it has, unless that
/// would bring old permissions back.
void store_opener::on_local_read(const store_about& about) {
  const bool has_state = about.revision > 1 || about.addresses.contains(deps_->node.id().value());
  const auto origin = deps_->node.origin();
  const bool awaits_revision_skip =
    origin.is_restored && about.identity.founding != origin.founding;
  if (has_state && about.has_rules_3 && !awaits_revision_skip && deps_->tracker->is_member()
      && (has_opened_ || !deps_->has_outdated_users()))
    open(about);
  else
    deps_->gate->refuse_waiting(client_gate::clock::now(),
                                deps_->tracker->is_member() ? no_leader : not_serving);
}

adopt_rules store_opener::adoption() const {
  const auto origin = deps_->node.origin();
  return {.founding = origin.founding,
          .is_restored = origin.is_restored,
          .election_ms = std::max(deps_->election_timeout, lease_election_timeout_min).count()};
}

template <class Command>
void store_opener::adopt(Command command) {
  if (std::exchange(is_adopting_, true))
    return;
  request(deps_->store, caf::infinite, std::move(command))
    .then(
      [this] {
        is_adopting_ = false;
        read_linearizable();
      },
      [this](const caf::error& error) {
        is_adopting_ = false;
        report_delay(error);
      });
}

/// The group refuses the commands of a newer program until all its nodes have run that program.
void store_opener::report_delay(const caf::error& error) {
  if (has_old_data_ && !std::exchange(has_reported_delay_, true))
    warn("the store's data are from an earlier release, and clients wait until they are upgraded. "
         "That needs all nodes: start them, or remove those that are lost ("
         + caucus::render(system(), error) + ")");
}

void store_opener::open(const store_about& about) {
  deps_->tracker->set_cluster_id(about.identity.id);
  if (std::exchange(has_opened_, true))
    return;
  deps_->node.set_not_ready({});
  deps_->gate->open();
}

void store_opener::close_or_reopen() {
  const bool is_member = deps_->tracker->is_member();
  // With a leader, the replica is about to apply the newer users, so the gate only stays closed.
  const bool is_outdated =
    (is_closed_again_ || deps_->tracker->is_leaderless()) && deps_->has_outdated_users();
  const bool must_close = !is_member || is_outdated;
  if (std::exchange(is_closed_again_, must_close) == must_close)
    return;
  send(deps_->watches, watch_close{must_close ? std::optional{not_serving} : std::nullopt});
  if (must_close)
    deps_->gate->close(is_member ? no_leader : not_serving);
  else
    deps_->gate->open();
}

} // namespace kv
