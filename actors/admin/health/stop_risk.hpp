#pragma once

#include "actors/admin/health/voter_troubles.hpp"
#include "base/result.hpp"
#include "membership/configuration.hpp"

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace caucus {

/// A group as its leader sees it at one moment.
struct led_group {
  struct follower {
    uint64_t match = 0;     ///< How much of the log it has.
    bool is_active = false; ///< It has answered lately.
  };

  std::string name;
  membership::configuration members;
  uint64_t committed = 0;
  uint64_t last = 0;
  std::map<node_id, follower> all{}; ///< The leader, too.
  int64_t time_ms = 0;               ///< By any clock.
};

/// Why a node had better not stop, as far as one group goes.
struct stop_risk {
  /// The worse, the greater: how long the group would be without a majority.
  enum class kind : uint8_t {
    none,
    behind,     ///< Until `nodes` have caught up.
    silent,     ///< Until `nodes` are back.
    leaderless, ///< It has no leader, and may need the node to elect one.
    untold,     ///< `nodes` lead it and don't tell how it is, for `reason`.
    full,       ///< `nodes` have no room for entries.
    stopping,   ///< `nodes` are stopping, too.
    tls, ///< `nodes` take no new connections, for `reason`; empty: a certificate has expired.
    few_voters, ///< Until the node itself is back: the group has only `voters`.
  };

  kind what = kind::none;
  std::string group{};
  std::vector<node_id> nodes{};
  int64_t wait_ms = 0; ///< About so long; 0: unknown.
  uint64_t voters = 0;
  std::string reason{};
};

bool is_worse(const stop_risk& a, const stop_risk& b);

/// What happens to the group if `nodes` stop: one look is enough where the others have all that is
/// committed.
stop_risk look_at(const led_group& now, const std::set<node_id>& nodes);
/// The same with a look from a moment before. Whoever has by now what the leader had then keeps up,
/// however busy the group is; and how fast the others get on says how long they take.
stop_risk look_again(const led_group& before, const led_group& now, const std::set<node_id>& nodes);

/// What one node tells about the groups that it leads, and all of them together.
struct stop_risks {
  uint64_t groups = 0;  ///< In which the node votes.
  uint64_t at_risk = 0; ///< Of them.
  stop_risk worst{};

  /// Of so many groups the same is true.
  void add(stop_risk x, uint64_t groups_alike = 1);
  void add(const stop_risks& x);

  [[nodiscard]] std::string to_json() const;
  static result<stop_risks> read(std::string_view json);
};

struct stop_advice {
  bool may_stop = false;
  std::string why{};
};

struct stop_question {
  node_id node;
  uint64_t groups = 0;  ///< In which it votes, as far as it knows.
  uint64_t led = 0;     ///< Of them it leads so many.
  voter_states peers{}; ///< Those in trouble, as far as it knows.
  int64_t now_ms = 0;
  node_id returned{}; ///< Connected only just before; its program may not have opened its groups.
  std::string certificate_warning{};
  bool has_usable_certificate = true; ///< Otherwise the node couldn't come back.
  std::string zone{};                 ///< All its nodes are to stop, in place of `node`.
};
stop_advice advise(const stop_question& x, const stop_risks& found);

} // namespace caucus
