#include "persistence/database/rocks_generation.hpp"

#include <rocksdb/convenience.h>

#include <algorithm>
#include <bit>
#include <ranges>

namespace caucus::persistence {

namespace {

/// Its keys are the names, and each value is a table's number and its head.
constexpr uint64_t table_of_heads = 0;

constexpr std::string_view marker_prefix = "DROPPED-";

std::string key_of_head(uint64_t name) {
  return rocks_instance::prefix_of(table_of_heads) + rocks_instance::prefix_of(name);
}

/// Reverses `rocks_instance::prefix_of`.
uint64_t number_at_front(std::string_view bytes) {
  std::array<char, sizeof(uint64_t)> front{};
  bytes.copy(front.data(), front.size());
  return std::byteswap(std::bit_cast<uint64_t>(front));
}

/// This empty file makes a table's head void. Erasing the head would need room for a flush.
std::string drop_marker(uint64_t table) {
  return std::string{marker_prefix} + std::to_string(table);
}

} // namespace

result<std::shared_ptr<rocks_generation>> rocks_generation::create(std::shared_ptr<directory> files,
                                                                   uint64_t memory_bytes) {
  auto made = std::make_shared<rocks_generation>(files);
  made->may_be_removed_ = true;
  auto opened = rocks_instance::open(files, memory_bytes, rocks_instance::access::create);
  if (!opened)
    return opened.reason();
  made->instance_ = *std::move(opened);
  made->start_threads();
  return made;
}

result<std::shared_ptr<rocks_generation>>
rocks_generation::open(std::shared_ptr<directory> files, uint64_t memory_bytes, bool may_write) {
  auto found = std::make_shared<rocks_generation>(files);
  const auto open_as = [&](rocks_instance::access how) {
    auto opened = rocks_instance::open(files, memory_bytes, how);
    return opened ? found->load(*std::move(opened)) : opened.reason();
  };
  auto done = may_write ? open_as(rocks_instance::access::write) : result<void>{};
  if (!may_write || (!done && done.reason().code == errc::malformed))
    done = open_as(rocks_instance::access::read);
  if (!done && done.reason().code != errc::malformed)
    return done.reason();
  if (!done)
    found->damage_ = done.reason();
  return found;
}

result<void> rocks_generation::load(std::unique_ptr<rocks_instance> opened) {
  instance_ = std::move(opened);
  const auto files = files_->list();
  auto done = files ? read_tables(*files) : files.reason();
  if (!done) {
    instance_.reset();
    tables_by_name_.clear();
    uses_.clear();
  }
  return done;
}

result<void> rocks_generation::read_tables(const std::vector<std::string>& files) {
  const auto first_table = rocks_instance::prefix_of(table_of_heads + 1);
  const rocksdb::Slice end_of_heads{first_table};
  auto how = how_to_read();
  how.fill_cache = false;
  const std::unique_ptr<rocksdb::Iterator> tables{instance_->db().NewIterator(how)};
  how.iterate_upper_bound = &end_of_heads;
  const std::unique_ptr<rocksdb::Iterator> heads{instance_->db().NewIterator(how)};
  for (heads->SeekToFirst(); heads->Valid(); heads->Next()) {
    const auto name = number_at_front(view_of(heads->key()).substr(sizeof table_of_heads));
    const auto table = number_at_front(view_of(heads->value()));
    tables_by_name_.emplace(name, table);
    uses_[table] = 1;
    if (std::ranges::binary_search(files, drop_marker(table)))
      remove_name(name);
    last_table_ = std::max(last_table_, table);
  }
  if (!heads->status().ok())
    return instance_->read_failure(heads->status());
  if (!is_writable())
    return {};
  for (tables->Seek(first_table); tables->Valid();) {
    const auto table = number_at_front(view_of(tables->key()));
    erase_if_unused(table);
    last_table_ = std::max(last_table_, table);
    tables->Seek(rocks_instance::prefix_of(table + 1));
  }
  // These would make the head of a new table with the same number void.
  for (const auto& name : files)
    if (name.starts_with(marker_prefix)) {
      const auto table = std::strtoull(name.c_str() + marker_prefix.size(), nullptr, 10);
      once_named_.insert(table);
      erase_if_unused(table);
      last_table_ = std::max<uint64_t>(last_table_, table);
    }
  return tables->status().ok() ? result<void>{} : instance_->read_failure(tables->status());
}

void rocks_generation::close() {
  watch_.reset();
  eraser_.request_stop();
  compactor_.request_stop();
  if (instance_)
    instance_->close();
  eraser_ = {};
  compactor_ = {};
  if (const std::lock_guard guard{mutex_};
      !std::exchange(may_be_removed_, false) || !tables_by_name_.empty())
    return;
  // Without this file no head counts any more, so the others can go in any order.
  if (const auto gone = files_->remove("CURRENT");
      (!gone && gone.reason().code != errc::not_found) || !files_->sync())
    return;
  if (const auto names = files_->list())
    for (const auto& name : *names)
      static_cast<void>(files_->remove(name)); // Otherwise the next start does.
}

uint64_t rocks_generation::begin_table() {
  const std::lock_guard guard{mutex_};
  uses_[++last_table_] = 1;
  return last_table_;
}

result<std::optional<rocks_generation::named_table>> rocks_generation::find(uint64_t name) {
  const std::scoped_lock guard{heads_mutex_, mutex_};
  const auto found = tables_by_name_.find(name);
  if (!instance_ && (found != tables_by_name_.end() || !may_be_removed_))
    return damage_;
  if (found == tables_by_name_.end())
    return std::optional<named_table>{};
  std::string value;
  if (const auto status = instance_->db().Get(how_to_read(), key_of_head(name), &value);
      !status.ok())
    return instance_->read_failure(status);
  ++uses_[found->second];
  return std::optional{named_table{found->second, value.substr(sizeof(uint64_t))}};
}

void rocks_generation::release(uint64_t table) {
  const std::lock_guard guard{mutex_};
  --uses_[table];
  erase_if_unused(table);
}

void rocks_generation::erase_if_unused(uint64_t table) {
  if (uses_[table] != 0)
    return;
  uses_.erase(table);
  to_erase_.emplace(table, nullptr);
  has_work_.notify_all();
}

void rocks_generation::remove_name(uint64_t name) {
  if (const auto named = tables_by_name_.extract(name); named && instance_) {
    stale_heads_.insert(name);
    once_named_.insert(named.mapped());
    --uses_[named.mapped()];
    erase_if_unused(named.mapped());
  }
}

result<void> rocks_generation::save(rocksdb::WriteBatch& batch, uint64_t table, uint64_t name,
                                    std::string_view head) {
  batch.Put(key_of_head(name), rocks_instance::prefix_of(table).append(head));
  const std::lock_guard order{heads_mutex_};
  if (auto written = instance_->write(batch); !written)
    return written;
  const std::lock_guard guard{mutex_};
  if (auto& named = tables_by_name_[name]; named != table) {
    if (named != table_of_heads)
      replaced_.insert(named);
    named = table;
    ++uses_[table];
    stale_heads_.erase(name);
  }
  return {};
}

result<void> rocks_generation::sync() {
  std::unique_lock guard{mutex_};
  const auto replaced = replaced_;
  guard.unlock();
  auto synced = instance_->sync();
  guard.lock();
  for (const auto table : replaced)
    if (synced && replaced_.erase(table) != 0) {
      --uses_[table];
      erase_if_unused(table);
    }
  return synced;
}

table_names rocks_generation::names() const {
  const std::lock_guard guard{mutex_};
  return std::views::keys(tables_by_name_) | std::ranges::to<table_names>();
}

void rocks_generation::forget(uint64_t name) {
  const std::lock_guard guard{mutex_};
  remove_name(name);
}

void rocks_generation::keep_only(const table_names& wanted) {
  for (const auto name : names())
    if (!wanted.contains(name))
      forget(name);
  const std::lock_guard guard{mutex_};
  may_be_removed_ = true;
  if (!instance_)
    for (const auto name : wanted)
      tables_by_name_.emplace(name, table_of_heads);
  else if (is_writable())
    start_threads();
}

// -- freeing space --------------------------------------------------------------

void rocks_generation::compact_later(uint64_t table, size_ptr size) {
  const std::lock_guard guard{mutex_};
  to_compact_.insert_or_assign(table, std::move(size));
  has_work_.notify_all();
}

void rocks_generation::start_threads() {
  eraser_ = std::jthread{[this](const std::stop_token& stop) {
    work_until(stop, to_erase_, &rocks_generation::erase_tables);
  }};
  compactor_ = std::jthread{[this](const std::stop_token& stop) {
    work_until(stop, to_compact_, &rocks_generation::compact);
  }};
}

void rocks_generation::work_until(const std::stop_token& stop, table_sizes& waiting,
                                  table_job job) {
  // Tables share files, so requests are collected for a while.
  constexpr std::chrono::seconds pause_min{1};
  constexpr std::chrono::seconds pause_max{60};
  auto pause = pause_min;
  std::unique_lock guard{mutex_};
  while (has_work_.wait(guard, stop, [&] { return !waiting.empty(); })) {
    if (has_work_.wait_for(guard, stop, pause,
                           [&] { return stop.stop_requested() || !is_writable(); }))
      return;
    auto tables = std::exchange(waiting, {});
    guard.unlock();
    const bool is_done = (this->*job)(tables).ok();
    guard.lock();
    pause = is_done ? pause_min : std::min(2 * pause, pause_max);
    if (!is_done)
      waiting.merge(tables);
  }
}

result<void> rocks_generation::erase_tables(const table_sizes& tables) {
  rocksdb::WriteBatch erasures;
  for (const auto table : std::views::keys(tables)) {
    if (std::unique_lock guard{mutex_}; once_named_.contains(table)) {
      guard.unlock();
      const auto marker = files_->create(drop_marker(table));
      if (auto marked = marker ? files_->sync() : marker.reason(); !marked)
        return marked;
    }
    const auto from = rocks_instance::prefix_of(table);
    const auto end = rocks_instance::prefix_of(table + 1);
    const rocksdb::Range keys{from, end};
    // Whole files go at once, because that needs no room on the disk.
    auto& db = instance_->db();
    static_cast<void>(
      rocksdb::DeleteFilesInRange(&db, db.DefaultColumnFamily(), &keys.start, &keys.limit, false));
    erasures.DeleteRange(from, end);
  }
  auto done = erase_heads();
  if (done)
    done = instance_->write(erasures);
  if (done)
    done = sync();
  if (!done)
    return done;
  for (const auto table : std::views::keys(tables)) {
    compact_later(table, nullptr);
    if (std::unique_lock guard{mutex_}; once_named_.erase(table) != 0) {
      guard.unlock();
      static_cast<void>(files_->remove(drop_marker(table)));
    }
  }
  return {};
}

result<void> rocks_generation::erase_heads() {
  const std::lock_guard order{heads_mutex_};
  std::unique_lock guard{mutex_};
  const auto names = stale_heads_;
  guard.unlock();
  rocksdb::WriteBatch erasures;
  for (const auto name : names)
    erasures.Delete(key_of_head(name));
  auto done = instance_->write(erasures);
  guard.lock();
  if (done)
    std::erase_if(stale_heads_, [&](uint64_t name) { return names.contains(name); });
  return done;
}

result<void> rocks_generation::compact(const table_sizes& tables) {
  result<void> done;
  for (auto next = tables.begin(); done && next != tables.end();) {
    const auto from = rocks_instance::prefix_of(next->first);
    std::string end;
    do
      end = rocks_instance::prefix_of(next->first + 1);
    while (++next != tables.end()
           && instance_->bytes_in(end, rocks_instance::prefix_of(next->first))
                < rocks_instance::file_bytes);
    done = instance_->compact(from, end);
  }
  for (const auto& [table, size] : tables)
    if (size)
      *size = instance_->bytes_of(table);
  return done;
}

} // namespace caucus::persistence
