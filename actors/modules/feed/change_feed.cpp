#include "actors/modules/feed/change_feed.hpp"

#include "actors/data/actor_records.hpp"
#include "caucus/detail/classes/dialect.hpp"

namespace caucus::data {

namespace {

struct stored_change {
  uint64_t history = 0;
  int64_t time_ns = 0;
  change content{};
  uint64_t offset = 0; ///< The bytes of all earlier changes. Release 0.3.0 has counted none.
};

stored_change decode_change(std::string_view bytes) {
  stored_change x;
  archive_reader from{bytes};
  if (from(x.history, x.time_ns, x.content) || (!from.at_end() && from(x.offset)))
    throw std::runtime_error{"a change of the feed doesn't decode"};
  return x;
}

std::string key_of_change(uint64_t number) {
  return messaging::make_key(key_spaces::change, number);
}

stored_change find_change(const records::record_store& table, uint64_t number) {
  return decode_change(table.find(key_of_change(number)).value());
}

} // namespace

void change_feed::advance(const apply_context& now) {
  ++end_;
  history_ = rng::mix(rng::mix(rng::mix(history_ + now.term.value()) + now.index.value())
                      + static_cast<uint64_t>(now.wall_ns));
}

void change_feed::configure(const apply_context& now, const feed_settings& wanted) {
  if (!wanted.is_on && !settings_.is_on)
    return;
  if (wanted.keep_seconds != 0)
    settings_.keep_seconds = std::min(wanted.keep_seconds, keep_seconds_max);
  if (wanted.keep_changes != 0)
    settings_.keep_changes = wanted.keep_changes;
  if (std::exchange(settings_.is_on, wanted.is_on) != wanted.is_on) {
    advance(now); // No cursor leads across the time without a feed.
    first_ = end_;
  }
  trim(now);
}

void change_feed::add(const apply_context& now, std::string_view actor,
                      const std::optional<std::string>& state) {
  constexpr uint64_t changes_discarded_at_once = 64;
  constexpr size_t other_bytes = 32;
  std::string record; // A `stored_change`, without a copy of the state.
  record.reserve(other_bytes + actor.size() + (state ? state->size() : 0));
  classes::writer{record}(history_, now.wall_ns, std::string{actor}, state);
  if (table_.is_draft()) // Commands in the log replay without the limit.
    record += messaging::encode(take_offset(record.size() + sizeof(uint64_t)));
  table_.set_derived(key_of_change(end_), std::move(record), key_of_actor(actor));
  advance(now);
  if (size() > settings_.keep_changes && ++first_ % changes_discarded_at_once == 0)
    discard_trimmed();
}

uint64_t change_feed::keep_bytes() const {
  constexpr uint64_t default_keep_bytes = uint64_t{256} << 20;
  const auto stored = table_.find(messaging::make_key(key_spaces::feed_limit));
  return stored ? messaging::decode<uint64_t>(*stored) : default_keep_bytes;
}

uint64_t change_feed::limit_bytes(uint64_t wanted) {
  const auto key = messaging::make_key(key_spaces::feed_limit);
  if (wanted != 0)
    table_.replace(key, table_.find(key), messaging::encode(wanted));
  if (wanted != 0 && table_.is_draft())
    trim_bytes(end_offset(), wanted);
  return keep_bytes();
}

uint64_t& change_feed::end_offset() {
  if (size() == 0) {
    end_offset_ = 0;
  } else if (!end_offset_) {
    const auto last = table_.find(key_of_change(end_ - 1)).value();
    end_offset_ = decode_change(last).offset + last.size();
  }
  return *end_offset_;
}

uint64_t change_feed::take_offset(uint64_t bytes) {
  auto& end = end_offset();
  const auto offset = std::exchange(end, end + bytes);
  // A sixteenth at a time, so that the search is rare.
  const auto limit = keep_bytes();
  if (const auto step = limit / 16 + 1; offset / step != end / step)
    trim_bytes(end, limit - step);
  return offset;
}

void change_feed::trim_bytes(uint64_t end, uint64_t kept) {
  if (end > kept)
    trim_while([&](uint64_t number) { return end - find_change(table_, number).offset > kept; });
}

void change_feed::trim_while(const std::function<bool(uint64_t)>& is_too_old) {
  for (auto kept = end_; first_ < kept;) {
    const auto middle = first_ + (kept - first_) / 2;
    if (is_too_old(middle))
      first_ = middle + 1;
    else
      kept = middle;
  }
  discard_trimmed();
}

void change_feed::discard_trimmed() { table_.discard(key_of_change(0), key_of_change(first_)); }

int64_t change_feed::expiry_of(uint64_t number) const {
  return find_change(table_, number).time_ns
         + static_cast<int64_t>(settings_.keep_seconds) * 1'000'000'000;
}

int64_t change_feed::next_trim_ns() const {
  // A tenth of the time later, so that one step trims many changes.
  return size() == 0
           ? messaging::never_ns
           : expiry_of(first_) + static_cast<int64_t>(settings_.keep_seconds) * 100'000'000;
}

void change_feed::trim(const apply_context& now) {
  first_ = end_ - std::min(size(), settings_.keep_changes);
  trim_while([&](uint64_t number) { return expiry_of(number) <= now.wall_ns; });
}

uint64_t change_feed::history_before(uint64_t number) const {
  return number == end_ ? history_ : find_change(table_, number).history;
}

reply<shard_feed_page> change_feed::read(const feed_query& query) const {
  if (!settings_.is_on)
    return refusal{"feed_off", "the kind has no feed; 'caucus configure KIND --feed on' starts one",
                   409};
  shard_feed_page page{.end = query.from};
  auto& at = page.end;
  if (at.next == 0)
    at.next = end_;
  else if (at.next < first_)
    return refusal{"cursor_expired",
                   "the feed no longer has all changes since this cursor; discard your copy, and "
                   "start from the cursor 'states'",
                   410};
  else if (at.next > end_ || at.history != history_before(at.next))
    return refusal{"cursor_expired",
                   "this cursor belongs to another feed, or to changes that a recovery or restore "
                   "has undone; discard your copy, and start from the cursor 'states'",
                   410};
  size_t bytes = 0;
  size_t count = 0;
  const auto has_room_after = [&](size_t more) {
    bytes += more;
    return ++count < page_items_max && bytes < query.bytes_max;
  };
  if (at.next != end_)
    table_.scan_range(key_of_change(at.next), key_of_change(end_), [&](auto, auto value) {
      auto next = decode_change(value).content;
      if (!at.listed || next.actor <= *at.listed) // Later names are listed with a newer state.
        page.changes.push_back(std::move(next));
      ++at.next;
      return has_room_after(value.size());
    });
  const auto list = [&](std::string_view name, std::string_view state) {
    page.changes.push_back({at.listed.emplace(name), std::string{state}});
    return has_room_after(name.size() + state.size());
  };
  if (at.listed && at.next == end_ && bytes < query.bytes_max
      && scan_actors(table_, *at.listed + '\0', list))
    at.listed.reset();
  at.history = history_before(at.next);
  page.has_more = at.next != end_ || at.listed;
  return page;
}

} // namespace caucus::data
