#include "actors/data/element_reader.hpp"
#include "actors/workers/thrown.hpp"

namespace caucus::data {

void throw_too_many_written_bytes() {
  throw std::length_error{"one command writes at most " + std::to_string(element_reader::bytes_max)
                          + " bytes of elements"};
}

std::unique_lock<std::mutex> element_reader::lock() const {
  return mutex_ != nullptr ? std::unique_lock{*mutex_} : std::unique_lock<std::mutex>{};
}

void element_reader::freeze(records::table_content& into) {
  for (const auto id : owned_)
    table_.copy_range(element_key(id), element_key(id + 1), into);
  copy_ = &into;
}

std::optional<std::string> element_reader::find(uint64_t collection, std::string_view key) try {
  const auto guard = lock();
  const auto record = element_key(collection, key);
  auto value = copy_ == nullptr ? table_.find(record) : copy_->find(record);
  count_read(value ? value->size() : 0);
  return value;
} catch (const disk_failure&) {
  fail_replica(std::current_exception());
}

void element_reader::scan(
  uint64_t collection, const classes::collection::key_range& keys,
  const std::function<bool(std::string_view, std::string_view)>& visit) try {
  const auto prefix = element_key(collection);
  const auto end = keys.end.empty() ? element_key(collection + 1) : prefix + keys.end;
  const auto read = [&](std::string_view key, std::string_view value) {
    count_read(value.size());
    return visit(key.substr(prefix.size()), value);
  };
  const auto guard = lock();
  if (copy_ == nullptr)
    return table_.scan_range(prefix + keys.from, end, read);
  copy_->scan(prefix + keys.from, end, read);
} catch (const disk_failure&) {
  fail_replica(std::current_exception());
}

void element_reader::count_read(size_t bytes) {
  if (usage_
      && (++usage_->reads > usage_->allowed_reads || (usage_->read_bytes += bytes) > bytes_max))
    throw std::length_error{"one call reads at most " + std::to_string(usage_->allowed_reads)
                            + " elements, and " + std::to_string(bytes_max) + " bytes of them"};
}

void element_reader::count_write(int64_t growth) {
  if (usage_ && ++usage_->writes > writes_max)
    throw std::length_error{"one command writes at most " + std::to_string(writes_max)
                            + " elements"};
  if (usage_ && stops_early_) {
    if (std::cmp_greater(usage_->written_bytes + growth, bytes_max))
      throw_too_many_written_bytes();
    usage_->written_bytes += growth;
  }
}

void element_reader::end_call() {
  usage_.reset();
  if (replica_failure)
    std::rethrow_exception(std::exchange(replica_failure, nullptr));
}

void element_reader::fail_replica(const std::exception_ptr& failure) {
  replica_failure = failure;
  std::rethrow_exception(failure);
}

} // namespace caucus::data
