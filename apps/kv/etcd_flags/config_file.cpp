#include "apps/kv/etcd_flags/config_file.hpp"

#include "apps/kv/etcd_flags/flag_table.hpp"
#include "base/ascii_case.hpp"
#include "persistence/disk/saved_text.hpp"
#include "transport/tls/private_file.hpp"

#include <yaml-cpp/eventhandler.h>
#include <yaml-cpp/yaml.h>

#include <algorithm>
#include <set>
#include <sstream>
#include <stdexcept>

namespace kv::etcd_flags {

namespace {

constexpr size_t config_bytes_max = size_t{1} << 20;
constexpr std::string_view client_section = "client-transport-security";
constexpr std::string_view peer_section = "peer-transport-security";

/// A key of the two sections for TLS, and the flag that it stands for in each of them.
struct security_key {
  std::string_view key;
  std::string_view client_flag;
  std::string_view peer_flag;
};

constexpr security_key security_keys[] = {
  {"cert-file", "cert-file", "peer-cert-file"},
  {"key-file", "key-file", "peer-key-file"},
  {"client-cert-file", "client-cert-file", "peer-client-cert-file"},
  {"client-key-file", "client-key-file", "peer-client-key-file"},
  {"client-cert-auth", "client-cert-auth", "peer-client-cert-auth"},
  {"trusted-ca-file", "trusted-ca-file", "peer-trusted-ca-file"},
  {"auto-tls", "auto-tls", "peer-auto-tls"},
  {"allowed-cn", client_allowed_names_key, "peer-cert-allowed-cn"},
  {"allowed-hostname", "client-cert-allowed-hostname", "peer-cert-allowed-hostname"},
  {"skip-client-san-verification", "peer-skip-client-san-verification",
   "peer-skip-client-san-verification"}};

/// Where the file must have this flag's value; empty if that is the top level.
std::string nested_place_of(std::string_view name) {
  for (const auto& known : security_keys)
    if (name == known.peer_flag || name == known.client_flag)
      return std::string{known.key} + " below "
             + std::string{name == known.peer_flag ? peer_section : client_section};
  return {};
}

/// Names an invisible or pasted character that may have caused a syntax error. Empty if there is
/// none.
std::string likely_cause_in(const std::string& text) {
  constexpr std::pair<std::string_view, std::string_view> causes[] = {
    {"\n\t", "is indented with a tab; use spaces"},
    {"\xc2\xa0", "has a no-break space; use an ordinary one"},
    {"```", "has a Markdown fence; remove it"}};
  for (const auto& [pattern, cause] : causes)
    if (const auto at = text.find(pattern); at != text.npos) {
      const auto before = std::string_view{text}.substr(0, at + 1);
      return " (line " + std::to_string(std::count(before.begin(), before.end(), '\n') + 1) + ' '
             + std::string{cause} + ')';
    }
  return {};
}

/// Throws if a document begins where the one before it did. At a stray comma, yaml-cpp 0.7 would
/// otherwise make empty documents without end.
class stall_detector final : public YAML::EventHandler {
public:
  static void check(const std::string& text) {
    std::istringstream input{text};
    YAML::Parser parser{input};
    for (stall_detector detector; parser.HandleNextDocument(detector);) {
    }
  }

private:
  void OnDocumentStart(const YAML::Mark& mark) override {
    if (std::exchange(position_, mark.pos) == mark.pos)
      throw YAML::ParserException{mark, "a comma or another sign is out of place"};
  }
  void OnDocumentEnd() override {}
  void OnNull(const YAML::Mark&, YAML::anchor_t) override {}
  void OnAlias(const YAML::Mark&, YAML::anchor_t) override {}
  void OnScalar(const YAML::Mark&, const std::string&, YAML::anchor_t,
                const std::string&) override {}
  void OnSequenceStart(const YAML::Mark&, const std::string&, YAML::anchor_t,
                       YAML::EmitterStyle::value) override {}
  void OnSequenceEnd() override {}
  void OnMapStart(const YAML::Mark&, const std::string&, YAML::anchor_t,
                  YAML::EmitterStyle::value) override {}
  void OnMapEnd() override {}

  int position_ = -1;
};

class config_reader {
public:
  config_reader(std::string path, given_flags& flags) : path_{std::move(path)}, flags_{flags} {}

  void read(const std::string& text) {
    try {
      stall_detector::check(text);
      const auto documents = YAML::LoadAll(text);
      for (size_t i = 1; i < documents.size(); ++i)
        if (!documents[i].IsNull())
          refuse(documents[i], "a second YAML document begins; remove the '---' before it");
      if (documents.empty() || documents.front().IsNull())
        flags_.warn(path_ + " has no settings, so etcd's defaults apply");
      else
        read_map(documents.front(), {});
    } catch (const YAML::Exception& error) {
      throw std::invalid_argument{place(error.mark) + "this isn't valid YAML: " + error.msg
                                  + likely_cause_in(text)};
    }
  }

private:
  struct entry {
    std::string key;
    std::string origin;
    YAML::Node value;
  };

  /// `section` is empty for the top level.
  void read_map(const YAML::Node& map, std::string_view section) {
    if (map.IsNull())
      return;
    if (!map.IsMap())
      refuse(map, "expected lines of the form 'name: value'");
    std::set<std::string> seen;
    for (const auto& item : map) {
      if (!item.first.IsScalar() || item.first.Scalar() == "<<")
        refuse(item.first, "expected the name of a setting; merge keys aren't supported");
      const auto key = caucus::to_lower_case(std::string{caucus::trimmed(item.first.Scalar())});
      const entry setting{key, place(item.first.Mark()) + key, item.second};
      if (!seen.insert(key).second)
        flags_.warn(setting.origin + " is set again; the last value counts");
      if (section.empty())
        read_top_level(setting);
      else
        read_security(setting, section);
    }
  }

  void read_top_level(const entry& setting) {
    const auto& key = setting.key;
    const bool is_flag = find_flag(key) != nullptr && key != "config-file" && key != "version";
    if (key == client_section || key == peer_section)
      read_map(setting.value, key);
    else if (key == "discovery-config" && setting.value.size() > 0)
      flags_.set("discovery-endpoints", {"given", setting.origin, true});
    else if (const auto nested = nested_place_of(key); !nested.empty())
      flags_.warn(setting.origin + " is ignored here, as in etcd: write it as " + nested);
    else if (is_flag || key.starts_with(node_option_prefix))
      take(key, setting);
    else
      flags_.warn(setting.origin + " is unknown and is ignored");
  }

  void read_security(const entry& setting, std::string_view section) {
    for (const auto& known : security_keys) {
      if (known.key != setting.key)
        continue;
      take(section == peer_section ? known.peer_flag : known.client_flag, setting);
      return;
    }
    flags_.warn(setting.origin + " is unknown below " + std::string{section} + " and is ignored");
  }

  void take(std::string_view name, const entry& setting) {
    flags_.set(name, {text_of(setting), setting.origin, true});
  }

  /// The items of a list are joined with commas, as on a command line.
  static std::string text_of(const entry& setting) {
    const auto invalid = [&setting](const char* problem) {
      return std::invalid_argument{setting.origin + problem};
    };
    if (setting.value.IsMap())
      throw invalid(" must have a value or a list of values; check the indentation below it");
    std::string text = setting.value.IsScalar() ? setting.value.Scalar() : "";
    for (const auto& item : setting.value) {
      if (!item.IsScalar() && !item.IsNull())
        throw invalid(" must have a value or a list of values");
      text += (text.empty() ? "" : ",") + item.Scalar();
      if (text.size() > config_bytes_max) // Aliases can multiply a value.
        throw invalid(" is longer than 1 MiB");
    }
    if (text.find('\0') != std::string::npos)
      throw invalid(" has a zero byte");
    return std::string{caucus::trimmed(text)};
  }

  [[noreturn]] void refuse(const YAML::Node& node, const std::string& problem) const {
    throw std::invalid_argument{place(node.Mark()) + problem};
  }

  [[nodiscard]] std::string place(const YAML::Mark& mark) const {
    return path_ + (mark.is_null() ? "" : ", line " + std::to_string(mark.line + 1)) + ": ";
  }

  std::string path_;
  given_flags& flags_;
};

} // namespace

void read_config_file(const std::string& path, given_flags& flags) {
  const auto file = caucus::saved_text::read(path, config_bytes_max);
  if (!file)
    throw std::invalid_argument{"--config-file " + caucus::tls::shown_private_path(path) + ": "
                                + file.reason().what};
  config_reader{path, flags}.read(file->text());
}

} // namespace kv::etcd_flags
