#pragma once

#include <openssl/bio.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include <chrono>
#include <memory>
#include <string>

namespace caucus::tls {

/// Frees what OpenSSL's functions have made.
template <auto Free>
struct freed_by {
  template <class T>
  void operator()(T* x) const noexcept {
    Free(x);
  }
};

/// Owns an object of OpenSSL.
template <class T, auto Free>
using openssl_ptr = std::unique_ptr<T, freed_by<Free>>;

using x509_ptr = openssl_ptr<X509, X509_free>;
using key_ptr = openssl_ptr<EVP_PKEY, EVP_PKEY_free>;
using crl_ptr = openssl_ptr<X509_CRL, X509_CRL_free>;
using bio_ptr = openssl_ptr<BIO, BIO_free>;
using names_ptr = openssl_ptr<GENERAL_NAMES, GENERAL_NAMES_free>;

/// Describes and clears this thread's OpenSSL error.
std::string take_openssl_error();

/// The content of a memory BIO.
std::string text_in(BIO* x);

/// A new reference to the certificate.
x509_ptr share(X509* x);
/// Whether it is a root: its subject has issued it.
bool is_self_issued(X509* x);
std::chrono::system_clock::time_point to_time_point(const ASN1_TIME* x);

/// `CN=node 1`.
std::string subject_of(const X509* x);
std::string issuer_of(const X509* x);
/// The last common name of the subject, which is the one that Go takes. Empty if there is none.
std::string common_name_in(const X509* certificate);
/// Whether an alternative name matches this host name or IP address.
bool is_certified_for_host(X509* certificate, const std::string& host);
std::string to_string(const ASN1_TIME* x);
/// An alternative name of type IP address.
std::string address_in(const ASN1_STRING* x);

} // namespace caucus::tls
