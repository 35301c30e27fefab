#pragma once

#include "caucus/detail/handler_table.hpp"
#include "caucus/messages.hpp"

#include <caf/event_based_actor.hpp>

namespace caucus {

/// Stands between a client and a group on other nodes, whose program may be older or newer. It
/// writes arguments again for an older node, and has a newer node write results again. It takes a
/// group's messages, and ends with its client.
class version_adapter final : public caf::event_based_actor {
public:
  version_adapter(caf::actor_config& config, group_actor group, std::span<const handler_row> rows)
    : caf::event_based_actor{config}, group_{std::move(group)}, rows_{rows} {}

  /// Whether any of these messages has a versioned type.
  static bool is_needed(std::span<const handler_row> rows);

  caf::behavior make_behavior() override;
  const char* name() const override { return "version_adapter"; }
  void on_exit() override { group_ = nullptr; }

private:
  using outcomes = std::vector<outcome>;
  /// One batch of commands or queries, until its sender has the answer.
  template <class Batch>
  struct exchange {
    Batch batch;
    caf::response_promise answer;
    int attempts = 0;
  };
  template <class Batch>
  using exchange_ptr = std::shared_ptr<exchange<Batch>>;

  template <class Batch>
  caf::result<outcomes> begin(Batch& batch);
  template <class Batch>
  void forward(const exchange_ptr<Batch>& x);
  template <class Batch>
  void on_outcomes(const exchange_ptr<Batch>& x, outcomes told);
  template <class Batch>
  void convert_results(const exchange_ptr<Batch>& x, outcomes told);
  template <class Batch>
  void convert_arguments(Batch& batch) const;
  /// Asks the node which versions its program reads.
  void learn_limits(const std::function<void()>& then);
  /// The query that makes this result readable; empty if it needs none.
  [[nodiscard]] shared_bytes conversion_of(const shared_bytes& request, const outcome& x) const;

  group_actor group_;
  const std::span<const handler_row> rows_;
  type_versions limits_; ///< Of a node with an older program.
  caf::actor_clock::time_point limits_asked_at_{};
  bool is_refreshing_ = false;
};

} // namespace caucus
