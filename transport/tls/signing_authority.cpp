#include "transport/tls/signing_authority.hpp"

#include <algorithm>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

namespace caucus::tls {

namespace {

constexpr size_t authority_certificates_max = 100;

/// As strict as OpenSSL's handshake is by default on Debian: RSA keys have 2048 bits.
constexpr int handshake_security_level = 2;

/// Of the certificates that fit, the one that lasts longest: an authority may have been prolonged.
template <class Fits>
X509* find_longest(const std::vector<x509_ptr>& all, const Fits& fits) {
  X509* best = nullptr;
  for (const auto& x : all)
    if (fits(x.get()) && (best == nullptr || period_of(x.get()).end > period_of(best).end))
      best = x.get();
  ERR_clear_error(); // Of keys that can't be compared.
  return best;
}

bio_ptr to_bio(const std::string& text) {
  return bio_ptr{BIO_new_mem_buf(text.data(), static_cast<int>(text.size()))};
}

/// What OpenSSL is told when it needs a passphrase.
struct asked_passphrase {
  const certificate_maker::passphrase* ask;
  std::optional<std::string> answer;

  static int give(char* to, int size, int /*is_writing*/, void* self) {
    auto& x = *static_cast<asked_passphrase*>(self);
    if (!x.answer)
      x.answer = *x.ask ? (*x.ask)() : "";
    if (x.answer->empty() || x.answer->size() > static_cast<size_t>(size))
      return -1;
    std::copy(x.answer->begin(), x.answer->end(), to);
    return static_cast<int>(x.answer->size());
  }
};

result<key_ptr> read_key(const certificate_maker::file& from,
                         const certificate_maker::passphrase& ask) {
  const auto bio = to_bio(from.text);
  asked_passphrase asked{&ask, {}};
  key_ptr key{bio ? PEM_read_bio_PrivateKey(bio.get(), nullptr, asked_passphrase::give, &asked)
                  : nullptr};
  const auto reason = take_openssl_error();
  if (key)
    return key;
  if (asked.answer)
    return error{errc::invalid_argument, asked.answer->empty()
                                           ? from.name + " needs a passphrase, and there was none"
                                           : "the passphrase doesn't open " + from.name};
  if (from.text.find("PRIVATE KEY-----") != from.text.npos)
    return error{errc::malformed, from.name + " has a private key that can't be read: " + reason};
  return error{errc::malformed, from.name
                                  + " has no private key; expected PEM text with a line "
                                    "-----BEGIN PRIVATE KEY-----"};
}

} // namespace

result<std::vector<x509_ptr>> read_certificates(const certificate_maker::file& from) {
  const auto bio = to_bio(from.text);
  std::vector<x509_ptr> all;
  while (bio && all.size() < authority_certificates_max) {
    x509_ptr next{PEM_read_bio_X509(bio.get(), nullptr, nullptr, nullptr)};
    if (!next)
      break;
    all.push_back(std::move(next));
  }
  const auto is_at_end = ERR_GET_REASON(ERR_peek_last_error()) == PEM_R_NO_START_LINE;
  const auto reason = take_openssl_error();
  if (!all.empty() && (is_at_end || all.size() == authority_certificates_max))
    return all;
  if (is_at_end)
    return error{errc::malformed, from.name
                                    + " has no certificate; expected PEM text with a line "
                                      "-----BEGIN CERTIFICATE-----"};
  return error{errc::malformed, from.name + " has a certificate that can't be read: " + reason};
}

certificate_maker::period period_of(const X509* x) {
  return {to_time_point(X509_get0_notBefore(x)), to_time_point(X509_get0_notAfter(x))};
}

result<signing_authority> signing_authority::open(const certificate_maker::file& certificate,
                                                  const certificate_maker::file& key,
                                                  const certificate_maker::passphrase& ask) {
  auto all = read_certificates(certificate);
  if (!all)
    return std::move(all).reason();
  auto own = read_key(key, ask);
  if (!own)
    return std::move(own).reason();
  auto* next =
    find_longest(*all, [&](X509* x) { return EVP_PKEY_eq(X509_get0_pubkey(x), own->get()) == 1; });
  if (next == nullptr)
    return error{errc::identity_mismatch, "the key in " + key.name + " doesn't belong to "
                                            + certificate.name
                                            + ": they come from two different authorities"};
  signing_authority x;
  x.file_ = certificate.name;
  while (next != nullptr && x.chain_.certificates.size() < all->size()) {
    x.chain_.certificates.push_back(share(next));
    const auto has_issued = [next](X509* above) {
      return X509_check_issued(above, next) == X509_V_OK;
    };
    next = is_self_issued(next) ? nullptr : find_longest(*all, has_issued);
  }
  x.key_ = *std::move(own);
  return x;
}

std::vector<X509*> signing_authority::intermediates() const {
  std::vector<X509*> all;
  for (const auto& x : chain_.certificates)
    if (!is_self_issued(x.get()))
      all.push_back(x.get());
  return all;
}

certificate_maker::period signing_authority::valid() const {
  certificate_maker::period common{.begin = {}, .end = chain_.valid_until()};
  for (const auto& x : chain_.certificates)
    common.begin = std::max(common.begin, period_of(x.get()).begin);
  return common;
}

result<void> signing_authority::sign(X509* x) const {
  // Ed25519 and Ed448 bring a digest of their own.
  const bool has_digest =
    EVP_PKEY_is_a(key_.get(), "ED25519") == 1 || EVP_PKEY_is_a(key_.get(), "ED448") == 1;
  if (X509_sign(x, key_.get(), has_digest ? nullptr : EVP_sha256()) == 0)
    return error{errc::io_failed, "the key of " + file_ + " can't sign: " + take_openssl_error()};
  return {};
}

result<void> signing_authority::check(X509* signed_one, holder::role role) const {
  const trust trusted{chain_.certificates, {}};
  const auto check_for = [&](int purpose) -> result<void> {
    const openssl_ptr<X509_STORE_CTX, X509_STORE_CTX_free> context{X509_STORE_CTX_new()};
    if (!context || X509_STORE_CTX_init(context.get(), trusted.store(), signed_one, nullptr) != 1)
      return error{errc::io_failed, "OpenSSL can't check a certificate: " + take_openssl_error()};
    auto* rules = X509_STORE_CTX_get0_param(context.get());
    X509_VERIFY_PARAM_set_flags(rules, X509_V_FLAG_NO_CHECK_TIME);
    X509_VERIFY_PARAM_set_auth_level(rules, handshake_security_level);
    X509_VERIFY_PARAM_set_purpose(rules, purpose);
    const bool is_good = X509_verify_cert(context.get()) == 1;
    ERR_clear_error();
    if (is_good)
      return {};
    const auto fault = X509_STORE_CTX_get_error(context.get());
    return error{errc::invalid_argument, "nobody would accept a certificate signed by " + file_
                                           + ": " + X509_verify_cert_error_string(fault)};
  };
  if (auto done = check_for(X509_PURPOSE_SSL_CLIENT); !done || role != holder::role::node)
    return done;
  return check_for(X509_PURPOSE_SSL_SERVER);
}

} // namespace caucus::tls
