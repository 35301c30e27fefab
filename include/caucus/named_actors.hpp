#pragma once

// Actors that exist as soon as they are addressed (docs/how-to/use-named-actors.md):
//
//     node->offer_actors<account>();
//     caucus::actor_ref<account> alice = node->actor<account>("alice");

#include "caucus/compat.hpp"
#include "caucus/detail/handle_traits.hpp"
#include "caucus/group_options.hpp"

#include <caf/actor_cast.hpp>

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>

namespace caucus {

/// An actor's name is UTF-8 text of 1 to so many bytes.
inline constexpr size_t actor_name_bytes_max = 512;
/// A command is refused if the state of a named actor would then have more bytes.
inline constexpr size_t actor_state_bytes_max = size_t{1} << 20;
/// The limit for the arguments of a message from one replicated actor to another.
inline constexpr size_t actor_message_bytes_max = size_t{256} << 10;

/// Answers `get(prefix, after, limit)` with the first `limit` names (1 to 1,000) that begin with
/// `prefix` and come behind `after`, in the order of their bytes. A shorter page is the last one.
using name_list_actor =
  interface<caf::result<std::set<std::string>>(caf::get_atom, std::string, std::string, uint32_t)>;

class kind_client;

caf::strong_actor_ptr make_named_handle(const std::shared_ptr<kind_client>& kind,
                                        std::string_view name);
caf::strong_actor_ptr make_name_list(const std::shared_ptr<kind_client>& kind);

/// All named actors of one kind. Copies and handles share their sessions and connections.
/// Thread-safe.
template <class Interface>
class named_actors {
public:
  explicit named_actors(std::shared_ptr<kind_client> kind) : kind_{std::move(kind)} {}

  /// A handle of the actor with this name. Doesn't block, and costs no I/O. If the name is invalid
  /// or the kind doesn't exist, the answer to each request says so.
  [[nodiscard]] handlers::handle_of<Interface> operator[](std::string_view name) const {
    return handlers::to_handle<Interface>(make_named_handle(kind_, name));
  }
  /// Lists the actors that have executed a command, and haven't erased themselves since.
  [[nodiscard]] name_list_actor names() const {
    return caf::actor_cast<name_list_actor>(make_name_list(kind_));
  }

  // Only for an actor class: see `kind_ref`.
  template <auto Member>
  [[nodiscard]] auto search() const {
    return kind_ref<Interface>{(*this)[{}]}.template search<Member>();
  }
  template <class Actor = Interface>
  [[nodiscard]] auto changes(std::string_view cursor, std::chrono::milliseconds wait = {}) const {
    return kind_ref<Actor>{(*this)[{}]}.changes(cursor, wait);
  }

private:
  std::shared_ptr<kind_client> kind_;
};

} // namespace caucus
