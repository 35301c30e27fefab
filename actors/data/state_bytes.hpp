#pragma once

#include "caucus/detail/handler_table.hpp"

namespace caucus {

/// Reads a state from bytes in memory. Throws `unreadable_command` if this program can't.
inline void load_state(const state_operations& of, void* state, std::string_view bytes) {
  class whole_source final : public archive_source {
  public:
    explicit whole_source(std::string_view all) : rest_{all} {}
    caf::error give(std::string& to) override {
      to.append(std::exchange(rest_, {}));
      return {};
    }

  private:
    std::string_view rest_;
  };
  whole_source source{bytes};
  if (const auto failed = of.load(state, source))
    throw unreadable_command{"this program can't read an actor's state: " + to_string(failed)};
}

} // namespace caucus
