#include "actors/gateway/actor_finder.hpp"

#include "actors/call/envelope.hpp"
#include "actors/named/named_handle.hpp"

namespace caucus::gateway {

namespace {

constexpr size_t placed_name_bytes_max = 255;

/// A name from a request, which may be very long, as an error message shows it.
std::string in_quotes(std::string_view name) {
  return "'" + std::string{name.substr(0, actor_name_bytes_max)} + "'";
}

bool is_closed_group(const cluster::service& service, const std::string& name) {
  const auto known = service.copy().find(name);
  return known && known->state != cluster::group_state::deleting;
}

} // namespace

result<kind_type> actor_finder::type_of(const std::string& kind) const {
  if (kind == own_actors_kind)
    return kind_type::own;
  const error unknown{errc::not_found, "this node knows no kind " + in_quotes(kind)};
  if (kind.contains('/'))
    return unknown;
  if (const auto table = cluster_->find_offered(kind))
    return table->is_sharded ? kind_type::named : kind_type::placed;
  const auto& catalog = cluster_->copy();
  if (catalog.shard_count(kind) != 0)
    return kind_type::named;
  const auto first = catalog.list(kind + "/", "", 1);
  const auto nodes = catalog.all();
  if ((!first.empty() && is_placed(first.front().second->generation))
      || std::ranges::any_of(nodes->nodes,
                             [&](const auto& x) { return x.second.kinds.contains(kind); }))
    return kind_type::placed;
  return unless_catalog_is_unread(unknown);
}

error actor_finder::unless_catalog_is_unread(error unknown) const {
  const auto status = cluster_->copy().status();
  if (status->is_fresh() || (status->is_loaded && status->mark == 0 && is_alone_))
    return unknown;
  return {errc::no_leader, unknown.what + ", but it hasn't read the cluster's catalog yet"};
}

result<addressed_actor> actor_finder::identify(std::string kind, std::string name) const {
  if (kind == own_actors_kind)
    return identify_own(std::move(name));
  auto table = cluster_->find_offered(kind);
  const auto type = !table              ? type_of(kind)
                    : table->is_sharded ? kind_type::named
                                        : kind_type::placed;
  if (!type)
    return type.reason();
  if (*type == kind_type::named) {
    if (const auto valid = check_actor_name(name); !valid)
      return error{errc::invalid_argument, valid.reason().what};
  } else if (name.empty() || kind.size() + 1 + name.size() > placed_name_bytes_max) {
    return error{errc::invalid_argument, "a group's name has 1 to 255 bytes, with its kind"};
  }
  return addressed_actor{std::move(kind), std::move(name), *type, std::move(table)};
}

result<addressed_actor> actor_finder::identify_own(std::string name) const {
  auto found = own_.find(name);
  if (found)
    return addressed_actor{std::string{own_actors_kind}, std::move(name), kind_type::own,
                           std::make_shared<const handler_table>(found->table), found->handle};
  if (found.reason().code != errc::not_found)
    return found.reason();
  if (const auto known = cluster_->copy().find(name);
      known && !is_placed(known->generation) && name != directory_name)
    return error{errc::not_member, "this node's program has no replicated actor " + in_quotes(name)
                                     + " open; ask another node"};
  return unless_catalog_is_unread(
    {errc::not_found, "this node's program has no replicated actor " + in_quotes(name)});
}

void actor_finder::reach(const addressed_actor& actor, const target_callback& done) {
  const auto rows = actor.table ? actor.table->rows : std::span<const handler_row>{};
  switch (actor.type) {
    case kind_type::own: return done(actor_target{actor.own_handle});
    case kind_type::placed: return reach_placed(actor.kind + "/" + actor.name, rows, done);
    case kind_type::named:
      return find_named_target(cluster_->reach_kind(actor.kind, rows), named_prefix(actor.name),
                               hash_actor_name(actor.name), done);
  }
}

void actor_finder::reach_placed(const std::string& group, std::span<const handler_row> rows,
                                const target_callback& done) {
  const auto known = cluster_->copy().find(group);
  if (known && known->state == cluster::group_state::open && is_placed(known->generation))
    return done(handle_of(group, known->incarnation(), rows));
  // The copy may be behind, so only the catalog can say that there is no such group.
  cluster_->submit(cluster::lookup{group}, [self = shared_from_this(), group, rows,
                                            done](const result<uint64_t>& found) {
    if (found && is_placed(*found))
      done(self->handle_of(group, *found, rows));
    else if (found)
      done(error{errc::not_found, in_quotes(group) + " isn't a placed group"});
    else if (found.reason().code == errc::no_such_group && !is_closed_group(*self->cluster_, group))
      done(error{errc::not_found, found.reason().what});
    else
      done(error{errc::no_leader, found.reason().what});
  });
}

result<actor_target> actor_finder::handle_of(const std::string& group, uint64_t incarnation,
                                             std::span<const handler_row> rows) {
  recent_map<cached_handle>::entries evicted; // Its handles end outside the lock.
  const std::lock_guard guard{mutex_};
  if (is_closed_)
    return error{errc::stopping, "the node is stopping; ask another one"};
  auto& cached = handles_.find_or_add(group, &evicted);
  if (cached.incarnation != incarnation || cached.rows != rows.data())
    cached = {incarnation, rows.data(), cluster_->make_handle(group, incarnation, rows)};
  return actor_target{cached.handle};
}

void actor_finder::close() {
  const std::lock_guard guard{mutex_};
  is_closed_ = true;
  handles_.clear();
}

} // namespace caucus::gateway
