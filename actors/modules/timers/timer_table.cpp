#include "actors/modules/timers/timer_table.hpp"

namespace caucus::messaging {

namespace {

std::string key_by_actor(const timer_id& id) {
  return with_number(actor_prefix(key_spaces::timer, id.actor), id.number);
}

std::string key_by_time(const timer_id& id, const stored_timer& timer) {
  return make_key(key_spaces::timer_by_time, static_cast<uint64_t>(timer.due_ns), id.number);
}

/// Both kinds of keys end with it.
uint64_t timer_number_in(std::string_view key) {
  return number_in_key(key, key.size() - sizeof(uint64_t));
}

} // namespace

void timer_table::add(const timer_id& id, const stored_timer& timer) {
  ++size_;
  table_.replace(key_by_actor(id), {}, encode(timer));
  if (timer.is_parked)
    return;
  auto key = key_by_time(id, timer);
  table_.replace(key, {}, id.actor);
  if (key < lowest_key_)
    lowest_key_ = std::move(key);
}

void timer_table::add_imported(const timer_id& id, stored_timer timer) {
  const auto wanted_ns = timer.due_ns;
  const int64_t direction = wanted_ns < never_ns / 2 ? 1 : -1;
  // Millions of timers may want one key, so each attempt chooses among twice as many.
  rng random{records::digest_of(id.actor, {})};
  for (uint64_t choices = 2; table_.find(key_by_time(id, timer)); choices *= 2)
    timer.due_ns = wanted_ns + direction * static_cast<int64_t>(random.below(choices));
  add(id, timer);
}

std::optional<stored_timer> timer_table::find(const timer_id& id) const {
  const auto stored = size_ != 0 ? table_.find(key_by_actor(id)) : std::nullopt;
  return stored ? std::optional{decode<stored_timer>(*stored)} : std::nullopt;
}

std::optional<stored_timer> timer_table::remove(const timer_id& id) {
  auto timer = find(id);
  if (!timer)
    return timer;
  --size_;
  table_.replace(key_by_actor(id), encode(*timer), {});
  if (!timer->is_parked)
    table_.replace(key_by_time(id, *timer), id.actor, {});
  return timer;
}

void remove_numbered(const records::record_store& table, const std::string& prefix,
                     const std::function<void(uint64_t)>& remove) {
  constexpr size_t at_a_time = 4096;
  for (uint64_t from = 0;;) {
    std::vector<uint64_t> numbers;
    table.scan_prefix(
      prefix,
      [&](auto key, auto) {
        numbers.push_back(timer_number_in(key));
        return numbers.size() < at_a_time;
      },
      with_number(prefix, from));
    std::ranges::for_each(numbers, remove);
    if (numbers.size() < at_a_time)
      return;
    from = numbers.back();
  }
}

void timer_table::remove_all_of(const std::string& actor) {
  if (size_ != 0)
    remove_numbered(table_, actor_prefix(key_spaces::timer, actor), [&](uint64_t number) {
      remove({actor, number});
    });
}

timer_table::due_timers timer_table::find_due(int64_t now_ns, size_t count_max) const {

  due_timers found;
  if (size_ == 0)
    return found;
  const auto from = lowest_key_;
  const auto take = [&](std::string_view key, std::string_view actor) {
    if (found.ids.empty())
      lowest_key_ = key;
    const auto due_ns = static_cast<int64_t>(number_in_key(key, 1));
    if (due_ns > now_ns || found.ids.size() >= count_max) {
      found.next_ns = due_ns;
      return false;
    }
    found.ids.push_back({std::string{actor}, timer_number_in(key)});
    return true;
  };
  table_.scan_prefix(make_key(key_spaces::timer_by_time), take, from);
  return found;
}

std::map<uint64_t, stored_timer> timer_table::list(std::string_view actor, size_t count_max) const {
  std::map<uint64_t, stored_timer> found;
  table_.scan_prefix(actor_prefix(key_spaces::timer, actor), [&](auto key, auto value) {
    found.emplace(timer_number_in(key), decode<stored_timer>(value));
    return found.size() < count_max;
  });
  return found;
}

uint64_t timer_table::count_of(std::string_view actor, uint64_t count_max) const {
  uint64_t count = 0;
  table_.scan_prefix(actor_prefix(key_spaces::timer, actor),
                     [&](auto, auto) { return ++count < count_max; });
  return count;
}

void timer_table::note_copied(std::string_view key, bool was_there, bool is_there) {
  if (key.front() == static_cast<char>(key_spaces::timer))
    size_ = size_ + (is_there ? 1 : 0) - (was_there ? 1 : 0);
  else if (is_there && key < lowest_key_)
    lowest_key_ = key;
}

void timer_table::restore(uint64_t size) {
  size_ = size;
  lowest_key_ = make_key(key_spaces::timer_by_time);
}

} // namespace caucus::messaging
