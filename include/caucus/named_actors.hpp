#pragma once

// Actors that exist as soon as they are addressed (docs/how-to/use-named-actors.md):
//
//     node->offer_actors("account", make_account());
//     account_actor alice = node->actor<account_actor>("account", "alice");

#include "caucus/compat.hpp"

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

/// How a kind of named actors is laid out. Only the first offer in a cluster decides.
struct kind_options {
  uint32_t shards = 32;  ///< 1 to 1024 groups, among which the names are divided.
  uint64_t replicas = 0; ///< Of each shard. 0: three, or fewer while the cluster is smaller.
  std::map<std::string, uint64_t> settings{}; ///< Of each shard, as in `group_options`.
};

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
  [[nodiscard]] Interface operator[](std::string_view name) const {
    return caf::actor_cast<Interface>(make_named_handle(kind_, name));
  }
  /// Lists the actors that have executed a command, and haven't erased themselves since.
  [[nodiscard]] name_list_actor names() const {
    return caf::actor_cast<name_list_actor>(make_name_list(kind_));
  }

private:
  std::shared_ptr<kind_client> kind_;
};

} // namespace caucus
