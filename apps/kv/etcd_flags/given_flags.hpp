#pragma once

#include "apps/kv/etcd_flags/value_syntax.hpp"

#include <map>
#include <stdexcept>

namespace kv::etcd_flags {

struct given_value {
  std::string text;
  /// Begins each message about the value: `--name`, `ETCD_NAME` or `etcd.yml, line 3: name`.
  std::string origin;
  bool is_from_file = false; ///< YAML has more ways to write numbers and booleans.
};

/// The refusal of one flag.
struct flag_refusal : std::invalid_argument {
  flag_refusal(std::string_view name, const std::string& message)
    : std::invalid_argument{message}, flag{name} {}

  std::string flag;
};

/// The flags that a node was given, by their names without dashes, and the warnings about them.
/// An empty value counts as not given. An invalid one throws `flag_refusal`.
class given_flags {
public:
  using value_map = std::map<std::string, given_value, std::less<>>;

  void set(std::string_view name, given_value value);
  [[nodiscard]] const value_map& all() const { return values_; }
  [[nodiscard]] bool has(std::string_view name) const { return values_.contains(name); }

  [[nodiscard]] std::string text(std::string_view name, std::string_view fallback = {}) const;
  [[nodiscard]] bool is_on(std::string_view name) const;
  [[nodiscard]] std::optional<int64_t> number(std::string_view name, int64_t min,
                                              int64_t max) const;
  [[nodiscard]] std::optional<std::chrono::nanoseconds> duration(std::string_view name) const;
  /// The items between commas, without white space around them and without empty ones.
  [[nodiscard]] std::vector<std::string> list(std::string_view name,
                                              std::string_view fallback = {}) const;
  /// Without repetitions. Not empty if the flag is given or has a fallback.
  [[nodiscard]] std::vector<url> urls(std::string_view name, std::string_view fallback = {}) const;

  /// `problem` continues a sentence that begins with the flag.
  [[noreturn]] void refuse(std::string_view name, const std::string& problem) const;
  /// Refuses the flag's value, and says what is `expected` instead.
  [[noreturn]] void refuse_value(std::string_view name, const std::string& expected) const;
  /// Lowers a positive number to `max` if it is higher, with a warning.
  void cap(std::string_view name, int64_t max);
  void warn_about(std::string_view name, const std::string& problem);
  void warn(std::string warning) { warnings_.push_back(std::move(warning)); }
  [[nodiscard]] const std::vector<std::string>& warnings() const { return warnings_; }

private:
  [[nodiscard]] std::string origin_of(std::string_view name) const;
  [[nodiscard]] bool is_from_file(std::string_view name) const;

  value_map values_;
  std::vector<std::string> warnings_;
};

} // namespace kv::etcd_flags
