#pragma once

#include "base/rng.hpp"
#include "caucus/detail/version_scope.hpp"
#include "caucus/state_machine.hpp"

#include <chrono>
#include <string_view>

namespace caucus {

namespace handlers {
class encoded_sender;
}

/// What a handler may know beside its state and its message. In a group of its own, all of it is
/// the same on every replica, except `is_replay`, which must not influence the state. A query gets
/// that of the last command before it.
class context {
public:
  explicit context(const apply_context& of) : of_{of}, random_{seed_of(of)} {}
  /// `position`: of the message in its entry, if that has several.
  context(const apply_context& of, std::string_view name, uint64_t position,
          const version_scope* scope = nullptr)
    : of_{of},
      name_{name},
      scope_{scope},
      random_{position == 0 ? seed_of(of) : rng::mix(seed_of(of) + position)} {}

  /// The name of the named actor, or of the group. Valid until the handler returns.
  [[nodiscard]] std::string_view name() const noexcept { return name_; }

  /// False for a named actor without a state: it has executed no command, or has erased itself.
  [[nodiscard]] bool exists() const noexcept { return exists_; }

  /// The version of the program that the group has switched to: see `replicated_type::version`.
  /// A handler of an existing message acts as before until this has its new number.
  [[nodiscard]] uint32_t version() const noexcept {
    return scope_ == nullptr ? 1 : scope_->version;
  }

  /// Grows with each command of the group or shard. Only messages from other replicated actors
  /// (`effects::tell`) may share one. In a group of its own, it is the command's place in the log.
  [[nodiscard]] uint64_t index() const noexcept { return of_.index.value(); }
  [[nodiscard]] uint64_t term() const noexcept { return of_.term.value(); }
  /// When the leader took the command, by the log: runs evenly and never backwards, and differs
  /// from the wall clock if that was wrong once.
  [[nodiscard]] std::chrono::system_clock::time_point time() const noexcept {
    return std::chrono::system_clock::time_point{
      std::chrono::duration_cast<std::chrono::system_clock::duration>(
        std::chrono::nanoseconds{of_.wall_ns})};
  }
  /// The command was executed before: this replica starts and does again what its log has.
  [[nodiscard]] bool is_replay() const noexcept {
    has_read_replay_ = true;
    return of_.is_replay;
  }
  /// The next random number. Those of a named actor are fit for secrets. In a group of its own they
  /// aren't: who reads the log knows them.
  [[nodiscard]] uint64_t random() const noexcept {
    return draw_ != nullptr ? draw_() : random_.next();
  }
  /// One below `bound`, which isn't 0.
  [[nodiscard]] uint64_t random_below(uint64_t bound) const noexcept {
    return draw_ != nullptr ? rng{draw_()}.below(bound) : random_.below(bound);
  }

  // For whoever executes the command. Null: the group has recorded no version.
  [[nodiscard]] const version_scope* scope() const noexcept { return scope_; }
  [[nodiscard]] const type_versions* type_limits() const noexcept {
    return scope_ == nullptr ? nullptr : &scope_->limits;
  }
  /// Valid while the handler runs. Null outside a replica.
  [[nodiscard]] const handlers::encoded_sender* sender() const noexcept { return sender_; }
  void set_sender(const handlers::encoded_sender* from) noexcept { sender_ = from; }
  void set_exists(bool has_state) noexcept { exists_ = has_state; }
  /// `random` then calls this function.
  void set_random_source(uint64_t (*draw)() noexcept) noexcept { draw_ = draw; }
  void set_random_seed(uint64_t seed) noexcept { random_ = rng{seed}; }
  /// Whether the handler has called `is_replay`, so that its result may differ between replicas.
  [[nodiscard]] bool has_read_replay() const noexcept { return has_read_replay_; }

private:
  /// From the entry alone, and its time too: at the same index other groups draw other numbers, and
  /// nobody knows the next ones before the leader has taken the command.
  static uint64_t seed_of(const apply_context& of) {
    return rng::mix(of.index.value()
                    + rng::mix(of.term.value() + rng::mix(static_cast<uint64_t>(of.wall_ns))));
  }

  apply_context of_;
  std::string_view name_;
  const version_scope* scope_ = nullptr;
  const handlers::encoded_sender* sender_ = nullptr;
  mutable rng random_;
  uint64_t (*draw_)() noexcept = nullptr;
  mutable bool has_read_replay_ = false;
  bool exists_ = true;
};

} // namespace caucus
