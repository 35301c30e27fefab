#pragma once

#include "actors/modules/exports/actor_lines.hpp"
#include "actors/named/shard_requests.hpp"

namespace caucus {

/// What a part of a file needs to know of the parts before it.
struct import_position {
  uint64_t lines = 0;
  std::string unfinished{};    ///< The actor whose state hasn't followed its elements yet.
  uint64_t items = 0;          ///< Of that actor.
  uint64_t timer_bytes = 0;    ///< The same.
  bool is_in_export = false;   ///< An export's first line has come, and its last one hasn't.
  bool has_all_timers = false; ///< The export includes its actors' timers.
  uint64_t export_lines = 0;   ///< The lines of actors in the export so far.
};

template <class F>
auto inspect(F& f, import_position& x) {
  return f(x.lines, x.unfinished, x.items, x.timer_bytes, x.is_in_export, x.has_all_timers,
           x.export_lines);
}

/// Some whole lines of a file, converted.
struct import_block {
  import_position end{};
  std::vector<data::import_item> items{};
  /// For each actor and each key of a map: a hash, and then the number of its line.
  std::vector<uint64_t> identities{};
};

struct import_terms {
  uint64_t proposal_bytes_max = 0;
  bool takes_timers = true;     ///< Feature level 15 is in force.
  bool accepts_partial = false; ///< An export may say that it has left something out.
};

/// A refusal names the line and the field.
reply<import_block> parse_import(const handler_table& table, std::string_view lines,
                                 const import_position& from, const import_terms& terms);

/// By a hash that stands for the shard.
using shard_import_counts = std::map<uint32_t, data::import_counts>;

/// Sends each shard its items, in order. It is safe to repeat after a failure.
void import_items(const kind_ptr& kind, data::import_batch all, uint64_t proposal_bytes_max,
                  const reply_handler<shard_import_counts>& done);

} // namespace caucus
