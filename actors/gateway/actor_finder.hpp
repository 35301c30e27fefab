#pragma once

#include "actors/cluster/service.hpp"
#include "actors/gateway/open_streams.hpp"
#include "actors/gateway/page_budget.hpp"
#include "actors/replicated/handles/actor_target.hpp"
#include "base/recent_map.hpp"

namespace caucus::gateway {

enum class kind_type : uint8_t { named, placed, own };

/// An actor from `spawn_replicated`.
struct own_actor {
  caf::strong_actor_ptr handle; ///< A `typed_handle`.
  handler_table table;
};

/// How the node finds the actors that its program has opened itself.
struct own_actors {
  /// `not_found`: neither the program nor the node's log knows the name.
  std::function<result<own_actor>(const std::string& name)> find;
  /// In order, those that begin with `prefix` and come behind `after`.
  std::function<std::vector<std::string>(const std::string& prefix, const std::string& after,
                                         size_t limit)>
    list;
};

/// What KIND and NAME in a path stand for.
struct addressed_actor {
  std::string kind;
  std::string name;
  kind_type type = kind_type::own;
  /// Null if this node's program doesn't offer the kind.
  std::shared_ptr<const handler_table> table{};
  caf::strong_actor_ptr own_handle{};
};

/// Finds named actors, placed groups and the program's own actors by kind and name. Only the error
/// `not_found` says that something doesn't exist. Thread-safe; callbacks run on any thread.
class actor_finder : public std::enable_shared_from_this<actor_finder> {
public:
  /// `is_alone`: the node was started without other nodes.
  actor_finder(std::shared_ptr<cluster::service> cluster, own_actors own, bool is_alone)
    : cluster_{std::move(cluster)}, own_{std::move(own)}, is_alone_{is_alone} {}

  [[nodiscard]] result<kind_type> type_of(const std::string& kind) const;
  [[nodiscard]] result<addressed_actor> identify(std::string kind, std::string name) const;
  void reach(const addressed_actor& actor, const target_callback& done);
  /// Lets go of all handles, so that their clients end.
  void close();
  [[nodiscard]] const std::shared_ptr<open_streams>& streams() const noexcept { return streams_; }
  [[nodiscard]] const std::shared_ptr<page_budget>& pages() const noexcept { return pages_; }

  [[nodiscard]] cluster::service& cluster() const noexcept { return *cluster_; }
  [[nodiscard]] const own_actors& own() const noexcept { return own_; }

private:
  struct cached_handle {
    uint64_t incarnation = 0;
    const handler_row* rows = nullptr;
    caf::strong_actor_ptr handle{};
  };
  static constexpr size_t handles_kept = 8192;

  [[nodiscard]] result<addressed_actor> identify_own(std::string name) const;
  /// Turns `not_found` into an error that invites a retry, if other nodes may know better.
  [[nodiscard]] error unless_catalog_is_unread(error unknown) const;
  void reach_placed(const std::string& group, std::span<const handler_row> rows,
                    const target_callback& done);
  result<actor_target> handle_of(const std::string& group, uint64_t incarnation,
                                 std::span<const handler_row> rows);

  const std::shared_ptr<cluster::service> cluster_;
  const own_actors own_;
  const bool is_alone_;
  const std::shared_ptr<open_streams> streams_ = std::make_shared<open_streams>();
  const std::shared_ptr<page_budget> pages_ = std::make_shared<page_budget>();
  std::mutex mutex_;                                ///< Guards what follows.
  recent_map<cached_handle> handles_{handles_kept}; ///< Of placed groups.
  bool is_closed_ = false;
};

} // namespace caucus::gateway
