#pragma once

#include "actors/tables/table_content.hpp"

#include <span>

namespace caucus::tables {

/// A sorted map of byte strings, as the modules of a machine use it. That is a replica's
/// `record_table`, or the `draft_table` in which a leader runs commands. Reading throws
/// `disk_failure`.
class record_store {
public:
  using value = std::optional<std::string>;
  /// Gets a key and its value. Returns whether to go on.
  using visitor = std::function<bool(std::string_view, std::string_view)>;
  using record_list = std::span<const std::pair<std::string, std::string>>;

  record_store() = default;
  record_store(const record_store&) = delete;
  record_store& operator=(const record_store&) = delete;
  virtual ~record_store() = default;

  [[nodiscard]] virtual bool is_draft() const noexcept = 0;
  /// A draft's own writes are missing there.
  [[nodiscard]] virtual const table_content& content() const noexcept = 0;

  [[nodiscard]] virtual value find(std::string_view key) const = 0;
  /// Sets or erases a key. `before` must be what `find` gives for it.
  virtual void replace(std::string_view key, const value& before, value after) = 0;
  /// The same for a derived key. The value of `similar_key` may have most of the same bytes.
  virtual void set_derived(std::string_view key, value after,
                           std::string_view similar_key = {}) = 0;
  /// Frees the derived keys [from, end) at later merges. Nobody may read or write them any more.
  virtual void discard(const std::string& from, std::string end) = 0;
  /// Erases the first records that are left of a prefix, which is never written again. Unlike
  /// `replace` it mostly takes no memory, but nobody may scan these keys any more.
  virtual void erase_front(const std::string& prefix, record_list records) = 0;

  /// Announces many scans below `first_ordered_key`. For a while, they needn't sort the changes.
  virtual void expect_scans() const = 0;
  /// Visits the keys from `from` on.
  virtual void scan(std::string_view from, const visitor& visit) const = 0;
  /// The same for the keys with a prefix. It ends at the first other key, even an erased one.
  virtual void scan_prefix(std::string_view prefix, const visitor& visit,
                           std::string_view from = {}) const = 0;
  /// The same for the keys [from, end). It remembers many erased keys at the beginning.
  virtual void scan_range(const std::string& from, const std::string& end,
                          const visitor& visit) const = 0;
  /// Makes `into` show the keys [from, end) as they are now, whatever is written later. They must
  /// be ordered keys.
  virtual void copy_range(const std::string& from, const std::string& end,
                          table_content& into) const = 0;
};

} // namespace caucus::tables
