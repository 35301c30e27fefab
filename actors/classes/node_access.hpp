#pragma once

#include "caucus/node.hpp"

namespace caucus::classes {

/// The functions of `node` for a class that is known only by its definition.
struct node_access {
  static result<void> offer_actors(node& on, const definition& actor, const kind_options& how) {
    return on.offer_named(name_of(actor), table_of(actor), how);
  }
  static result<void> offer(node& on, const definition& actor) {
    return on.offer_kind(name_of(actor), table_of(actor));
  }
  static caf::strong_actor_ptr find_actor(node on, const definition& actor, std::string_view name) {
    return make_named_handle(on.reach_kind(name_of(actor), table_of(actor).rows), name);
  }
  static result<caf::strong_actor_ptr> begin_group(node on, const definition& actor,
                                                   const std::string& name) {
    const group_options how;
    return on.reach(name, &how, table_of(actor).rows);
  }
};

} // namespace caucus::classes
