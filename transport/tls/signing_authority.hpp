#pragma once

#include "transport/tls/certificate_maker.hpp"
#include "transport/tls/trust.hpp"

namespace caucus::tls {

/// An authority's certificate and key, read from PEM. Private to `certificate_maker`.
class signing_authority {
public:
  static result<signing_authority> open(const certificate_maker::file& certificate,
                                        const certificate_maker::file& key,
                                        const certificate_maker::passphrase& ask);

  [[nodiscard]] X509* certificate() const noexcept { return chain_.leaf(); }
  /// This certificate and those above it, except the root. A holder has to show them.
  [[nodiscard]] std::vector<X509*> intermediates() const;
  /// The period in which the whole chain is valid.
  [[nodiscard]] certificate_maker::period valid() const;

  [[nodiscard]] result<void> sign(X509* x) const;

  /// Whether a process that trusts the authority's file would accept this certificate, apart from
  /// its dates.
  [[nodiscard]] result<void> check(X509* signed_one, holder::role role) const;

private:
  std::string file_;
  chain chain_; ///< From the certificate that the key belongs to, as far up as the file goes.
  key_ptr key_;
};

/// All certificates of a file, at least one.
result<std::vector<x509_ptr>> read_certificates(const certificate_maker::file& from);

/// The period in which a certificate is valid.
certificate_maker::period period_of(const X509* x);

} // namespace caucus::tls
