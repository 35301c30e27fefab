#include "apps/kv/etcd_flags/invocation.hpp"

#include "apps/kv/etcd_flags/config_file.hpp"
#include "apps/kv/etcd_flags/flag_table.hpp"
#include "base/ascii_case.hpp"
#include "base/secret_text.hpp"

#include <algorithm>
#include <stdexcept>

namespace kv::etcd_flags {

namespace {

constexpr std::string_view variable_prefix = "ETCD_";

/// The name in `--name`, `-name` or `--name=value`. Empty if the word isn't a flag.
std::string flag_name_in(std::string_view word) {
  if (!word.starts_with('-'))
    return {};
  word.remove_prefix(word.starts_with("--") ? 2 : 1);
  return std::string{word.substr(0, word.find('='))};
}

/// Whether the flag configures a node that starts in etcd's way.
bool is_setting(std::string_view name) {
  return (find_flag(name) != nullptr && name != "version") || name.starts_with(node_option_prefix);
}

bool is_restore_flag(std::string_view name) {
  return name == "offline" || name == "skip-hash-check" || name == "mark-compacted"
         || name == "bump-revision" || name == "dry-run" || name == "client-certs";
}

bool is_only_ours(const invocation& call, const std::string& word) {
  const auto name = flag_name_in(word);
  return word.starts_with("--") && !is_setting(name) && !is_restore_flag(name) && name != "help"
         && call.is_own_option(name);
}

bool is_only_etcds(const invocation& call, const std::string& word) {
  const auto name = flag_name_in(word);
  return is_setting(name) && !(word.starts_with("--") && call.is_own_option(name));
}

struct variable {
  std::string name;
  std::string flag_name;
  std::string value;
};

/// The `ETCD_*` variables that aren't empty.
std::vector<variable> etcd_variables(const invocation& call) {
  std::vector<variable> found;
  for (const auto& entry : call.variables) {
    const auto sign = entry.find('=');
    if (!entry.starts_with(variable_prefix) || sign == entry.npos || sign + 1 == entry.size())
      continue;
    const auto name = entry.substr(0, sign);
    auto flag_name = caucus::to_lower_case(name.substr(variable_prefix.size()));
    std::replace(flag_name.begin(), flag_name.end(), '_', '-');
    found.push_back({name, flag_name, entry.substr(sign + 1)});
  }
  return found;
}

/// Kubernetes gives each pod such variables for a service whose name begins with `etcd`.
bool describes_kubernetes_service(const variable& given) {
  const auto& name = given.name;
  const auto has = [&name](const char* part) { return name.find(part) != name.npos; };
  return name.ends_with("_SERVICE_HOST") || has("_SERVICE_PORT") || (has("_PORT_") && has("_TCP"))
         || (name.ends_with("_PORT") && given.value.starts_with("tcp://"));
}

[[noreturn]] void refuse_unknown_flag(const invocation& call, const std::string& word) {
  const std::string name{flag_name_in(word)};
  if (is_restore_flag(name))
    throw std::invalid_argument{"--" + name + " is an option of 'restore FILE'"};
  if (call.is_own_option(name))
    throw std::invalid_argument{"--" + name
                                + " is one of Caucus's options, which can't be mixed with etcd's "
                                  "flags: use etcd's flag for it, or --caucus-NAME=VALUE"};
  throw std::invalid_argument{"etcd has no flag " + caucus::shown_word(word)
                              + " (--help lists the flags)"};
}

given_flags read_words(const invocation& call) {
  const auto& words = call.words;
  const bool restores = !words.empty() && words.front() == "restore";
  const bool has_command = restores || (!words.empty() && words.front() == "serve");
  given_flags flags;
  for (size_t i = has_command ? 1 : 0; i < words.size(); ++i) {
    const auto& word = words[i];
    const auto name = flag_name_in(word);
    if (word == "--" && i + 1 == words.size())
      break;
    if (name.empty() && restores && !flags.has("restore")) {
      flags.set("restore", {word, "restore"});
      continue;
    }
    if (name.empty())
      throw std::invalid_argument{"argument " + std::to_string(i + 1)
                                  + " is not a flag; a switch takes its value as in --debug=true"};
    if (name == "help" || name == "h") {
      flags.set("help", {"true", word});
      break;
    }
    const auto* known = find_flag(name);
    if (known == nullptr && !is_setting(name) && !(restores && is_restore_flag(name)))
      refuse_unknown_flag(call, word);
    const bool is_switch =
      known != nullptr ? known->is_switch
                       : is_restore_flag(name) && name != "bump-revision" && name != "client-certs";
    if (const auto sign = word.find('='); sign != word.npos)
      flags.set(name, {word.substr(sign + 1), "--" + name});
    else if (is_switch)
      flags.set(name, {"true", "--" + name});
    else if (++i < words.size())
      flags.set(name, {words[i], "--" + name});
    else
      throw std::invalid_argument{"--" + name + " needs a value"};
  }
  if (flags.has("client-certs") && !flags.is_on("dry-run"))
    flags.refuse("client-certs", "needs --dry-run");
  if (restores && !flags.has("restore") && !flags.has("help"))
    throw std::invalid_argument{"restore needs a FILE: a backup, or a snapshot of etcd"};
  return flags;
}

void add_variables(const std::vector<variable>& variables, bool has_file, given_flags& flags) {
  for (const auto& given : variables) {
    if (!is_setting(given.flag_name)) {
      if (!describes_kubernetes_service(given)) // The value may be a password, so it isn't shown.
        flags.warn(given.name + " is unknown and is ignored");
    } else if (!flags.has(given.flag_name)) {
      flags.set(given.flag_name, {given.value, given.name});
    } else if (!has_file) {
      flags.refuse(given.flag_name, "and " + given.name + " are both set: remove one of them");
    }
  }
}

/// The file replaces all of etcd's flags and variables. Those that etcd doesn't have stay.
given_flags replace_by_file(const given_flags& outside) {
  given_flags flags;
  for (const auto& warning : outside.warnings())
    flags.warn(warning);
  read_config_file(outside.text("config-file"), flags);
  std::string overridden;
  for (const auto& [name, value] : outside.all()) {
    if (find_flag(name) == nullptr)
      flags.set(name, value);
    else if (name != "config-file")
      overridden += (overridden.empty() ? "" : ", ") + value.origin;
  }
  if (!overridden.empty())
    flags.warn("as in etcd, the configuration file replaces all flags and variables; ignored: "
               + overridden);
  return flags;
}

} // namespace

bool invocation::is_called_etcd() const { return program == "etcd" || program.ends_with("/etcd"); }

bool uses_etcd_flags(const invocation& call) {
  const auto& words = call.words;
  if (words.empty()) {
    const auto variables = etcd_variables(call);
    return call.is_called_etcd()
           || std::any_of(variables.begin(), variables.end(),
                          [](const variable& given) { return is_setting(given.flag_name); });
  }
  if (!words.front().starts_with('-') && words.front() != "serve" && words.front() != "restore")
    return false;
  const auto has_word = [&](auto predicate) {
    return std::any_of(words.begin(), words.end(),
                       [&](const std::string& word) { return predicate(call, word); });
  };
  // Some of Caucus's command lines ignore unknown options, and would then restore for real.
  const auto is_dry_run = [](const invocation&, const std::string& word) {
    return flag_name_in(word) == "dry-run";
  };
  return call.is_called_etcd() || (words.front() == "restore" && has_word(is_dry_run))
         || (has_word(is_only_etcds) && !has_word(is_only_ours));
}

std::string unread_variables_warning(const invocation& call) {
  for (const auto& word : call.words)
    if (is_only_ours(call, word))
      return {};
  for (const auto& given : etcd_variables(call))
    if (given.flag_name == "data-dir" || given.flag_name == "config-file")
      return given.name
             + " and the other ETCD_* variables aren't read: that needs a flag that only etcd has, "
               "no arguments at all, or the program name etcd";
  return {};
}

std::string mixed_flag_refusal(std::string_view argument) {
  const auto name = flag_name_in(argument);
  if (!is_setting(name))
    return {};
  return "--" + name
         + " belongs to etcd's flags, which can't be mixed with Caucus's options: use only one "
           "kind; beside etcd's flags, --caucus-NAME=VALUE sets an option of the node";
}

given_flags read_flags(const invocation& call) {
  auto flags = read_words(call);
  if (flags.has("help") || flags.is_on("version"))
    return flags;
  const auto variables = etcd_variables(call);
  const bool has_file =
    flags.has("config-file")
    || std::any_of(variables.begin(), variables.end(),
                   [](const variable& given) { return given.flag_name == "config-file"; });
  add_variables(variables, has_file, flags);
  return has_file ? replace_by_file(flags) : flags;
}

} // namespace kv::etcd_flags
