#pragma once

#include "transport/tls/credentials.hpp"

// What protects nodes and their clients if their options name neither a secret nor certificates.
namespace caucus::tls {

/// The value of an environment variable.
std::string variable_or_empty(const char* name);
/// The value of `CAUCUS_SECRET_FILE`, which may be empty.
std::string secret_file_in_environment();
/// Whether `CAUCUS_INSECURE` is 1.
bool is_insecure_environment();

/// The path of a file in this user's configuration folder for Caucus (XDG Base Directory
/// Specification). Empty if the user has no home.
std::string user_config_path(std::string_view name);
/// The file with the secret that this user's nodes on loopback share.
inline std::string user_secret_path() { return user_config_path("secret"); }
/// Creates that file and its folders, unless it exists.
result<void> create_user_secret();

/// A client's identity from the user's secret, for a connected socket. Null unless the other side
/// is on loopback and the secret is usable.
identity_ptr user_identity_for(int socket);

} // namespace caucus::tls
