#pragma once

#include "actors/data/element_reader.hpp"
#include "actors/modules/common/late_calls.hpp"
#include "actors/modules/common/machine_context.hpp"

namespace caucus::modules {

/// One call of a named actor's handler, which the shard can leave behind if it is late (ADR 0080).
/// From then on the handler reads a copy of its collections, and nothing else of the shard.
class watched_call final : private outcomes::handler_watch::run {
public:
  watched_call(const machine_context& context, const handler_input& input, effects asked)
    : context_{context}, input_{input}, made_{std::move(asked)} {}

  /// Loads the actor, and runs the handler. Throws `run_abandoned` after a late one.
  [[nodiscard]] handler_result execute();

private:
  void call_handler() noexcept;
  void on_detached() override;

  const machine_context& context_; ///< Not for a late thread.
  const handler_input& input_;
  // What a late thread uses is kept alive here.
  const upgrades::terms_ptr terms_ = context_.terms;
  const std::shared_ptr<late_calls> late_calls_ = context_.late;
  const bool has_collections_ = context_.program.model != nullptr;
  data::element_reader reader_{context_.records};
  handler_result made_;
  const uint64_t first_effect_id_ = made_.asked.next_id();

  // Once it is detached.
  late_calls::call_ptr late_;
  records::table_content elements_;

  std::shared_ptr<void> report_;
  int64_t detached_ns_ = 0;
};

} // namespace caucus::modules
