#include "transport/tls/user_secret.hpp"

#include "transport/asio.hpp"
#include "transport/tls/secret.hpp"

#include <sys/socket.h>

#include <cstdlib>
#include <filesystem>

namespace caucus::tls {

namespace {

bool is_connected_to_loopback(int socket) {
  transport::tcp::endpoint remote;
  auto size = static_cast<socklen_t>(remote.capacity());
  return ::getpeername(socket, remote.data(), &size) == 0 && remote.address().is_loopback();
}

} // namespace

std::string variable_or_empty(const char* name) {
  const auto* value = std::getenv(name);
  return value != nullptr ? value : "";
}

std::string secret_file_in_environment() { return variable_or_empty("CAUCUS_SECRET_FILE"); }

bool is_insecure_environment() { return variable_or_empty("CAUCUS_INSECURE") == "1"; }

std::string user_config_path(std::string_view name) {
  auto folder = variable_or_empty("XDG_CONFIG_HOME");
  if (!folder.starts_with('/')) {
    const auto home = variable_or_empty("HOME");
    if (home.empty())
      return {};
    folder = home + "/.config";
  }
  return folder.append("/caucus/").append(name);
}

result<void> create_user_secret() {
  const std::filesystem::path path = user_secret_path();
  if (path.empty())
    return error{errc::not_found, "neither HOME nor XDG_CONFIG_HOME is set"};
  std::error_code failure;
  if (std::filesystem::exists(path, failure))
    return {};
  std::filesystem::create_directories(path.parent_path(), failure);
  if (failure)
    return error{errc::io_failed,
                 "can't create " + path.parent_path().string() + ": " + failure.message()};
  const auto created = secret::create_file(path);
  return !created && created.reason().code == errc::already_exists ? result<void>{} : created;
}

identity_ptr user_identity_for(int socket) {
  identity_files files;
  files.secret = user_secret_path();
  if (files.secret.empty() || is_insecure_environment() || !is_connected_to_loopback(socket))
    return nullptr;
  // Without the secret the connection is plain, and a node that needs more says so.
  auto own = identity::read(files);
  return own ? *std::move(own) : nullptr;
}

} // namespace caucus::tls
