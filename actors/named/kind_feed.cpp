#include "actors/named/kind_feed.hpp"

namespace caucus {

namespace {

using feed_cursor = std::vector<data::feed_position>;

reply<std::vector<shard_request>> plan_feed_page(const std::string& cursor,
                                                 const std::vector<uint32_t>& hashes) {
  constexpr size_t page_bytes = size_t{2} << 20;
  const auto positions = cursor == "now"      ? feed_cursor(hashes.size())
                         : cursor == "states" ? feed_cursor(hashes.size(), {.listed = ""})
                                              : read_cursor<feed_cursor>(cursor);
  if (!positions)
    return refusal{"invalid_cursor",
                   "a cursor is 'states', 'now', or the whole cursor of an earlier page", 400};
  if (positions->size() != hashes.size())
    return refusal{"cursor_expired",
                   "this cursor belongs to another feed; start again from the present states", 410};
  std::vector<shard_request> requests;
  for (size_t i = 0; i < hashes.size(); ++i)
    requests.push_back(
      {hashes[i], encode_own(own_command::read_feed,
                             data::feed_query{(*positions)[i], page_bytes / hashes.size()})});
  return requests;
}

change_page join_feed_pages(std::vector<data::feed_page> shards) {
  change_page page;
  feed_cursor positions;
  for (auto& shard : shards) {
    std::ranges::move(shard.changes, std::back_inserter(page.changes));
    positions.push_back(shard.end);
    page.has_more = page.has_more || shard.has_more;
  }
  page.cursor = encode_cursor(messaging::encode(positions));
  return page;
}

} // namespace

void read_changes(const kind_ptr& kind, const std::string& cursor, std::chrono::milliseconds wait,
                  const reply_handler<change_page>& done) {
  if (wait.count() < 0 || wait > std::chrono::minutes{1})
    return done(refusal{"invalid_argument", "a request waits for changes for 0 to 60,000 ms", 400});
  const auto on_pages = [kind, wait, done](std::vector<data::feed_page> shards) {
    auto page = join_feed_pages(std::move(shards));
    if (!page.changes.empty() || page.has_more || wait.count() == 0)
      return done(std::move(page));
    const auto pause = std::min(wait, std::chrono::milliseconds{100});
    run_after(kind->system(), pause, [kind, next = page.cursor, left = wait - pause, done] {
      read_changes(kind, next, left, done);
    });
  };
  find_shards(kind, done, [kind, cursor, done, on_pages](const auto& hashes) {
    const auto requests = plan_feed_page(cursor, hashes);
    if (const auto* refused = requests.refused())
      return done(*refused);
    ask_shards<data::feed_page>(kind, requests.value(), done, on_pages);
  });
}

void configure_feed(const kind_ptr& kind, const data::feed_settings& wanted,
                    const reply_handler<data::feed_settings>& done) {
  find_shards(kind, done, [kind, wanted, done](const auto& hashes) {
    ask_shards<data::feed_settings>(
      kind, to_each_shard(hashes, encode_own(own_command::configure_feed, wanted)), done,
      [done](const auto& all) { done(all.front()); });
  });
}

} // namespace caucus
