#include "actors/cluster/directory_actor.hpp"

#include "actors/cluster/directory.hpp"
#include "base/assert.hpp"
#include "caucus/replicated.hpp"
#include "caucus/versioned.hpp"

namespace caucus::cluster {

template <class F>
auto inspect(F& f, node_record& x) {
  return versioned<1>(f, "node_record", field("address", x.address), field("state", x.state),
                      field("has_joined", x.has_joined), field("kinds", x.kinds),
                      field("replicas", x.replicas), field("learners", x.learners),
                      field("replicas_before", x.replicas_before));
}
template <class F>
auto inspect(F& f, place& x) {
  return versioned<1>(f, "place", field("node", x.node), field("since", x.since),
                      field("is_arriving", x.is_arriving), field("is_learner", x.is_learner));
}
template <class F>
auto inspect(F& f, group_record& x) {
  return versioned<1>(f, "group_record", field("generation", x.generation),
                      field("revision", x.revision), field("state", x.state),
                      field("replicas", x.replicas), field("configuration", x.configuration),
                      field("places", x.places), field("founders", x.founders),
                      field("wanted", x.wanted), field("settings", x.settings));
}
template <class F>
auto inspect(F& f, roster& x) {
  return versioned<1>(f, "roster", field("founding", x.founding), field("nodes", x.nodes),
                      field("removed", x.removed), field("highest_id", x.highest_id),
                      field("moving", x.moving), field("obstacle", x.obstacle),
                      field("skipped", x.skipped));
}
template <class F>
auto inspect(F& f, directory& x) {
  return versioned<1>(f, "directory", field("revision", x.revision_), field("all", x.all_),
                      field("groups", x.groups_), field("recent", x.recent_),
                      field("forgotten", x.forgotten_));
}
template <class F>
auto inspect(F& f, found_cluster& x) {
  return versioned<1>(f, "found_cluster", field("founding", x.founding), field("nodes", x.nodes));
}
template <class F>
auto inspect(F& f, node_command& x) {
  return versioned<1>(f, "node_command", field("verb", x.verb), field("node", x.node),
                      field("text", x.text), field("kinds", x.kinds));
}
template <class F>
auto inspect(F& f, group_command& x) {
  return versioned<1>(f, "group_command", field("verb", x.verb), field("name", x.name),
                      field("mark", x.mark), field("revision", x.revision),
                      field("replicas", x.replicas), field("configuration", x.configuration),
                      field("nodes", x.nodes), field("silent", x.silent),
                      field("settings", x.settings));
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

handler_table directory_table() {
  return replicated<directory_actor, directory>().by_class().table();
}

shared_bytes to_entry(const found_cluster& x) { return as_logged(x); }
shared_bytes to_entry(const group_command& x) { return as_logged(x); }

} // namespace caucus::cluster
