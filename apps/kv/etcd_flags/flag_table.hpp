#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace kv::etcd_flags {

enum class treatment {
  used,
  ignored, ///< With a warning, unless the value is `flag::harmless_value`.
  refused, ///< Unless the value is empty or `flag::harmless_value`.
};

/// A flag of etcd 3.4, 3.5 or 3.6.
struct flag {
  std::string_view name; ///< Without dashes.
  bool is_switch = false;
  treatment how = treatment::used;
  std::string_view reason{}; ///< Why the flag is ignored or refused.
  std::string_view harmless_value{};
};

/// `--caucus-NAME` sets the node option NAME.
inline constexpr std::string_view node_option_prefix = "caucus-";

const std::vector<flag>& flag_table();

/// Returns null if etcd has no such flag.
const flag* find_flag(std::string_view name);

/// The names of the flags with this treatment, in indented lines.
std::string list_flags(treatment how);

/// The text of `--help`, which lists all flags.
std::string help_text();

} // namespace kv::etcd_flags
