#pragma once

#include "actors/modules/collections/element_store.hpp"
#include "actors/modules/common/changed_keys.hpp"
#include "actors/modules/imports/commands.hpp"

namespace caucus::data {

/// What has arrived of an actor. Nobody sees it yet.
struct staged_actor {
  uint64_t items = 0;
  bool is_kept = false; ///< The actor exists and stays, so its items are only counted.
  std::map<uint32_t, std::pair<uint64_t, uint64_t>> collections{}; ///< Id and size, by position.
  std::string state{};
};

template <class F>
auto inspect(F& f, staged_actor& x) {
  return f(x.items, x.is_kept, x.collections, x.state);
}

struct import_run {
  int64_t expiry_ns = 0;
  uint64_t last_item = 0;
  type_versions types{};
  import_counts counts{};
  staged_actor staged{};
};

template <class F>
auto inspect(F& f, import_run& x) {
  return f(x.expiry_ns, x.last_item, x.types, x.counts, x.staged);
}

/// The recent imports into a shard. Each item counts once, however often it arrives. Replicated and
/// deterministic.
class import_runs {
public:
  /// Makes a whole actor visible. Gets its last item.
  using installer = std::function<void(const import_item& last, const staged_actor&)>;

  import_runs(const records::record_store& table, element_store& elements)
    : table_{table}, elements_{elements} {}

  reply<import_counts> take(const apply_context& now, import_batch batch, const installer& install);
  [[nodiscard]] int64_t next_expiry_ns() const;
  /// Forgets the runs that expire up to this time, and frees what they have staged.
  void expire(int64_t until_ns);

  using changes = changed_items<uint64_t, import_run>;
  [[nodiscard]] std::optional<changes> take_changes() {
    return changed_.is_empty() ? std::nullopt : std::optional{changed_.take_from(runs_)};
  }
  void copy(changes taken) { copy_items(std::move(taken), runs_); }

  /// Call this before the head of a snapshot is read.
  void reset() { runs_.clear(); }
  template <class F>
  friend auto inspect(F& f, import_runs& x) {
    return f(x.runs_);
  }

private:
  void stage(staged_actor& to, import_item& item);
  void discard(staged_actor& staged);

  const records::record_store& table_;
  element_store& elements_;
  std::map<uint64_t, import_run> runs_;
  changed_keys<uint64_t> changed_{table_};
};

} // namespace caucus::data
