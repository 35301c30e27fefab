#include "transport/tls/trust.hpp"

#include <openssl/err.h>

#include <algorithm>

namespace caucus::tls {

namespace {

void free_list(STACK_OF(X509) * list) { sk_X509_free(list); }

bool has_issuer_among(X509* certificate, const std::vector<x509_ptr>& all) {
  return std::any_of(all.begin(), all.end(), [&](const x509_ptr& x) {
    return X509_check_issued(x.get(), certificate) == X509_V_OK;
  });
}

/// `issuer` is null if it isn't known. It tells apart authorities that have the same name.
bool is_listed(X509_CRL* list, X509* certificate, X509* issuer) {
  X509_REVOKED* entry = nullptr;
  const bool is_revoked =
    X509_CRL_get0_by_cert(list, &entry, certificate) == 1
    && (issuer == nullptr || X509_CRL_verify(list, X509_get0_pubkey(issuer)) == 1);
  ERR_clear_error();
  return is_revoked;
}

} // namespace

chain chain::of(STACK_OF(X509) * all) {
  chain copy;
  for (int i = 0; i < sk_X509_num(all); ++i)
    copy.certificates.push_back(share(sk_X509_value(all, i)));
  return copy;
}

std::chrono::system_clock::time_point chain::valid_until() const {
  auto until = std::chrono::system_clock::time_point::max();
  for (const auto& x : certificates)
    until = std::min(until, to_time_point(X509_get0_notAfter(x.get())));
  return until;
}

bool chain::serves(int purpose) const {
  const uint32_t wanted =
    XKU_ANYEKU | (purpose == X509_PURPOSE_SSL_SERVER ? XKU_SSL_SERVER : XKU_SSL_CLIENT);
  // A certificate without the extension has all bits.
  return std::ranges::all_of(certificates, [wanted](const x509_ptr& x) {
    return (X509_get_extended_key_usage(x.get()) & wanted) != 0;
  });
}

trust::trust(const std::vector<x509_ptr>& authorities, std::vector<crl_ptr> revocation_lists)
  : store_{X509_STORE_new()}, revocation_lists_{std::move(revocation_lists)} {
  if (!store_)
    throw std::bad_alloc{};
  for (const auto& x : authorities) {
    X509_STORE_add_cert(store_.get(), x.get());
    // Only then: with this flag, OpenSSL doesn't check the roots above trusted authorities.
    if (!is_self_issued(x.get()) && !has_issuer_among(x.get(), authorities))
      X509_STORE_set_flags(store_.get(), X509_V_FLAG_PARTIAL_CHAIN);
  }
  for (const auto& list : revocation_lists_) {
    std::string named;
    bool is_signed = false;
    for (const auto& x : authorities)
      if (X509_NAME_cmp(X509_get_subject_name(x.get()), X509_CRL_get_issuer(list.get())) == 0) {
        named = subject_of(x.get());
        is_signed = is_signed || X509_CRL_verify(list.get(), X509_get0_pubkey(x.get())) == 1;
      }
    if (!named.empty() && !is_signed)
      unsound_issuer_ = named;
  }
  ERR_clear_error();
}

trust::verification trust::verify(const chain& shown, std::optional<time_point> at,
                                  int purpose) const {
  const openssl_ptr<STACK_OF(X509), free_list> untrusted{sk_X509_new_null()};
  const openssl_ptr<X509_STORE_CTX, X509_STORE_CTX_free> context{X509_STORE_CTX_new()};
  bool is_prepared = untrusted && context;
  for (const auto& x : shown.certificates)
    is_prepared = is_prepared && sk_X509_push(untrusted.get(), x.get()) > 0;
  if (!is_prepared
      || X509_STORE_CTX_init(context.get(), store(), shown.leaf(), untrusted.get()) != 1)
    throw std::bad_alloc{};
  if (at)
    X509_STORE_CTX_set_time(context.get(), 0, std::chrono::system_clock::to_time_t(*at));
  else
    X509_STORE_CTX_set_flags(context.get(), X509_V_FLAG_NO_CHECK_TIME);
  // A new context has no security level. Level 1 refuses MD5, SHA-1 and RSA below 1,024 bits.
  X509_VERIFY_PARAM_set_auth_level(X509_STORE_CTX_get0_param(context.get()), 1);
  const bool is_sound = X509_verify_cert(context.get()) == 1;
  ERR_clear_error();
  if (!is_sound) {
    const auto code = X509_STORE_CTX_get_error(context.get());
    return {code == X509_V_OK ? X509_V_ERR_UNSPECIFIED : code, {}};
  }
  auto used = chain::of(X509_STORE_CTX_get0_chain(context.get()));
  if (purpose != 0 && !used.serves(purpose))
    return {X509_V_ERR_INVALID_PURPOSE, {}};
  const auto code = has_revoked(used) ? X509_V_ERR_CERT_REVOKED : X509_V_OK;
  return {code, std::move(used)};
}

bool trust::has_revoked(const chain& used) const {
  const auto& all = used.certificates;
  for (size_t i = 0; i < all.size(); ++i)
    for (const auto& list : revocation_lists_)
      if (is_listed(list.get(), all[i].get(), i + 1 < all.size() ? all[i + 1].get() : nullptr))
        return true;
  return false;
}

} // namespace caucus::tls
