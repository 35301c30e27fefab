#pragma once

#include "actors/records/record_table.hpp"

namespace caucus::records {

/// What one command has written, in its order and as the log has it
/// (docs/internals/typed-values.md).
class write_list {
public:
  /// Logs only a difference if `after` has much in common with `base`, the value of `base_key`.
  void add_record(std::string_view key, const record_store::value& after, std::string_view base_key,
                  const record_store::value& base);
  void add_discard(std::string_view from, std::string_view end);
  void add_erased_front(std::string_view prefix, record_store::record_list records);
  /// Something that a module keeps beside its records.
  void add_head(char id, std::string_view content);

  [[nodiscard]] std::string_view bytes() const noexcept { return bytes_; }
  void clear();

private:
  std::string bytes_;
};

/// Is shown each write that `copy_writes` copies.
class write_observer {
public:
  /// Before the table changes. `before` is missing for a derived key.
  virtual void on_record(std::string_view key, const record_store::value& before,
                         const record_store::value& after) = 0;
  virtual void on_head(char id, std::string_view content) = 0;

protected:
  ~write_observer() = default;
};

/// Copies the bytes of a `write_list` into the table. Returns false if the table has lacked the
/// base of a difference: that record is left as it was. Throws if the bytes don't decode.
[[nodiscard]] bool copy_writes(std::string_view writes, record_table& into,
                               write_observer& observer);

} // namespace caucus::records
