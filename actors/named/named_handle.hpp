#pragma once

#include "actors/named/kind_client.hpp"
#include "actors/replicated/handles/actor_target.hpp"
#include "actors/replicated/handles/reading_handle.hpp"

namespace caucus {

/// What users hold of a named actor. It passes each request to the client of the actor's shard, on
/// the sender's thread. Thread-safe.
class named_handle final : public mailboxless_actor, public reading_source {
public:
  struct target {
    std::string prefix{}; ///< Of each request's bytes. It has the actor's name.
    uint32_t hash = 0;    ///< Selects the shard.
    reading_terms terms{};
    const handler_row* only_row = nullptr; ///< Takes the place of the kind's interface.
    std::string objection{};               ///< To the name; then every request is refused.
  };

  static caf::strong_actor_ptr make(std::shared_ptr<kind_client> kind, target to);
  named_handle(caf::actor_config& config, std::shared_ptr<kind_client> kind, target to)
    : mailboxless_actor{config}, kind_{std::move(kind)}, to_{std::move(to)} {}

  const char* name() const override { return "named_actor"; }
  [[nodiscard]] caf::strong_actor_ptr reading(reading_terms terms) const override;
  [[nodiscard]] const std::shared_ptr<kind_client>& kind() const noexcept { return kind_; }
  /// Calls `done` on any thread, once the kind's shards are known.
  void find_target(const target_callback& done) const;

private:
  void handle(caf::mailbox_element_ptr element, spelling::run_queue* host) override;
  void pass_on(caf::mailbox_element& request, const handler_row& row);

  const std::shared_ptr<kind_client> kind_;
  const target to_;
};

/// The same as `named_handle::find_target`, for a valid name's prefix and hash.
void find_named_target(const std::shared_ptr<kind_client>& kind, std::string prefix, uint32_t hash,
                       const target_callback& done);

} // namespace caucus
