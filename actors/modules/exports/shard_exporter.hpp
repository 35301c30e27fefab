#pragma once

#include "actors/modules/exports/actor_lines.hpp"
#include "actors/modules/exports/commands.hpp"
#include "actors/tables/record_table.hpp"

#include <list>

namespace caucus {

/// Writes a shard's actors as lines, page by page. An actor that takes several pages is exported as
/// it was at its first one. That copy isn't replicated.
class shard_exporter {
public:
  shard_exporter(const tables::record_store& records, const handler_table& table)
    : records_{records}, table_{table} {}

  reply<data::export_page> read(const data::export_query& query, int64_t now_ns, uint64_t format);
  /// Frees the copies of abandoned exports.
  void expire(int64_t now_ns) {
    copies_.remove_if([now_ns](const auto& x) { return x.expiry_ns < now_ns; });
  }
  void clear() { copies_.clear(); }

private:
  struct actor_copy {
    std::string name;
    std::string state;
    tables::table_content elements{};
    int64_t expiry_ns = 0;
  };
  struct page_writer;

  /// Each of these returns false if the page is full before the actor's end.
  bool add_actor(page_writer& page, std::string_view state,
                 const tables::table_content* elements) const;
  bool continue_actor(page_writer& page, int64_t now_ns);
  void keep_copy(const std::string& name, std::string_view state, int64_t now_ns);

  const tables::record_store& records_;
  const handler_table& table_;
  std::list<actor_copy> copies_;
};

} // namespace caucus
