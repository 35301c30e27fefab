#pragma once

#include "actors/messaging/call_formats.hpp"
#include "actors/records/record_store.hpp"

namespace caucus::key_spaces {

inline constexpr messaging::key_space call_doubt{'e'};
inline constexpr messaging::key_space key_scheme{'f'};

} // namespace caucus::key_spaces

namespace caucus::messaging {

/// For each outside call in doubt, the first attempt that the service may have executed, and how
/// that has carried the key. A part of `call_table`.
class doubt_table {
public:
  explicit doubt_table(records::record_store& table) : table_{table} {}

  /// Steps from below feature level 15 add no records, so that they replay as they ran.
  void begin_step(const call_step& step) noexcept { is_noting_ = step.addition.has_value(); }
  [[nodiscard]] bool is_noting() const noexcept { return is_noting_; }

  /// Does nothing if the call has a record.
  void note(uint64_t id, const call_doubt& doubt) {
    if (is_noting_ && !table_.find(key_of(id)))
      table_.replace(key_of(id), {}, encode(doubt));
  }
  [[nodiscard]] std::optional<call_doubt> find(uint64_t id) const {
    const auto stored = table_.find(key_of(id));
    return stored ? std::optional{decode<call_doubt>(*stored)} : std::nullopt;
  }
  void erase(uint64_t id) {
    if (const auto stored = table_.find(key_of(id)))
      table_.replace(key_of(id), stored, {});
  }

  /// That of the last claim.
  [[nodiscard]] key_scheme scheme_of(const std::string& destination) const {
    const auto stored = table_.find(key_of(destination));
    return stored ? decode<key_scheme>(*stored) : key_scheme{};
  }
  void set_scheme(const std::string& destination, const key_scheme& scheme) {
    table_.replace(key_of(destination), table_.find(key_of(destination)), encode(scheme));
  }

private:
  static std::string key_of(uint64_t id) { return make_key(key_spaces::call_doubt, id); }
  static std::string key_of(const std::string& destination) {
    return make_key(key_spaces::key_scheme) + destination;
  }

  records::record_store& table_;
  bool is_noting_ = false;
};

} // namespace caucus::messaging
