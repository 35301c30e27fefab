#pragma once

#include "actors/named/shard_requests.hpp"

namespace caucus {

struct change_page {
  std::vector<data::change> changes{};
  std::string cursor{};
  bool has_more = false;
};

/// Reads the next changes of all shards. `cursor` can also be `states` or `now`. While there are no
/// changes, it asks again until `wait` has passed.
void read_changes(const kind_ptr& kind, const std::string& cursor, std::chrono::milliseconds wait,
                  const reply_handler<change_page>& done);
/// After a failure, some shards may have the new settings.
void configure_feed(const kind_ptr& kind, const data::feed_settings& wanted,
                    const reply_handler<data::feed_settings>& done);

} // namespace caucus
