#pragma once

#include "actors/records/table_content.hpp"

#include <span>

namespace caucus::records {

/// A sorted map of byte strings, as the modules of a machine use it. That is a replica's
/// `record_table`, or the `draft_table` in which a leader runs commands. Reading throws
/// `disk_failure`.
class record_store {
public:
  using value = table_content::value;
  using visitor = table_content::visitor;
  using record_list = std::span<const std::pair<std::string, std::string>>;

  record_store() = default;
  record_store(const record_store&) = delete;
  record_store& operator=(const record_store&) = delete;
  virtual ~record_store() = default;

  [[nodiscard]] virtual bool is_draft() const noexcept = 0;

  [[nodiscard]] virtual value find(std::string_view key) const = 0;
  /// Sets or erases a key. `before` must be what `find` gives for it.
  virtual void replace(std::string_view key, const value& before, value after) = 0;
  /// The same for a derived key. The value of `similar_key` may have most of the same bytes.
  virtual void set_derived(std::string_view key, value after,
                           std::string_view similar_key = {}) = 0;
  /// Frees the derived keys [from, end). Nobody may read or write them any more. Each `from`
  /// stays in memory, so there must be few.
  virtual void discard(const std::string& from, std::string end) = 0;
  /// Erases the first records that are left of a prefix, which is never written again. Unlike
  /// `replace`, it logs only the first and the last key.
  virtual void erase_front(const std::string& prefix, record_list records) = 0;

  /// Visits the keys [from, end). Nothing may be written meanwhile.
  virtual void scan_range(std::string_view from, std::string_view end,
                          const visitor& visit) const = 0;
  /// The same for the keys with a prefix, which isn't empty.
  void scan_prefix(std::string_view prefix, const visitor& visit,
                   std::string_view from = {}) const {
    scan_range(std::max(prefix, from), end_of_prefix(std::string{prefix}), visit);
  }
  /// Makes `into` show the keys [from, end) as they are now, whatever is written later.
  virtual void copy_range(const std::string& from, const std::string& end,
                          table_content& into) const = 0;
};

} // namespace caucus::records
