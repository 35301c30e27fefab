#pragma once

#include "base/endpoint.hpp"
#include "base/ids.hpp"
#include "base/result.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace caucus {

/// The addresses of the node's peers, and when each last connected or disconnected. Thread-safe.
class known_peers {
public:
  struct peer {
    std::vector<endpoint> places; ///< The addresses that are dialled, the likeliest first.
    bool is_connected = false;
    bool was_connected = false; ///< At some time since this node started.
    int64_t since_ns = 0;       ///< By `node_context::lasting_ns`.
    std::string reason{};       ///< Why it isn't connected; empty while nobody knows.
    bool is_refused = false;    ///< One of the two nodes runs and doesn't accept the other.
    bool has_timed_out = false; ///< The connection ended because nothing came through it.
    std::optional<int64_t> clock_offset_ns{}; ///< See `clock_offset`. Known only while connected.
  };
  using table = std::map<node_id, peer>;

  /// How far a wall clock that showed `wall_ns` at `now_ns` is ahead of `lasting_ns`. Absurd times
  /// are cut, so that the difference of two offsets doesn't overflow.
  static int64_t clock_offset(int64_t wall_ns, int64_t now_ns) {
    return std::clamp<int64_t>(wall_ns, 0, INT64_MAX / 2) - now_ns;
  }

  /// All peers that are dialled; others aren't shown.
  void set_places(const std::map<node_id, std::vector<endpoint>>& all, int64_t now_ns) {
    const std::lock_guard guard{mutex_};
    peers_.merge(unnamed_);
    unnamed_.clear();
    for (auto at = peers_.begin(); at != peers_.end();) {
      const auto next = std::next(at);
      if (!all.contains(at->first)) {
        auto gone = peers_.extract(at);
        if (gone.mapped().is_connected)
          unnamed_.insert(std::move(gone));
      }
      at = next;
    }
    for (const auto& [id, places] : all)
      peers_.try_emplace(id, peer{.places = {}, .since_ns = now_ns}).first->second.places = places;
  }
  void note_up(node_id id, int64_t now_ns) {
    const std::lock_guard guard{mutex_};
    auto& x = peers_[id];
    x.is_connected = x.was_connected = true;
    x.since_ns = now_ns;
    x.reason.clear();
    x.is_refused = x.has_timed_out = false;
  }
  void note_clock(node_id id, int64_t wall_ns, int64_t now_ns) {
    const std::lock_guard guard{mutex_};
    if (const auto found = peers_.find(id); found != peers_.end() && found->second.is_connected)
      found->second.clock_offset_ns = clock_offset(wall_ns, now_ns);
  }
  /// Also called for each failed attempt to connect.
  void note_down(node_id id, const error& why, int64_t now_ns) {
    const std::lock_guard guard{mutex_};
    unnamed_.erase(id);
    const auto found = peers_.find(id);
    if (found == peers_.end()) // An unknown node may claim any id.
      return;
    auto& x = found->second;
    if (std::exchange(x.is_connected, false))
      x.since_ns = now_ns;
    x.clock_offset_ns.reset();
    x.reason = why.what;
    x.is_refused = why.code == errc::identity_mismatch || why.code == errc::version_mismatch;
    x.has_timed_out = why.code == errc::timeout;
  }

  [[nodiscard]] std::optional<peer> find(node_id id) const {
    const std::lock_guard guard{mutex_};
    const auto found = peers_.find(id);
    return found == peers_.end() ? std::nullopt : std::optional{found->second};
  }
  [[nodiscard]] table all() const {
    const std::lock_guard guard{mutex_};
    return peers_;
  }

private:
  mutable std::mutex mutex_;
  table peers_;
  /// Peers that are connected, but not dialled yet. A new member connects before this node's log
  /// names it, and `note_up` isn't called a second time.
  table unnamed_;
};

} // namespace caucus
