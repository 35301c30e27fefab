#include "apps/kv/port/tls_files.hpp"

#include "apps/kv/fail.hpp"
#include "transport/tls/pem_file.hpp"

#include <algorithm>
#include <openssl/err.h>

namespace kv::port {

namespace {

namespace tls = caucus::tls;

constexpr const char* default_cipher_list = "ECDHE+AESGCM:ECDHE+CHACHA20:ECDHE+AES+SHA1";

/// The suites that etcd accepts, and that OpenSSL no longer has.
bool is_retired_suite(std::string_view suite) {
  return suite == "TLS_RSA_WITH_RC4_128_SHA" || suite == "TLS_ECDHE_RSA_WITH_RC4_128_SHA"
         || suite == "TLS_ECDHE_ECDSA_WITH_RC4_128_SHA" || suite == "TLS_RSA_WITH_3DES_EDE_CBC_SHA"
         || suite == "TLS_ECDHE_RSA_WITH_3DES_EDE_CBC_SHA";
}

/// Translates the suites of TLS 1.2 into OpenSSL's names. Those of TLS 1.3 are always enabled.
caucus::result<std::string> to_cipher_list(const std::vector<std::string>& suites) {
  if (!suites.empty() && std::ranges::all_of(suites, is_retired_suite))
    return option_error("--cipher-suites names only suites with RC4 or 3DES, which are insecure: "
                        "add one such as TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256");
  std::string list;
  for (const auto& suite : suites) {
    if (is_retired_suite(suite) || suite == "TLS_AES_128_GCM_SHA256"
        || suite == "TLS_AES_256_GCM_SHA384" || suite == "TLS_CHACHA20_POLY1305_SHA256")
      continue;
    // Go also knows these suites by a shorter name.
    const auto full = suite.ends_with("_CHACHA20_POLY1305") ? suite + "_SHA256" : suite;
    const std::string_view name = OPENSSL_cipher_name(full.c_str());
    const bool has_known_exchange = suite.starts_with("TLS_ECDHE_RSA_")
                                    || suite.starts_with("TLS_ECDHE_ECDSA_")
                                    || suite.starts_with("TLS_RSA_WITH_");
    if (name == "(NONE)" || !has_known_exchange || name.find("NULL") != name.npos)
      return option_error("--cipher-suites names " + suite
                          + ", which is unknown or insecure: use names such as "
                            "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256");
    list.append(list.empty() ? "" : ":").append(name);
  }
  return list;
}

caucus::result<void> set_versions_and_suites(SSL_CTX* context, const client_tls_options& options) {
  const int min = options.tls_min_version == "TLS1.3" ? TLS1_3_VERSION : TLS1_2_VERSION;
  const int max = options.tls_max_version == "TLS1.2" ? TLS1_2_VERSION : TLS1_3_VERSION;
  const auto list = to_cipher_list(options.cipher_suites);
  if (!list)
    return list.reason();
  const bool needs_newest = list->empty() && !options.cipher_suites.empty();
  if (needs_newest && max != TLS1_3_VERSION)
    return option_error("--cipher-suites names only suites of TLS 1.3, which "
                        "--tls-max-version excludes");
  SSL_CTX_set_min_proto_version(context, needs_newest ? TLS1_3_VERSION : min);
  SSL_CTX_set_max_proto_version(context, max);
  if (SSL_CTX_set_cipher_list(context, list->empty() ? default_cipher_list : list->c_str()) != 1)
    return option_error("--cipher-suites can't be used: " + tls::take_openssl_error());
  return {};
}

caucus::result<void> set_certificate_and_key(SSL_CTX* context, const client_tls_options& options) {
  const auto chain_file = tls::pem_file::read("--cert-file", options.cert_file);
  if (!chain_file)
    return chain_file.reason();
  const auto chain = chain_file->certificates();
  if (!chain)
    return chain.reason();
  const auto key_file = tls::pem_file::read("--key-file", options.key_file);
  if (!key_file)
    return key_file.reason();
  const auto key = key_file->key();
  if (!key)
    return key.reason();
  if (X509_check_private_key(chain->front().get(), key->get()) != 1) {
    ERR_clear_error();
    return option_error(key_file->name() + " isn't the key of " + chain_file->name());
  }
  bool is_set = SSL_CTX_use_certificate(context, chain->front().get()) == 1
                && SSL_CTX_use_PrivateKey(context, key->get()) == 1;
  for (size_t i = 1; i < chain->size(); ++i)
    is_set = is_set && SSL_CTX_add1_chain_cert(context, (*chain)[i].get()) == 1;
  if (!is_set)
    return option_error(chain_file->name() + " can't be used: " + tls::take_openssl_error());
  return {};
}

int choose_application_protocol(SSL* /*ssl*/, const unsigned char** chosen,
                                unsigned char* chosen_size, const unsigned char* offered,
                                unsigned offered_size, void* /*argument*/) {
  static constexpr unsigned char supported[] = "\x02h2\x08http/1.1";
  unsigned char* match = nullptr;
  if (offered_size == 0
      || SSL_select_next_proto(&match, chosen_size, supported, sizeof supported - 1, offered,
                               offered_size)
           != OPENSSL_NPN_NEGOTIATED)
    return SSL_TLSEXT_ERR_NOACK;
  *chosen = match;
  return SSL_TLSEXT_ERR_OK;
}

} // namespace

std::string describe_skipped_suites(const client_tls_options& options) {
  std::string names;
  for (const auto& suite : options.cipher_suites)
    if (is_retired_suite(suite))
      names.append(names.empty() ? "" : ", ").append(suite);
  return names.empty() ? "" : "--cipher-suites names insecure suites, which are left out: " + names;
}

caucus::result<tls_context_ptr> load_tls_context(const client_tls_options& options) {
  tls_context_ptr owner{SSL_CTX_new(TLS_server_method())};
  auto* const context = owner.get();
  if (context == nullptr)
    return option_error("can't set up TLS: " + tls::take_openssl_error());
  if (const auto set = set_versions_and_suites(context, options); !set)
    return set.reason();
  if (const auto set = set_certificate_and_key(context, options); !set)
    return set.reason();
  // Sessions aren't resumed, so that every connection's certificate meets the current files.
  SSL_CTX_set_options(context,
                      SSL_OP_NO_TICKET | SSL_OP_NO_RENEGOTIATION | SSL_OP_IGNORE_UNEXPECTED_EOF);
  SSL_CTX_set_num_tickets(context, 0);
  SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
  SSL_CTX_set_mode(context, SSL_MODE_RELEASE_BUFFERS);
  SSL_CTX_set_read_ahead(context, 1); // A record's header and body take one system call.
  SSL_CTX_set_alpn_select_cb(context, choose_application_protocol, nullptr);
  return owner;
}

caucus::result<std::shared_ptr<const client_authorities>>
load_client_authorities(const client_tls_options& options) {
  if (options.trusted_ca_file.empty())
    return std::shared_ptr<const client_authorities>{};
  const auto file = tls::pem_file::read("--trusted-ca-file", options.trusted_ca_file,
                                        tls::pem_file::list_bytes_max);
  if (!file)
    return file.reason();
  auto certificates = file->certificates();
  if (!certificates)
    return certificates.reason();
  auto lists =
    options.client_crl_file.empty()
      ? std::vector<tls::crl_ptr>{}
      : tls::pem_file::read_revocation_lists("--client-crl-file", options.client_crl_file);
  if (!lists)
    return lists.reason();
  tls::trust trust{*certificates, *std::move(lists)};
  if (!trust.issuer_of_unsound_list().empty())
    return option_error("--client-crl-file " + options.client_crl_file + " isn't signed by "
                        + trust.issuer_of_unsound_list() + " of " + file->name());
  return std::make_shared<const client_authorities>(
    client_authorities{*std::move(certificates), std::move(trust)});
}

caucus::result<void> check_expiry(const SSL_CTX* context, const client_tls_options& options) {
  const auto* until = X509_get0_notAfter(SSL_CTX_get0_certificate(context));
  if (X509_cmp_current_time(until) < 0)
    return option_error("--cert-file " + options.cert_file + " has expired on "
                        + tls::to_string(until));
  return {};
}

} // namespace kv::port
