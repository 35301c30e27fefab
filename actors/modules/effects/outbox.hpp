#pragma once

#include "actors/modules/common/due_time.hpp"

#include <map>

namespace caucus {

/// The effects of a replicated actor that were asked for and aren't done yet: the same on every
/// replica, so that whoever leads next knows what is left to do.
class outbox {
public:
  /// More messages than this, or more bytes, may not wait: their receivers don't take them.
  static constexpr size_t waiting_max = 10'000;
  static constexpr size_t waiting_bytes_max = size_t{16} << 20;

  /// What the next effect is called.
  [[nodiscard]] uint64_t next_id() const noexcept { return next_id_; }
  [[nodiscard]] bool is_full() const noexcept {
    return waiting_ >= waiting_max || waiting_bytes_ >= waiting_bytes_max;
  }
  [[nodiscard]] std::string first_receiver() const;
  [[nodiscard]] std::vector<uint64_t> timer_ids() const;
  /// No later effect gets a lower id.
  void skip_to(uint64_t id) noexcept { next_id_ = std::max(next_id_, id); }
  void add(effect x);
  /// Adds what was asked for, then removes what was taken back.
  void take(effects& asked);
  /// What had this id, if it is there; it is done, or taken back.
  std::optional<effect> remove(uint64_t id);
  /// Null if it is done, or was taken back.
  [[nodiscard]] const effect* find(uint64_t id) const {
    const auto found = left_.find(id);
    return found == left_.end() ? nullptr : &found->second;
  }
  /// Which actor a watching effect means, unless it knows one already.
  void note_found(uint64_t id, std::string who);
  /// Those after an id, in their order, up to about so many bytes.
  [[nodiscard]] std::vector<effect> after(uint64_t id, size_t bytes_max) const;

  template <class F>
  friend auto inspect(F& f, outbox& x) {
    return f(x.next_id_, x.waiting_, x.waiting_bytes_, x.left_);
  }

private:
  uint64_t next_id_ = 1;
  uint64_t waiting_ = 0; ///< Messages; what waits for its time may do so.
  uint64_t waiting_bytes_ = 0;
  std::map<uint64_t, effect> left_;
};

} // namespace caucus
