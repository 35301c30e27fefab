#include "apps/kv/server/store_opener.hpp"

#include "apps/kv/watch/watch_hub.hpp"
#include "base/feature_level.hpp"

#include <caucus/reading.hpp>

#include <iostream>

namespace kv {

namespace {

constexpr std::chrono::milliseconds starting_period{20};
constexpr std::chrono::milliseconds serving_period{250};
/// Shorter election timeouts would make the leases' clock write too often.
constexpr std::chrono::milliseconds lease_election_min{200};

} // namespace

caf::behavior store_opener::make_behavior() {
  own_ = caucus::reading(with_->store, caucus::consistency::local);
  send(this, about_atom_v);
  return {[this](about_atom) {
    on_tick();
    delayed_send(this, has_opened_ ? serving_period : starting_period, about_atom_v);
  }};
}

void store_opener::on_tick() {
  const bool has_level = with_->node.feature_level() >= caucus::feature_level::store_rules;
  const bool is_leaderless = with_->news->is_leaderless();
  if (!is_leaderless && (!has_opened_ || (!has_rules_ && has_level)))
    read_fresh();
  else if (!has_opened_ || !with_->news->has_rules_2()) // Another node may have the level first.
    read_stale();
  if (has_opened_)
    return follow_membership();
  const auto now = client_gate::clock::now();
  with_->gate->refuse_waiting(now - with_->request_timeout, catching_up);
}

void store_opener::read_fresh() {
  if (!std::exchange(is_reading_, true))
    request(with_->store, caf::infinite, about_atom_v)
      .then(
        [this](const store_about& about) {
          is_reading_ = false;
          on_fresh(about);
        },
        [this](const caf::error&) { is_reading_ = false; });
}

void store_opener::read_stale() {
  if (!std::exchange(is_reading_stale_, true))
    request(own_, caf::infinite, about_atom_v)
      .then(
        [this](const store_about& about) {
          is_reading_stale_ = false;
          on_stale(about);
        },
        [this](const caf::error&) { is_reading_stale_ = false; });
}

/// After a linearizable read.
void store_opener::on_fresh(const store_about& about) {
  const auto origin = with_->node.origin();
  const bool is_of_this_cluster = about.identity.founding == origin.founding;
  if (about.has_rules_2() && is_of_this_cluster) {
    if (!std::exchange(has_rules_, true)
        && about.election_ms != std::max(with_->election_timeout, lease_election_min).count())
      adopt();
    return open(about);
  }
  // Only new nodes can have read a backup with version 2.
  if (about.has_rules_2() || with_->node.feature_level() >= caucus::feature_level::store_rules) {
    adopt();
    // No client may see the revisions of a restored store, nor the provisional id of a new one. If
    // the command can't be written, the others serve without it after a while.
    if (about.has_rules_2() || origin.is_restored)
      return;
  }
  fresh_since_ = fresh_since_.value_or(clock().now());
  const bool is_new = about.revision == 1 || origin.is_restored;
  if (!is_new || clock().now() - *fresh_since_ >= with_->election_timeout)
    open(about);
}

/// Without a leader, a node that has had the state serves what it has.
void store_opener::on_stale(const store_about& about) {
  const bool has_state = about.revision > 1 || about.addresses.contains(with_->node.id().value());
  const auto origin = with_->node.origin();
  const bool awaits_rules = origin.is_restored && about.identity.founding != origin.founding;
  if (has_state && !awaits_rules && with_->news->is_member())
    open(about);
  else
    with_->gate->refuse_waiting(client_gate::clock::now(),
                                with_->news->is_member() ? no_leader : not_serving);
}

void store_opener::adopt() {
  if (std::exchange(is_adopting_, true))
    return;
  const auto origin = with_->node.origin();
  request(with_->store, caf::infinite,
          adopt_rules{.founding = origin.founding,
                      .is_restored = origin.is_restored,
                      .election_ms = std::max(with_->election_timeout, lease_election_min).count()})
    .then(
      [this] {
        is_adopting_ = false;
        read_fresh();
      },
      [this](const caf::error&) { is_adopting_ = false; });
}

void store_opener::open(const store_about& about) {
  if (about.has_rules_2())
    with_->news->hear(about.identity);
  if (std::exchange(has_opened_, true))
    return;
  if (!about.has_rules_2() && with_->node.origin().is_restored)
    std::cerr << "caucus-kv: this store was restored, and may repeat revisions until all its nodes "
                 "run this release and are connected"
              << std::endl;
  with_->node.set_not_ready({});
  with_->gate->open();
}

void store_opener::follow_membership() {
  const bool is_out = !with_->news->is_member();
  if (std::exchange(is_closed_again_, is_out) == is_out)
    return;
  send(with_->watches, watch_close{is_out ? std::optional{not_serving} : std::nullopt});
  if (is_out)
    with_->gate->close(not_serving);
  else
    with_->gate->open();
}

} // namespace kv
