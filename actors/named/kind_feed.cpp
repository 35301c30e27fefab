#include "actors/named/kind_feed.hpp"

namespace caucus {

namespace {

constexpr size_t feed_page_bytes = size_t{2} << 20;
/// Each can exceed its share of the page by one state.
constexpr size_t feed_shards_at_once = 32;

/// Asks the shards in turns, until the page is full or all have answered.
class feed_reader : public std::enable_shared_from_this<feed_reader> {
public:
  feed_reader(kind_ptr kind, feed_request request, reply_handler<kind_feed_page> done)
    : kind_{std::move(kind)}, request_{std::move(request)}, done_{std::move(done)} {}

  void start(const std::vector<uint32_t>& hashes) {
    hashes_ = hashes;
    if (request_.cursor == "now")
      positions_.resize(hashes.size());
    else if (request_.cursor == "states")
      positions_.resize(hashes.size(), {.listed = ""});
    else if (const auto read =
               read_cursor<std::pair<uint32_t, decltype(positions_)>>(request_.cursor))
      std::tie(next_shard_, positions_) = *read;
    else
      return done_(refusal{"invalid_cursor",
                           "a cursor is 'states', 'now', or the whole cursor of an earlier page",
                           400});
    if (positions_.size() != hashes.size() || next_shard_ >= hashes.size())
      return done_(refusal{"cursor_expired",
                           "this cursor belongs to another feed; discard your copy, and start from "
                           "the cursor 'states'",
                           410});
    ask();
  }

private:
  void ask() {
    std::vector<shard_request> requests;
    while (requests.size() < std::min(feed_shards_at_once, hashes_.size() - answered_)) {
      const auto shard = (next_shard_ + requests.size()) % hashes_.size();
      requests.push_back(
        {hashes_[shard],
         encode_own(commands::read_feed,
                    data::feed_query{positions_[shard], feed_page_bytes / feed_shards_at_once,
                                     request_.known})});
    }
    ask_shards<data::shard_feed_page>(kind_, requests, done_,
                                      std::bind_front(&feed_reader::take, shared_from_this()));
  }

  void take(std::vector<data::shard_feed_page> shards) {
    for (auto& shard : shards) {
      for (auto& change : shard.changes) {
        bytes_ += sizeof change + change.actor.size() + (change.state ? change.state->size() : 0);
        page_.changes.push_back(std::move(change));
      }
      page_.has_more = page_.has_more || shard.has_more;
      positions_[next_shard_] = shard.end;
      next_shard_ = (next_shard_ + 1) % static_cast<uint32_t>(hashes_.size());
    }
    answered_ += shards.size();
    if (answered_ < hashes_.size() && bytes_ < feed_page_bytes)
      return ask();
    page_.has_more = page_.has_more || answered_ < hashes_.size();
    page_.cursor = encode_cursor(messaging::encode(next_shard_, positions_));
    if (!page_.changes.empty() || page_.has_more || request_.wait.count() == 0)
      return done_(std::move(page_));
    const auto pause = std::min(request_.wait, std::chrono::milliseconds{100});
    request_.wait -= pause;
    answered_ = 0;
    run_after(kind_->system(), pause, std::bind_front(&feed_reader::ask, shared_from_this()));
  }

  kind_ptr kind_;
  feed_request request_;
  reply_handler<kind_feed_page> done_;
  std::vector<uint32_t> hashes_;
  std::vector<data::feed_position> positions_;
  uint32_t next_shard_ = 0;
  size_t answered_ = 0;
  size_t bytes_ = 0;
  kind_feed_page page_;
};

/// Each shard answers with what is in force now.
template <class Setting>
void change_all_shards(const kind_ptr& kind, own_command command, const Setting& wanted,
                       const reply_handler<Setting>& done) {
  find_shards(kind, done, [=](const auto& hashes) {
    ask_shards<Setting>(kind,
                        to_each_shard(hashes, encode_own(command, wanted), request_type::command),
                        done, [done](const auto& all) { done(all.front()); });
  });
}

} // namespace

void read_changes(const kind_ptr& kind, feed_request request,
                  const reply_handler<kind_feed_page>& done) {
  if (request.wait.count() < 0 || request.wait > std::chrono::minutes{1})
    return done(refusal{"invalid_argument", "a request waits for changes for 0 to 60,000 ms", 400});
  find_shards(kind, done,
              std::bind_front(&feed_reader::start,
                              std::make_shared<feed_reader>(kind, std::move(request), done)));
}

void configure_feed(const kind_ptr& kind, const data::feed_settings& wanted,
                    const reply_handler<data::feed_settings>& done) {
  change_all_shards(kind, commands::configure_feed, wanted, done);
}

void limit_feed(const kind_ptr& kind, uint64_t bytes, const reply_handler<uint64_t>& done) {
  change_all_shards(kind, commands::limit_feed, bytes, done);
}

} // namespace caucus
