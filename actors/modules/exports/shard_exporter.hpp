#pragma once

#include "actors/modules/exports/actor_lines.hpp"
#include "actors/modules/exports/commands.hpp"
#include "actors/records/record_table.hpp"

#include <list>

namespace caucus {

/// Writes a shard's actors as lines, page by page. An actor that takes several pages is exported as
/// it was at its first one. That copy isn't replicated.
class shard_exporter {
public:
  struct request {
    data::export_query query;

    uint64_t format = 0;
    bool with_timers = false;
    bool has_timers = false; ///< Whether the shard has timers now. An older copy may differ.
    std::map<std::string, uint64_t> left_out{}; ///< By the other modules.
  };

  shard_exporter(const records::record_store& records, const handler_table& table)
    : records_{records}, table_{table} {}

  reply<data::checked_export_page> read(request asked);
  [[nodiscard]] bool has_copies() const noexcept { return !copies_.empty(); }
  /// Frees those that no page has needed since the last call.
  void drop_unused_copies() {
    copies_.remove_if([](auto& x) { return !std::exchange(x.is_used, false); });
  }
  void clear() { copies_.clear(); }

private:
  struct actor_copy {
    std::string name;
    std::string state;
    records::table_content elements{}; ///< With its timers.
    uint64_t hash = 0;                 ///< See `export_position::state_hash`.
    bool is_used = true;
  };
  struct page_writer;

  /// Each of these returns false if the page is full before the actor's end.
  bool add_actor(page_writer& page, std::string_view state,
                 const records::table_content* elements) const;
  bool add_timers(page_writer& page, const records::table_content* copy) const;
  bool continue_actor(page_writer& page);
  /// Returns its hash.
  uint64_t keep_copy(const page_writer& page, std::string_view state);

  const records::record_store& records_;
  const handler_table& table_;
  std::list<actor_copy> copies_;
};

} // namespace caucus
