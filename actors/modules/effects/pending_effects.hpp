#pragma once

#include "actors/modules/common/changed_keys.hpp"
#include "actors/modules/dead_letters/dead_letters.hpp"
#include "actors/modules/effects/commands.hpp"
#include "actors/modules/effects/outbox.hpp"

namespace caucus::heads {

inline constexpr modules::head_id effects{8};

} // namespace caucus::heads

namespace caucus::modules {

/// Watches, and messages to ordinary CAF actors, until the leader has carried them out (ADR 0020).
/// Before the group has a layout, timers are here too.
class pending_effects final : public machine_module {
public:
  struct owned_effect {
    std::string actor;
    effect content;

    template <class F>
    friend auto inspect(F& f, owned_effect& x) {
      return f(x.actor, x.content);
    }
  };
  /// What a snapshot has of this module, which keeps no records.
  struct stored_effects {
    outbox waiting;
    std::map<uint64_t, std::string> owners; ///< By the effect's id. Only in a shard.
  };

  pending_effects(machine_context& context, dead_letters& letters);

  void declare(command_table& table) override;
  void declare_copies(copy_table& table) override;
  [[nodiscard]] result<void> admit(const change_set& change) const override;
  void commit(change_set& change) override { take(change.asked, change.call.actor); }
  void count_unexported(std::map<std::string, uint64_t>& counts) const override {
    counts["watches_and_effects"] = head.owners.size();
  }
  void describe_actor(std::string_view actor, nlohmann::json& page) const override;
  void on_restore() override;

  /// What a handler gets as its context, and asks for effects with.
  [[nodiscard]] effects effects_for(const invocation& x) const {
    return {{context_.now, context_.public_name(x.actor), x.position,
             context_.terms ? &context_.terms->scope : nullptr},
            head.waiting.next_id()};
  }
  /// Adds what an actor has asked for, and removes what it has cancelled.
  void take(effects& asked, std::string_view actor);
  /// Nothing if it is done, or was cancelled.
  std::optional<owned_effect> remove(uint64_t id);
  /// Nothing while there is room for more messages.
  [[nodiscard]] std::optional<error> refusal_if_full() const;

  stored_effects head;

private:
  /// The next id, and the effects that have changed.
  using changes = std::pair<uint64_t, changed_items<uint64_t, owned_effect>>;

  [[nodiscard]] std::optional<changes> take_changes();
  void copy(changes taken);
  /// Notes whose the new effects are, and cancels only those of this actor.
  void assign(effects& asked, const std::string& actor);
  void set_owner(uint64_t id, const std::string& actor);
  /// Returns the actor that has asked for the effect.
  std::string forget_owner(uint64_t id);
  result<void> abandon(const abandoned_effects& x);
  bool resend(messaging::envelope letter);

  machine_context& context_;
  dead_letters& letters_;
  std::set<std::pair<std::string, uint64_t>> owned_; ///< `head.owners` by actor.
  changed_keys<uint64_t> changed_{context_.records};
  uint64_t logged_next_id_ = 0;
};

} // namespace caucus::modules
