#include "actors/cluster/catalog_actors/catalog_actor.hpp"

#include "actors/cluster/catalog/catalog.hpp"
#include "base/assert.hpp"
#include "caucus/replicated.hpp"
#include "caucus/versioned.hpp"

namespace caucus::cluster {

namespace {

/// Saves a type in version `needed`, the lowest that has all its values. Nodes of release 0.3.0
/// must read the commands, and get the same bytes for the state, because replicas compare those.
template <uint32_t Newest, class F, class... Fields>
auto lowest_version(F& f, const char* name, uint32_t needed, Fields... fields) {
  if constexpr (spelling::is_saving<F>)
    CAUCUS_ASSERT_MSG(needed <= Newest, name);
  if constexpr (spelling::is_saving<F> && Newest > 1)
    if (needed < Newest)
      return lowest_version<Newest - 1>(f, name, needed, fields...);
  return versions::inspect_fields<Newest, false>(f, name, fields...);
}

} // namespace

template <class F>
auto inspect(F& f, storage_record& x) {
  return versioned<1>(f, "storage_record", field("id", x.id), field("version", x.version),
                      field("is_full", x.is_full));
}
template <class F>
auto inspect(F& f, node_traits& x) {
  return versioned<1>(f, "node_traits", field("zone", x.zone),
                      field("is_short_of_space", x.is_short_of_space),
                      field("defers_upgrades", x.defers_upgrades));
}
template <class F>
auto inspect(F& f, node_record& x) {
  const bool needs_2 = x.storage != storage_record{} || x.absence != node_absence::none;
  return lowest_version<3>(
    f, "node_record",
    x.traits != node_traits{} ? 3
    : needs_2                 ? 2
                              : 1,
    field("address", x.address), field("state", x.state), field("has_joined", x.has_joined),
    field("kinds", x.kinds), field("replicas", x.replicas), field("learners", x.learners),
    field("replicas_before", x.replicas_before), since<2>("storage", x.storage),
    since<2>("absence", x.absence), since<3>("traits", x.traits));
}
template <class F>
auto inspect(F& f, place& x) {
  return lowest_version<2>(
    f, "place", x.state != replica_state::intact || x.founder_storage != 0 ? 2 : 1,
    field("node", x.node), field("since", x.since), field("is_arriving", x.is_arriving),
    field("is_learner", x.is_learner), since<2>("state", x.state),
    since<2>("founder_storage", x.founder_storage));
}
template <class F>
auto inspect(F& f, group_history& x) {
  return versioned<1>(f, "group_history", field("phase", x.phase),
                      field("founded_at", x.founded_at), field("recovered_at", x.recovered_at),
                      field("is_unverified", x.is_unverified));
}
template <class F>
auto inspect(F& f, group_record& x) {
  const uint32_t needed = !x.chosen.empty() ? 3 : x.history != group_history{} ? 2 : 1;
  return lowest_version<3>(
    f, "group_record", needed, field("generation", x.generation), field("revision", x.revision),
    field("state", x.state), field("replicas", x.replicas), field("configuration", x.configuration),
    field("places", x.places), field("founders", x.founders), field("wanted", x.wanted),
    field("settings", x.settings), since<2>("history", x.history), since<3>("chosen", x.chosen));
}
template <class F>
auto inspect(F& f, kind_settings& x) {
  return versioned<1>(f, "kind_settings", field("replicas", x.replicas),
                      field("settings", x.settings));
}
template <class F>
auto inspect(F& f, stop_reservation& x) {
  return versioned<1>(f, "stop_reservation", field("storage", x.storage), field("boot", x.boot),
                      field("duration_ms", x.duration_ms), field("number", x.number));
}
template <class F>
auto inspect(F& f, issuer_record& x) {
  return versioned<1>(f, "issuer_record", field("issuer", x.issuer),
                      field("user_claim", x.user_claim));
}
template <class F>
auto inspect(F& f, node_list& x) {
  // A restored catalog has its issuer before it has reached format 6.
  const uint32_t needed = x.users.issuer.empty() ? x.format : std::max(x.format, 6U);
  return lowest_version<7>(
    f, "node_list", x.calls_held_at != 0 ? 7 : needed, field("founding", x.founding),
    field("nodes", x.nodes), field("removed", x.removed), field("highest_id", x.highest_id),
    field("moving", x.moving), field("obstacle", x.obstacle), field("skipped", x.skipped),
    since<2>("format", x.format), since<2>("repairing", x.repairing),
    since<2>("deleting", x.deleting), since<2>("deleted_after_adoption", x.deleted_after_adoption),
    since<3>("is_balance_paused", x.is_balance_paused), since<3>("kind_defaults", x.kind_defaults),
    since<4>("reservations", x.reservations), since<4>("last_reservation", x.last_reservation),
    since<5>("paused_destinations", x.paused_destinations),
    since<5>("calls_released_at", x.calls_released_at), since<6>("users", x.users),
    since<6>("undeclared_nodes", x.undeclared_nodes), since<7>("calls_held_at", x.calls_held_at));
}
template <class F>
auto inspect(F& f, catalog& x) {
  return versioned<1>(f, "catalog", field("revision", x.revision_), field("all", x.all_),
                      field("groups", x.groups_), field("recent", x.recent_),
                      field("forgotten", x.forgotten_));
}
template <class F>
auto inspect(F& f, found_cluster& x) {
  return versioned<1>(f, "found_cluster", field("founding", x.founding), field("nodes", x.nodes));
}
template <class F>
auto inspect(F& f, node_command& x) {
  const uint32_t needed = x.verb >= node_verb::declare_issuer ? 6 : 5;
  return lowest_version<6>(f, "node_command", needed, field("verb", x.verb), field("node", x.node),
                           field("text", x.text), field("kinds", x.kinds),
                           since<2>("storage", x.storage), since<3>("traits", x.traits),
                           since<4>("reservation", x.reservation), since<6>("users", x.users));
}
template <class F>
auto inspect(F& f, replica_report& x) {
  return versioned<1>(f, "replica_report", field("name", x.name),
                      field("incarnation", x.incarnation), field("since", x.since),
                      field("state", x.state));
}
template <class F>
auto inspect(F& f, replica_reports& x) {
  return versioned<1>(f, "replica_reports", field("node", x.node), field("storage", x.storage),
                      field("replicas", x.replicas));
}
template <class F>
auto inspect(F& f, catalog_recovered& x) {
  return versioned<1>(f, "catalog_recovered", field("gone", x.gone));
}
template <class F>
auto inspect(F& f, group_command& x) {
  return lowest_version<5>(
    f, "group_command", x.omits_unheard ? 5 : 4, field("verb", x.verb), field("name", x.name),
    field("mark", x.mark), field("revision", x.revision), field("replicas", x.replicas),
    field("configuration", x.configuration), field("nodes", x.nodes), field("silent", x.silent),
    field("settings", x.settings), since<2>("unset", x.unset),
    since<2>("replaces_nodes", x.replaces_nodes), since<4>("holds_calls", x.holds_calls),
    since<5>("omits_unheard", x.omits_unheard));
}
template <class F>
auto inspect(F& f, member_report& x) {
  return versioned<1>(f, "member_report", field("name", x.name), field("generation", x.generation),
                      field("configuration", x.configuration), field("voters", x.voters),
                      field("learners", x.learners));
}
template <class F>
auto inspect(F& f, member_reports& x) {
  return versioned<1>(f, "member_reports", field("groups", x.groups),
                      field("addresses", x.addresses));
}
template <class F>
auto inspect(F& f, verdict& x) {
  return versioned<1>(f, "verdict", field("code", x.code), field("why", x.why),
                      field("number", x.number), field("revision", x.revision));
}
template <class F>
auto inspect(F& f, revision_query&) {
  return spelling::each(f);
}
template <class F>
auto inspect(F& f, changes_query& x) {
  return spelling::each(f, x.after_revision, x.after_name);
}
template <class F>
auto inspect(F& f, changes& x) {
  return spelling::each(f, x.revision, x.are_forgotten, x.has_more, x.all, x.groups);
}

namespace {

template <class Command>
shared_bytes as_logged(const Command& x) {
  std::string bytes;
  const auto failed =
    archive_writer{bytes}(handlers::hash_of(handlers::name_of_type<Command>()), x);
  CAUCUS_ASSERT(!failed);
  return shared_bytes::copy_of(bytes);
}

} // namespace

handler_table catalog_table() { return replicated<catalog_actor, catalog>().by_class().table(); }

shared_bytes to_entry(const found_cluster& x) { return as_logged(x); }
shared_bytes to_entry(const node_command& x) { return as_logged(x); }
shared_bytes to_entry(const group_command& x) { return as_logged(x); }
shared_bytes to_entry(const catalog_recovered& x) { return as_logged(x); }

} // namespace caucus::cluster
