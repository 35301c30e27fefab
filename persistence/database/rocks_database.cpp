#include "persistence/database/rocks_database.hpp"

#include "persistence/database/generation_folder.hpp"
#include "persistence/database/rocks_table.hpp"

#include <ranges>

namespace caucus::persistence {

namespace {

/// A RocksDB that has failed is never written again. A new generation takes its place, and each
/// table that can still be read is copied by its owner.
class rocks_database final : public database {
public:
  rocks_database(std::weak_ptr<directory> disk, uint64_t memory_bytes)
    : disk_{std::move(disk)}, memory_bytes_{memory_bytes} {}
  explicit rocks_database(directory& to_read)
    : read_only_disk_{&to_read, [](directory*) {}},
      disk_{read_only_disk_},
      memory_bytes_{uint64_t{16} << 20} {}

  result<std::shared_ptr<database_table>> make_table() override {
    const std::lock_guard guard{mutex_};
    if (auto opened = open_all(); !opened)
      return opened.reason();
    if (!writable()) {
      auto made =
        rocks_generation::create(make_generation_folder(disk_, ++last_generation_), memory_bytes_);
      if (!made)
        return made.reason();
      generations_.insert(generations_.begin(), *std::move(made));
      generations_.front()->watch(findings_, false);
    }
    return make_rocks_table(generations_.front(), generations_.front()->begin_table());
  }

  result<std::optional<saved_table>> find(uint64_t name) override {
    const auto all = generations();
    if (!all)
      return all.reason();
    result<std::optional<saved_table>> otherwise{std::nullopt};
    for (const auto& in : *all) {
      auto found = in->find(name);
      if (!found)
        otherwise = found.reason();
      else if (auto& x = *found)
        return std::optional{saved_table{std::move(x->head), make_rocks_table(in, x->table)}};
    }
    return otherwise;
  }
  result<table_names> names() override {
    const auto all = generations();
    if (!all)
      return all.reason();
    table_names found;
    for (const auto& in : *all)
      found.merge(in->names());
    return found;
  }

  void forget(uint64_t name) override {
    const std::lock_guard guard{mutex_};
    if (unapplied_) {
      unapplied_->wanted.erase(name);
      unapplied_->needed.erase(name);
    }
    for (const auto& in : generations_)
      in->forget(name);
    drop_unneeded();
  }
  void keep_only(const table_names& wanted, const table_names& needed) override {
    const std::lock_guard guard{mutex_};
    unapplied_ = {wanted, needed};
    static_cast<void>(open_all()); // Otherwise the next use tries again.
  }

  result<table_names> sync() override {
    std::unique_lock guard{mutex_};
    const auto current = writable();
    guard.unlock();
    if (!current)
      return table_names{};
    auto durable = current->names();
    if (auto synced = current->sync(); !synced)
      return synced.reason();
    guard.lock();
    const auto place = std::ranges::find(generations_, current);
    for (const auto& older : std::ranges::subrange{place, generations_.end()} | std::views::drop(1))
      for (const auto name : durable)
        older->forget(name);
    drop_unneeded();
    return durable;
  }

  void on_failure(std::function<void()> listener) override {
    findings_->on_failure = std::move(listener);
  }
  [[nodiscard]] bool is_checking() const noexcept override { return findings_->checking != 0; }
  [[nodiscard]] bool has_deleted_files() const noexcept override {
    return findings_->with_deleted_files != 0;
  }
  void look_for_deleted_files() override {
    const std::lock_guard guard{mutex_};
    for (const auto& in : generations_)
      in->look_for_deleted_files();
  }
  void close() override {
    const std::lock_guard guard{mutex_};
    is_closed_ = true;
    // A state that was just copied from a failed generation may exist nowhere else on this node.
    if (const auto current = writable(); current && !current->names().empty())
      static_cast<void>(current->sync());
    for (const auto& in : std::exchange(generations_, {}))
      in->close();
  }

  [[nodiscard]] uint64_t room_needed() const noexcept override {
    constexpr uint64_t compaction_bytes_max = uint64_t{1} << 30;
    const std::lock_guard guard{mutex_};
    uint64_t pending = 0;
    if (const auto current = writable())
      current->instance().db().GetIntProperty(
        rocksdb::DB::Properties::kEstimatePendingCompactionBytes, &pending);
    return 2 * rocks_instance::buffer_bytes(memory_bytes_)
           + std::min(pending, compaction_bytes_max);
  }

private:
  using generation_ptr = std::shared_ptr<rocks_generation>;
  struct kept_names {
    table_names wanted;
    table_names needed;
  };

  result<std::vector<generation_ptr>> generations() {
    const std::lock_guard guard{mutex_};
    const auto opened = open_all();
    return opened ? result{generations_} : opened.reason();
  }

  // The caller of these holds the mutex.
  [[nodiscard]] generation_ptr writable() const {
    return !generations_.empty() && generations_.front()->is_writable() ? generations_.front()
                                                                        : nullptr;
  }
  result<void> open_all() {
    if (is_closed_)
      return error{errc::stopping, "the node is stopped"};
    if (!is_open_) {
      const auto numbers = list_generations(disk_);
      if (!numbers)
        return numbers.reason();
      std::vector<generation_ptr> all;
      for (const auto number : *numbers | std::views::reverse) {
        auto opened = rocks_generation::open(make_generation_folder(disk_, number), memory_bytes_,
                                             all.empty() && !read_only_disk_);
        if (!opened)
          return opened.reason();
        all.push_back(*std::move(opened));
        last_generation_ = std::max(last_generation_, number);
      }
      generations_ = std::move(all);
      is_open_ = true;
    }
    if (auto names = std::exchange(unapplied_, std::nullopt))
      apply(*std::move(names));
    return {};
  }
  void apply(kept_names names) {
    for (const auto& in : generations_) {
      in->keep_only(in->is_writable() ? names.wanted : names.needed);
      if (in->is_writable())
        in->watch(findings_, true);
      if (in->is_readable())
        for (const auto name : in->names())
          names.needed.erase(name);
    }
    // Without saved tables, it is quicker to remove the files than to erase the records.
    std::erase_if(generations_, [](const auto& x) { return x->names().empty(); });
  }
  void drop_unneeded() {
    std::erase_if(generations_,
                  [](const auto& x) { return !x->is_writable() && x->names().empty(); });
  }

  const std::shared_ptr<directory> read_only_disk_; ///< Null for a node. It owns nothing.
  const std::weak_ptr<directory> disk_;
  const uint64_t memory_bytes_;
  const std::shared_ptr<watch_findings> findings_ = std::make_shared<watch_findings>();
  mutable std::mutex mutex_;
  bool is_open_ = false;
  bool is_closed_ = false;
  std::optional<kept_names> unapplied_;
  uint64_t last_generation_ = 0;
  std::vector<generation_ptr> generations_; ///< Newest first.
};

} // namespace

std::unique_ptr<database> make_rocks_database(std::weak_ptr<directory> disk,
                                              uint64_t memory_bytes) {
  return std::make_unique<rocks_database>(std::move(disk), memory_bytes);
}

std::unique_ptr<database> make_rocks_reader(directory& disk) {
  return std::make_unique<rocks_database>(disk);
}

} // namespace caucus::persistence
