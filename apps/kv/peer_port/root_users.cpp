#include "apps/kv/peer_port/root_users.hpp"

#include "apps/kv/fail.hpp"
#include "apps/kv/protocol/json_text.hpp"
#include "persistence/disk/replace_file.hpp"
#include "persistence/disk/saved_text.hpp"

#include <filesystem>

namespace kv {

namespace {

constexpr int root_users_format = 1;

} // namespace

root_users root_users::of(const access_rules& rules) {
  root_users roots{rules.is_enabled, rules.generation()};
  for (const auto& [name, account] : rules.users)
    if (rules.is_enabled && rules.has_role(name, root_name))
      roots.password_hashes[name] = account.password_hash;
  return roots;
}

root_users root_users::read(const std::string& directory) {
  const auto path = std::filesystem::path{directory} / root_users_file_name;
  if (std::error_code ignored; !exists(path, ignored))
    return {};
  const auto unusable = [&path](const std::string& cause) {
    warn("can't use " + path.string() + ": " + cause
         + "; the peer port knows no root until the replica has been read");
    return root_users{.is_enabled = true};
  };
  const auto text = caucus::saved_text::read(path, 2 * access_rules::bytes_max);
  if (!text)
    return unusable(text.reason().what);
  try {
    const auto file = json::parse(text->text());
    if (file.at("format").get<int>() != root_users_format)
      return unusable("a newer release has written it");
    return {true, file.at("generation").get<uint64_t>(),
            file.at("password_hashes").get<std::map<std::string, std::string>>()};
  } catch (const json::exception&) { // Its text may quote a hash.
    return unusable("it is damaged");
  }
}

caucus::result<void> root_users::write(const std::string& directory) const {
  if (is_enabled)
    return caucus::persistence::replace_file(directory, root_users_file_name,
                                             to_json_text({{"format", root_users_format},
                                                           {"generation", generation},
                                                           {"password_hashes", password_hashes}})
                                               + '\n');
  std::error_code ignored; // A file that stays only keeps the port closed during the next start.
  std::filesystem::remove(std::filesystem::path{directory} / root_users_file_name, ignored);
  return {};
}

} // namespace kv
