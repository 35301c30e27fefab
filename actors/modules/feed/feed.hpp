#pragma once

#include "actors/modules/common/machine_module.hpp"
#include "actors/modules/feed/change_feed.hpp"

namespace caucus::heads {

inline constexpr modules::head_id feed{5};

} // namespace caucus::heads

namespace caucus::modules {

/// Records each new state of a shard's actors while the kind's feed is on (ADR 0068).
class feed final : public machine_module {
public:
  explicit feed(machine_context& context) : changes{context.records}, context_{context} {}

  void declare(command_table& table) override;
  void declare_copies(copy_table& table) override { table.add_values(heads::feed, changes); }
  void commit(change_set& change) override;

  data::change_feed changes;

private:
  [[nodiscard]] reply<data::shard_feed_page> read(const data::feed_query& query) const;

  machine_context& context_;
};

} // namespace caucus::modules
