#include "apps/kv/port/tls_server.hpp"

#include "apps/kv/fail.hpp"

#include <openssl/err.h>

#include <algorithm>
#include <iostream>
#include <sys/stat.h>

namespace kv::port {

namespace {

constexpr std::string_view answer_to_plain_http =
  "HTTP/1.0 400 Bad Request\r\nContent-Type: text/plain\r\n\r\nThis port needs TLS: use https.\n";

/// A text that changes whenever the file is written or replaced.
std::string version_of_file(const std::string& path) {
  struct stat file {};
  if (path.empty() || ::stat(path.c_str(), &file) != 0)
    return "none;";
  return std::to_string(file.st_ino) + "," + std::to_string(file.st_size) + ","
         + std::to_string(file.st_ctim.tv_sec) + "," + std::to_string(file.st_ctim.tv_nsec) + ";";
}

} // namespace

caucus::result<void> tls_server::load() {
  if (options_.cert_file.empty() && options_.key_file.empty())
    return {};
  // The versions are taken first, so that a change during the reading is noticed later.
  context_files_.version = context_version();
  authority_files_.version = authorities_version();
  if (auto loaded = load_context(); !loaded)
    return loaded;
  return load_authorities();
}

std::shared_ptr<caucus::tls::channel> tls_server::accept(int socket) {
  const std::lock_guard guard{mutex_};
  reload_changed();
  caucus::tls::channel::ssl_ptr ssl{SSL_new(context_.get())};
  if (!ssl)
    throw std::bad_alloc{};
  if (authorities_) {
    SSL_set_verify(ssl.get(), SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, nullptr);
    for (const auto& authority : authorities_->certificates)
      SSL_add_client_CA(ssl.get(), authority.get());
  }
  return std::make_shared<caucus::tls::channel>(
    std::move(ssl), socket,
    caucus::tls::channel::options{.names_user = options_.client_cert_auth,
                                  .answer_to_http = answer_to_plain_http});
}

caucus::result<void> tls_server::load_context() {
  auto context = load_tls_context(options_);
  if (!context)
    return context.reason();
  // A first certificate is taken anyway, because the node is still of use to its peers.
  if (auto valid = check_expiry(context->get(), options_); !valid && context_)
    return valid;
  context_ = *std::move(context);
  SSL_CTX_set_cert_verify_callback(context_.get(), verify_client, this);
  return {};
}

caucus::result<void> tls_server::load_authorities() {
  auto authorities = load_client_authorities(options_);
  if (!authorities)
    return authorities.reason();
  authorities_ = *std::move(authorities);
  return {};
}

std::string tls_server::check_files() {
  constexpr unsigned checks_between_retries = 10;
  if (options_.cert_file.empty())
    return {};
  const std::lock_guard guard{mutex_};
  // The cause may pass while the files stay the same, as a lack of descriptors does.
  for (auto* files : {&context_files_, &authority_files_})
    if (!files->problem.empty() && failed_checks_ % checks_between_retries == 0)
      files->version.clear();
  reload_changed();
  const auto& problem =
    (authority_files_.problem.empty() ? context_files_ : authority_files_).problem;
  failed_checks_ = problem.empty() ? 0 : failed_checks_ + 1;
  if (failed_checks_ > 1)
    return problem;
  const auto valid = check_expiry(context_.get(), options_);
  return valid ? "" : valid.reason().what;
}

void tls_server::reload_changed() {
  reload(context_files_, context_version(), &tls_server::load_context);
  reload(authority_files_, authorities_version(), &tls_server::load_authorities);
}

void tls_server::reload(file_pair& files, const std::string& version,
                        caucus::result<void> (tls_server::*load_files)()) {
  if (std::exchange(files.version, version) == version)
    return;
  const auto loaded = (this->*load_files)();
  const auto problem = loaded ? "" : loaded.reason().what + "; the earlier files stay in use";
  if (std::exchange(files.problem, problem) != problem && !loaded)
    warn(problem);
}

std::string tls_server::context_version() const {
  return version_of_file(options_.cert_file) + version_of_file(options_.key_file);
}

std::string tls_server::authorities_version() const {
  return version_of_file(options_.trusted_ca_file) + version_of_file(options_.client_crl_file);
}

int tls_server::verify_client(X509_STORE_CTX* shown, void* server) {
  int code = X509_V_OK;
  try {
    auto chain = caucus::tls::chain::of(X509_STORE_CTX_get0_untrusted(shown));
    chain.certificates.insert(chain.certificates.begin(),
                              caucus::tls::share(X509_STORE_CTX_get0_cert(shown)));
    code = static_cast<const tls_server*>(server)->judge(chain);
  } catch (const std::exception&) { // It must not pass through OpenSSL.
    code = X509_V_ERR_OUT_OF_MEM;
  }
  X509_STORE_CTX_set_error(shown, code);
  return code == X509_V_OK ? 1 : 0;
}

std::string tls_server::user_of(const caucus::tls::chain& shown) const {
  return options_.client_cert_auth && judge(shown) == X509_V_OK
           ? caucus::tls::common_name_in(shown.leaf())
           : "";
}

int tls_server::judge(const caucus::tls::chain& shown) const {
  std::unique_lock guard{mutex_};
  const auto authorities = authorities_;
  guard.unlock();
  if (!authorities)
    return X509_V_OK;
  auto* const leaf = shown.leaf();
  const auto now = std::chrono::system_clock::now();
  const auto code = authorities->trust.verify(shown, now, X509_PURPOSE_SSL_CLIENT).code;
  const auto& hosts = options_.client_cert_allowed_hostnames;
  if (code != X509_V_OK || hosts.empty())
    return code;
  const bool is_allowed = std::any_of(hosts.begin(), hosts.end(), [leaf](const std::string& host) {
    return caucus::tls::is_certified_for_host(leaf, host);
  });
  return is_allowed ? X509_V_OK : X509_V_ERR_HOSTNAME_MISMATCH;
}

} // namespace kv::port
