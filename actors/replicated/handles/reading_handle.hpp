#pragma once

#include "actors/replicated/handles/typed_handle.hpp"

namespace caucus {

/// A handle that makes its own variants for `caucus::reading`.
class reading_source {
public:
  [[nodiscard]] virtual caf::strong_actor_ptr reading(reading_terms terms) const = 0;

protected:
  ~reading_source() = default;
};

/// Another way to a replicated actor's handle, which says how its queries are to be answered.
/// Thread-safe, without a mailbox.
class reading_handle final : public mailboxless_actor {
public:
  /// `of`: a `typed_handle`.
  reading_handle(caf::actor_config& cfg, caf::strong_actor_ptr of, reading_terms terms)
    : mailboxless_actor{cfg}, of_{std::move(of)}, terms_{terms} {}
  ~reading_handle() override;

  const char* name() const override { return "reading"; }

  [[nodiscard]] const caf::strong_actor_ptr& original() const noexcept { return of_; }

private:
  void handle(caf::mailbox_element_ptr element, spelling::run_queue* host) override;
  const caf::strong_actor_ptr of_;
  const reading_terms terms_;
};

} // namespace caucus
