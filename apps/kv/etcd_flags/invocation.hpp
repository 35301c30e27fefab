#pragma once

#include "apps/kv/etcd_flags/given_flags.hpp"

#include <functional>

namespace kv::etcd_flags {

/// How the program was started.
struct invocation {
  std::string program{};                ///< The path by which it was called.
  std::vector<std::string> words{};     ///< The arguments.
  std::vector<std::string> variables{}; ///< The environment, as `NAME=VALUE`.
  /// Whether Caucus's own `serve` or `restore` has an option of this name, given without dashes.
  std::function<bool(const std::string&)> is_own_option;

  [[nodiscard]] bool is_called_etcd() const;
};

/// Whether the invocation starts a node in etcd's way instead of with Caucus's own options.
bool uses_etcd_flags(const invocation& call);

/// For an invocation in Caucus's own way: a warning if it has no option that only Caucus has, and
/// the environment seems meant to configure it. Otherwise empty.
std::string unread_variables_warning(const invocation& call);

/// The message that refuses an argument of a Caucus command line because it is one of etcd's flags.
/// Empty if it isn't.
std::string mixed_flag_refusal(std::string_view argument);

/// Collects the flags from the command line and the variables, or from the configuration file. The
/// FILE of `restore` gets the name `restore`. After `help` or `version`, only the command line is
/// read. Throws `std::invalid_argument`.
given_flags read_flags(const invocation& call);

} // namespace kv::etcd_flags
