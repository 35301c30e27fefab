#include "actors/tables/sorted_run.hpp"

namespace caucus::tables {

namespace {

constexpr uint64_t run_block_bytes = 2048;
/// A run's further ordered keys stay out of the filter, and get larger blocks.
constexpr size_t filtered_ordered_keys_max = 65'536;
constexpr uint64_t unfiltered_block_bytes = 8192;
constexpr size_t run_blocks_read_max = 64;
constexpr uint64_t run_write_bytes = uint64_t{256} << 10;
constexpr uint64_t run_shrink_bytes = uint64_t{4} << 20;

} // namespace

sorted_run::~sorted_run() {
  for (auto left = file_bytes(); left > run_shrink_bytes; left -= run_shrink_bytes)
    file_->shrink(left - run_shrink_bytes);
}

uint64_t sorted_run::abbreviate(std::string_view key) const {
  uint64_t number = 0;
  for (auto at = shared_bytes_; at < shared_bytes_ + sizeof number; ++at)
    number = number << 8 | (at < key.size() ? static_cast<uint8_t>(key[at]) : 0);
  return number;
}

size_t sorted_run::block_of(std::string_view key) const {
  auto first = blocks_.begin();
  auto end = blocks_.end();
  if (key.starts_with(std::string_view{first_keys_}.substr(0, shared_bytes_))) {
    const auto alike =
      std::equal_range(abbreviations_.begin(), abbreviations_.end(), abbreviate(key));
    end = first + (alike.second - abbreviations_.begin());
    first += alike.first - abbreviations_.begin();
  }
  const auto behind =
    std::partition_point(first, end, [&](const block& x) { return first_key(x) <= key; });
  return behind == blocks_.begin() ? 0 : static_cast<size_t>(behind - blocks_.begin()) - 1;
}

std::string_view sorted_run::read(size_t first, size_t end, std::string& buffer) const {
  const auto offset = offset_of(first);
  const auto size = offset_of(end) - offset;
  if (!file_)
    return std::string_view{unwritten_}.substr(offset, size);
  buffer.resize(size);
  const auto got = file_->read_at(offset, std::as_writable_bytes(std::span{buffer}));
  if (!got)
    throw disk_failure{got.reason().what};
  const std::string_view bytes{buffer};
  for (auto i = first; i < end; ++i) {
    const auto one = bytes.substr(offset_of(i) - offset, offset_of(i + 1) - offset_of(i));
    if (*got != size || checksum_of(one) != blocks_[i].checksum)
      throw disk_failure{"a scratch file in the data directory is damaged"};
  }
  return bytes;
}

std::optional<record> sorted_run::find(std::string_view key, std::string& buffer) const {
  const auto number = block_of(key);
  auto rest = read(number, number + 1, buffer);
  while (const auto next = take_record(rest))
    if (const auto order = next->key.compare(key); order >= 0)
      return order == 0 ? next : std::nullopt;
  return std::nullopt;
}

void sorted_run::read_ahead(std::string_view key) const {
  if (!file_)
    return;
  const auto number = block_of(key);
  file_->begin_reading(offset_of(number), offset_of(number + 1) - offset_of(number));
}

result<void> sorted_run::builder::add(const record& x) {
  const auto before = run_.unwritten_.size();
  append_record(run_.unwritten_, x);
  return index_record(x.key, run_.unwritten_.size() - before) ? end_full_block() : result<void>{};
}

bool sorted_run::builder::index_record(std::string_view key, uint64_t record_bytes) {
  if (!std::exchange(is_block_open_, true)) {
    run_.blocks_.push_back(
      {run_.bytes_, run_.first_keys_.size(), static_cast<uint32_t>(key.size())});
    run_.first_keys_.append(key);
  }
  run_.bytes_ += record_bytes;
  run_.has_unfiltered_keys_ = is_ordered(key) && ++ordered_keys_ > filtered_ordered_keys_max;
  if (!run_.has_unfiltered_keys_)
    keys_.push_back(checksum_of(key));
  return run_.bytes_ - run_.blocks_.back().offset
         >= (run_.has_unfiltered_keys_ ? unfiltered_block_bytes : run_block_bytes);
}

result<void> sorted_run::builder::end_full_block() {
  end_block();
  const bool is_due =
    space_ != nullptr
    && run_.unwritten_.size() >= std::min(run_write_bytes, space_->share_bytes() / 8);
  return is_due ? write() : result<void>{};
}

void sorted_run::builder::end_block() {
  if (!std::exchange(is_block_open_, false))
    return;
  const std::string_view bytes{run_.unwritten_};
  auto& last = run_.blocks_.back();
  last.checksum = checksum_of(bytes.substr(bytes.size() - (run_.bytes_ - last.offset)));
}

result<void> sorted_run::builder::write() {
  if (!run_.file_) {
    auto made = space_->make_file();
    if (!made)
      return made.reason();
    run_.file_ = *std::move(made);
  }
  auto written = run_.file_->write_at(run_.bytes_ - run_.unwritten_.size(),
                                      std::as_bytes(std::span{run_.unwritten_}));
  run_.unwritten_.clear();
  return written;
}

result<run_ptr> sorted_run::builder::finish() {
  end_block();
  if (run_.file_)
    if (auto written = write(); !written)
      return written.reason();
  if (!run_.blocks_.empty()) {
    const auto lowest = run_.first_key(run_.blocks_.front());
    const auto highest = run_.first_key(run_.blocks_.back());
    run_.shared_bytes_ =
      static_cast<size_t>(std::ranges::mismatch(lowest, highest).in1 - lowest.begin());
  }
  run_.abbreviations_.reserve(run_.blocks_.size());
  for (const auto& x : run_.blocks_)
    run_.abbreviations_.push_back(run_.abbreviate(run_.first_key(x)));
  run_.filter_ = key_filter{keys_};
  run_.unwritten_.shrink_to_fit();
  run_.blocks_.shrink_to_fit();
  run_.first_keys_.shrink_to_fit();
  return run_ptr{std::make_shared<const sorted_run>(std::move(run_))};
}

sorted_run::cursor::cursor(const sorted_run& run, std::string_view from)
  : run_{run}, next_block_{run.block_of(from)} {
  do
    advance();
  while (current_ && current_->key < from);
}

void sorted_run::cursor::advance() {
  if (rest_.empty() && next_block_ < run_.blocks_.size()) {
    const auto end = std::min(next_block_ + blocks_at_once_, run_.blocks_.size());
    rest_ = run_.read(std::exchange(next_block_, end), end, buffer_);
    blocks_at_once_ = std::min(2 * blocks_at_once_, run_blocks_read_max);
  }
  current_ = take_record(rest_);
}

} // namespace caucus::tables
