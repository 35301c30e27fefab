#pragma once

// Where a node keeps the records of large shards, and those that don't fit into its memory
// (ADR 0082).

#include "base/result.hpp"

#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace caucus::persistence {

struct table_record {
  std::string_view key;
  std::optional<std::string_view> value; ///< Nothing: the key is erased.
};

/// The keys [from, end).
struct key_range {
  std::string_view from;
  std::string_view end;
};

/// Goes through a range of keys in their order. Its table mustn't be written meanwhile.
class table_cursor {
public:
  virtual ~table_cursor() = default;

  /// Goes to the first key that isn't below `from`. Call this first.
  virtual result<void> seek(std::string_view from) = 0;
  virtual result<void> advance() = 0;
  /// Nothing at the end. Valid until the cursor moves.
  [[nodiscard]] virtual std::optional<table_record> current() const = 0;
};

/// A sorted map of byte strings. What can't be read, or is damaged, is an error.
class table_reader {
public:
  virtual ~table_reader() = default;

  [[nodiscard]] virtual result<std::optional<std::string>> find(std::string_view key) const = 0;
  [[nodiscard]] virtual std::unique_ptr<table_cursor> make_cursor(std::string_view end) const = 0;
};

/// One thread at a time. Unless it is saved, its records go with it and its last frozen copy. A
/// change that fails with `no_space` may be repeated. After any other failure the table is lost.
class database_table : public table_reader {
public:
  /// Gives records with ascending keys, and none at the end. They are valid until the next call.
  using record_source = std::function<result<std::span<const table_record>>()>;

  /// All or nothing.
  virtual result<void> write(std::span<const table_record> records) = 0;
  /// Writes the records, and makes this the table with that name and head: all or nothing. A crash
  /// keeps the table's changes up to any one of them, so from now on only `save` may write records.
  virtual result<void> save(std::span<const table_record> records, uint64_t name,
                            std::string_view head) = 0;
  /// Fills an empty table faster than `write` does.
  virtual result<void> load(const record_source& next) = 0;
  /// Frees the space of erased records and of these ranges, in the background. Until then, reading
  /// the ranges may give any of their former values.
  virtual result<void> reclaim(std::span<const key_range> erased) = 0;

  /// False once its database has failed. Cheap.
  [[nodiscard]] virtual bool is_writable() const noexcept = 0;
  /// A copy that stays as it is, for any thread.
  [[nodiscard]] virtual std::shared_ptr<const table_reader> freeze() const = 0;
  // Both are estimates. The second is cheap.
  [[nodiscard]] virtual uint64_t bytes_in(key_range keys) const = 0;
  [[nodiscard]] virtual uint64_t bytes() const noexcept = 0;
};

struct saved_table {
  std::string head;
  std::shared_ptr<database_table> table; ///< Unless it is writable, any read may fail.
};

using table_names = std::set<uint64_t>;

/// Only saved tables survive the process. Thread-safe.
class database {
public:
  virtual ~database() = default;

  /// An empty table, which may outlive this object.
  virtual result<std::shared_ptr<database_table>> make_table() = 0;
  /// Fails with `malformed` if the table may have been in files that are damaged.
  virtual result<std::optional<saved_table>> find(uint64_t name) = 0;
  virtual result<table_names> names() = 0;
  /// Frees the table also on a full disk. A crash may undo that, but only as a whole.
  virtual void forget(uint64_t name) = 0;
  /// Forgets all tables but `wanted`. Damaged files stay until each of `needed` is durable in new
  /// ones, or is forgotten. Call this once, before the first table is made.
  virtual void keep_only(const table_names& wanted, const table_names& needed) = 0;
  /// Returns the tables whose earlier saves are durable now.
  virtual result<table_names> sync() = 0;
  /// `listener` is called on another thread once tables have stopped being writable. It must
  /// not use the database. Call this first.
  virtual void on_failure(std::function<void()> listener) = 0;
  // These two never wait.
  /// It may have damage of which the tables' owners don't know: it hasn't read all records since
  /// its start, or has only just failed.
  [[nodiscard]] virtual bool is_checking() const noexcept = 0;
  /// Some tables are only in deleted files. They aren't writable, and can be read until `close`.
  [[nodiscard]] virtual bool has_deleted_files() const noexcept = 0;
  /// Brings `has_deleted_files` up to date now, and not within a second.
  virtual void look_for_deleted_files() = 0;
  /// Ends all work on the directory, and removes the files if no table is saved. Tables can still
  /// be read.
  virtual void close() = 0;
  /// How much free space it needs to go on after `no_space`.
  [[nodiscard]] virtual uint64_t room_needed() const noexcept = 0;
};

} // namespace caucus::persistence
