#pragma once

#include "transport/tls/openssl.hpp"

#include <optional>
#include <vector>

namespace caucus::tls {

/// A certificate, followed by the authorities that lead from it to a trusted one.
struct chain {
  std::vector<x509_ptr> certificates;

  static chain of(STACK_OF(X509) * all);
  [[nodiscard]] X509* leaf() const { return certificates.front().get(); }
  /// When the first of them expires.
  [[nodiscard]] std::chrono::system_clock::time_point valid_until() const;
  /// Whether the extended key usages allow `X509_PURPOSE_SSL_CLIENT` or `X509_PURPOSE_SSL_SERVER`.
  /// Like Go and unlike OpenSSL, this counts `anyExtendedKeyUsage` and ignores the leaf's key
  /// usage.
  [[nodiscard]] bool serves(int purpose) const;
};

/// What `tls-ca` says: which authorities are trusted, and which certificates they have revoked.
/// Immutable, thread-safe.
class trust {
public:
  using time_point = std::chrono::system_clock::time_point;

  /// An authority is trusted even if the root above it isn't among `authorities`.
  trust(const std::vector<x509_ptr>& authorities, std::vector<crl_ptr> revocation_lists);

  [[nodiscard]] X509_STORE* store() const noexcept { return store_.get(); }
  [[nodiscard]] size_t revocation_lists() const noexcept { return revocation_lists_.size(); }

  /// The issuer of a revocation list that no trusted authority of that name has signed. Empty if
  /// all lists are signed, or belong to intermediate authorities that aren't in the file.
  [[nodiscard]] const std::string& issuer_of_unsound_list() const noexcept {
    return unsound_issuer_;
  }

  struct verification {
    int code = X509_V_OK; ///< OpenSSL's.
    chain used;           ///< If it is `X509_V_OK` or `X509_V_ERR_CERT_REVOKED`.
  };
  /// Without `at`, periods of validity don't count. `purpose` is that of `chain::serves`; 0: any.
  [[nodiscard]] verification verify(const chain& shown, std::optional<time_point> at,
                                    int purpose = 0) const;
  /// Unlike OpenSSL's own check, this needs no list from every authority, and a list that is
  /// overdue for renewal still counts: neither locks everybody out.
  [[nodiscard]] bool has_revoked(const chain& used) const;

private:
  openssl_ptr<X509_STORE, X509_STORE_free> store_;
  std::vector<crl_ptr> revocation_lists_;
  std::string unsound_issuer_;
};

} // namespace caucus::tls
