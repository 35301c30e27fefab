#include "actors/modules/feed/change_feed.hpp"

#include "actors/data/actor_records.hpp"
#include "caucus/detail/classes/dialect.hpp"

namespace caucus::data {

namespace {

struct stored_change {
  uint64_t history = 0;
  int64_t time_ns = 0;
  change content{};
};

template <class F>
auto inspect(F& f, stored_change& x) {
  return f(x.history, x.time_ns, x.content);
}

std::string key_of_change(uint64_t number) {
  return messaging::make_key(key_spaces::change, number);
}

stored_change find_change(const tables::record_store& table, uint64_t number) {
  return messaging::decode<stored_change>(table.find(key_of_change(number)).value());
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
  constexpr size_t other_bytes = 24;
  std::string record; // A `stored_change`, without a copy of the state.
  record.reserve(other_bytes + actor.size() + (state ? state->size() : 0));
  classes::writer{record}(history_, now.wall_ns, std::string{actor}, state);
  table_.set_derived(key_of_change(end_), std::move(record), key_of_actor(actor));
  advance(now);
  if (size() > settings_.keep_changes && ++first_ % changes_discarded_at_once == 0)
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
  for (auto kept = end_; first_ < kept;) {
    const auto middle = first_ + (kept - first_) / 2;
    if (expiry_of(middle) <= now.wall_ns)
      first_ = middle + 1;
    else
      kept = middle;
  }
  discard_trimmed();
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
    table_.scan(key_of_change(at.next), [&](auto, auto value) {
      auto next = messaging::decode<stored_change>(value).content;
      if (!at.listed || next.actor <= *at.listed) // Later names are listed with a newer state.
        page.changes.push_back(std::move(next));
      ++at.next;
      return has_room_after(value.size()) && at.next != end_;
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
