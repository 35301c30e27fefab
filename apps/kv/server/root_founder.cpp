#include "apps/kv/server/root_founder.hpp"

#include "apps/kv/access/secrets.hpp"
#include "apps/kv/fail.hpp"
#include "apps/kv/members/await_answer.hpp"
#include "persistence/disk/saved_text.hpp"
#include "transport/tls/private_file.hpp"

namespace kv {

caucus::result<std::string> read_root_password(const std::string& path, unsigned bcrypt_cost) {
  constexpr size_t file_bytes_max = 4096;
  const auto refuse = [&path](const std::string& why) {
    return caucus::error{caucus::errc::invalid_option, "--root-password-file "
                                                         + caucus::tls::shown_private_path(path)
                                                         + ": " + why};
  };
  const auto file = caucus::saved_text::read(path, file_bytes_max);
  if (!file)
    return refuse(file.reason().what);
  const std::string password{caucus::trimmed(file->text())};
  auto hash = hash_password(password, bcrypt_cost);
  if (!hash || password.empty() || password.find('\n') != password.npos)
    return refuse("expected one line with the password");
  if (('\n' + file->text() + '\n').find('\n' + password + '\n') == std::string::npos)
    return refuse(
      "its line begins or ends with a space, which may not belong to the password: remove it");
  if (caucus::tls::is_readable_by_everybody(path))
    warn("every user of this machine can read --root-password-file " + path
         + ": chmod 600 that file");
  return *std::move(hash);
}

root_founder::root_founder(store_actor store, std::string password_hash)
  : store_{std::move(store)},
    password_hash_{std::move(password_hash)},
    task_{std::chrono::milliseconds{100}, [this] { try_to_enable(); }} {}

void root_founder::try_to_enable() {
  using kind = enum access_change::kind;
  constexpr std::chrono::seconds timeout{1};
  if (is_done_)
    return;
  const std::string root{root_name};
  for (const auto& change :
       {access_change{.kind = kind::add_user, .user = root, .password_hash = password_hash_},
        access_change{.kind = kind::add_role, .role = root},
        access_change{.kind = kind::grant_role, .user = root, .role = root},
        access_change{.kind = kind::enable}}) {
    const auto answer = await_answer<change_answer>(store_, timeout, credentials{}, change);
    if (!answer)
      return;
    // A command without a user is refused only if authentication is on.
    is_done_ = answer->error == store_error::user_empty
               || (change.kind == kind::enable && answer->error == store_error::none);
    if (is_done_)
      return;
  }
}

} // namespace kv
