#pragma once

#include "actors/records/write_list.hpp"

#include <deque>

namespace caucus::records {

/// A leader's uncommitted writes, over the committed records of its replica. It lists the writes of
/// each command for the log, and keeps them until they have reached that table.
class draft_table final : public record_store {
public:
  explicit draft_table(const record_store& committed) : committed_{committed} {}

  /// The following writes are those of the command with this number, which is higher than the last.
  void begin_command(uint64_t number);
  [[nodiscard]] write_list& writes() noexcept { return writes_; }
  /// The committed table has got the writes of all commands up to this one.
  void forget_up_to(uint64_t number);

  [[nodiscard]] bool is_draft() const noexcept override { return true; }

  [[nodiscard]] value find(std::string_view key) const override;
  void replace(std::string_view key, const value& before, value after) override;
  void set_derived(std::string_view key, value after, std::string_view similar_key = {}) override;
  void discard(const std::string& from, std::string end) override {
    writes_.add_discard(from, end);
  }
  void erase_front(const std::string& prefix, record_list records) override {
    writes_.add_erased_front(prefix, records);
  }
  void scan_range(std::string_view from, std::string_view end, const visitor& visit) const override;
  void copy_range(const std::string& from, const std::string& end,
                  table_content& into) const override;

private:
  struct change {
    value content;
    uint64_t command = 0; ///< The last that has written the key.
  };
  using change_map = std::map<std::string, change, std::less<>>;

  void write(std::string_view key, value after);

  const record_store& committed_;
  change_map changes_;
  std::deque<std::pair<uint64_t, change_map::iterator>> by_command_;
  uint64_t command_ = 0;
  write_list writes_;
};

} // namespace caucus::records
