#pragma once

#include "actors/modules/feed/commands.hpp"
#include "actors/named/shard_requests.hpp"

namespace caucus {

struct kind_feed_page {
  std::vector<data::change> changes{};
  std::string cursor{};
  bool has_more = false;
};

struct feed_request {
  std::string cursor;             ///< Can also be `states` or `now`.
  std::chrono::milliseconds wait; ///< While there are no changes, the shards are asked again.
  type_versions known{};          ///< As in `data::feed_query`.
};

void read_changes(const kind_ptr& kind, feed_request request,
                  const reply_handler<kind_feed_page>& done);
/// After a failure, some shards may have the new settings.
void configure_feed(const kind_ptr& kind, const data::feed_settings& wanted,
                    const reply_handler<data::feed_settings>& done);
/// Sets the bytes that each shard keeps, unless they are 0. Needs feature level 15.
void limit_feed(const kind_ptr& kind, uint64_t bytes, const reply_handler<uint64_t>& done);

} // namespace caucus
