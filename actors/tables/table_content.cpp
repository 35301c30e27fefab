#include "actors/tables/table_content.hpp"

#include <cstring>
#include <deque>

namespace caucus::tables {

namespace {

/// A snapshot has its records in chunks. Each but the last ends with the record that reaches this.
constexpr size_t table_chunk_bytes = size_t{64} << 10;
constexpr size_t read_bytes_max = size_t{8} << 20;

/// Reads a table's changes in the order of their keys.
class change_cursor {
public:
  change_cursor(const table_content& content, std::string_view from, const change_order* order)
    : ordered_{content.ordered_changes.lower_bound(from)},
      ordered_end_{content.ordered_changes.end()} {
    if (order != nullptr) {
      presorted_ = order->lower_bound(from);
      presorted_end_ = order->end();
    } else if (from < first_ordered_key) {
      for (const auto& [key, value] : content.changes)
        if (key >= from)
          descending_.push_back({key, value});
      std::ranges::sort(descending_, std::greater{}, &record::key);
    }
  }

  [[nodiscard]] std::optional<record> current() const {
    if (!descending_.empty())
      return descending_.back();
    if (presorted_ != presorted_end_)
      return record{presorted_->first, *presorted_->second};
    if (ordered_ != ordered_end_)
      return record{ordered_->first, ordered_->second};
    return std::nullopt;
  }
  void advance() {
    if (!descending_.empty())
      descending_.pop_back();
    else if (presorted_ != presorted_end_)
      ++presorted_;
    else
      ++ordered_;
  }

private:
  using ordered_iterator = decltype(table_content::ordered_changes)::const_iterator;

  std::vector<record> descending_;
  change_order::const_iterator presorted_{};
  change_order::const_iterator presorted_end_{};
  ordered_iterator ordered_; ///< These keys follow all others.
  ordered_iterator ordered_end_;
};

result<void> write_chunk(snapshot_sink& into, std::string& records) {
  const auto size = static_cast<uint32_t>(records.size());
  auto written = into.write(std::as_bytes(std::span{&size, 1}));
  if (written && size != 0)
    written = into.write(std::as_bytes(std::span{records}));
  records.clear();
  return written;
}

} // namespace

result<void> read_chunk(snapshot_source& from, std::string& records) {
  uint32_t size = 0;
  if (auto done = read_exactly(from, std::as_writable_bytes(std::span{&size, 1})); !done)
    return done;
  for (records.clear(); records.size() < size;) { // In pieces, because the size may be damaged.
    const auto before = records.size();
    records.resize(std::min<size_t>(size, before + read_bytes_max));
    if (auto done = read_exactly(from, std::as_writable_bytes(std::span{records}).subspan(before));
        !done)
      return done;
  }
  return {};
}

bool table_content::is_discarded(std::string_view key) const {
  const auto next = discarded.upper_bound(key);
  return next != discarded.begin() && key < std::prev(next)->second;
}

void table_content::merge(std::string_view from, size_t first_run,
                          const std::function<bool(const record&)>& visit,
                          const change_order* order) const {
  std::deque<sorted_run::cursor> cursors; // The newest first.
  for (auto i = runs.size(); i > first_run; --i)
    cursors.emplace_back(*runs[i - 1], from);
  for (change_cursor change{*this, from, order};;) {
    auto next = change.current();
    sorted_run::cursor* source = nullptr;
    for (auto& x : cursors) {
      if (next && x.current() && x.current()->key == next->key)
        x.advance(); // A newer record hides this one.
      if (x.current() && (!next || x.current()->key < next->key)) {
        next = x.current();
        source = &x;
      }
    }
    if (!next || !visit(*next))
      return;
    if (source != nullptr)
      source->advance();
    else
      change.advance();
  }
}

result<void> table_content::write(snapshot_sink& into) const {
  std::string records;
  result<void> written;
  try {
    merge("", 0, [&](const record& x) {
      if (x.value && !is_discarded(x.key))
        append_record(records, x);
      if (records.size() >= table_chunk_bytes)
        written = write_chunk(into, records);
      return written.ok();
    });
  } catch (const disk_failure& why) {
    return error{errc::io_failed, why.what()};
  }
  if (written && !records.empty())
    written = write_chunk(into, records);
  return written ? write_chunk(into, records) : written;
}

result<run_ptr> table_content::make_run(scratch_space* space, size_t first_run,
                                        const std::stop_token& stop) const {
  sorted_run::builder builder{space};
  result<void> added;
  merge("", first_run, [&](const record& x) {
    if (stop.stop_requested())
      added = error{errc::stopping, "the merge was cancelled"};
    else if (is_discarded(x.key))
      return true;
    else if (x.value || first_run != 0) // Otherwise there is nothing older to hide.
      added = builder.add(x);
    return added.ok();
  });
  return added ? builder.finish() : added.reason();
}

} // namespace caucus::tables
