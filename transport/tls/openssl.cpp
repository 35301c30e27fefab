#include "transport/tls/openssl.hpp"

#include <openssl/err.h>

#include <algorithm>
#include <arpa/inet.h>
#include <array>
#include <ctime>

namespace caucus::tls {

namespace {

std::string text_of(const X509_NAME* x) {
  constexpr unsigned long flags = XN_FLAG_ONELINE & ~XN_FLAG_SPC_EQ & ~ASN1_STRFLGS_ESC_MSB;
  const bio_ptr out{BIO_new(BIO_s_mem())};
  return out && X509_NAME_print_ex(out.get(), x, 0, flags) >= 0 ? text_in(out.get()) : "?";
}

} // namespace

std::string text_in(BIO* x) {
  char* text = nullptr;
  const auto size = BIO_get_mem_data(x, &text);
  return size > 0 ? std::string{text, static_cast<size_t>(size)} : std::string{};
}

std::string take_openssl_error() {
  const auto code = ERR_peek_last_error();
  const char* reason = code != 0 ? ERR_reason_error_string(code) : nullptr;
  ERR_clear_error();
  return reason != nullptr ? reason : "OpenSSL doesn't say why";
}

x509_ptr share(X509* x) {
  X509_up_ref(x);
  return x509_ptr{x};
}

bool is_self_issued(X509* x) { return X509_self_signed(x, 0) == 1; }

std::chrono::system_clock::time_point to_time_point(const ASN1_TIME* x) {
  using std::chrono::system_clock;
  // The year 9999 stands for "no end" (RFC 5280, 4.1.2.5), and is beyond this clock.
  const auto latest = system_clock::to_time_t(system_clock::time_point::max()) - 1;
  std::tm parts{};
  ASN1_TIME_to_tm(x, &parts);
  return system_clock::from_time_t(std::clamp<time_t>(timegm(&parts), 0, latest));
}

std::string subject_of(const X509* x) { return text_of(X509_get_subject_name(x)); }
std::string issuer_of(const X509* x) { return text_of(X509_get_issuer_name(x)); }

std::string to_string(const ASN1_TIME* x) {
  const bio_ptr out{BIO_new(BIO_s_mem())};
  return out && ASN1_TIME_print(out.get(), x) == 1 ? text_in(out.get()) : "?";
}

std::string address_in(const ASN1_STRING* x) {
  std::array<char, INET6_ADDRSTRLEN> text{};
  const auto size = ASN1_STRING_length(x);
  if (size != 4 && size != 16)
    return "an address of " + std::to_string(size) + " bytes";
  ::inet_ntop(size == 4 ? AF_INET : AF_INET6, ASN1_STRING_get0_data(x), text.data(), text.size());
  return text.data();
}

std::string common_name_in(const X509* certificate) {
  const auto* subject = X509_get_subject_name(certificate);
  int last = -1;
  for (int at = -1; (at = X509_NAME_get_index_by_NID(subject, NID_commonName, at)) >= 0;)
    last = at;
  if (last < 0)
    return {};
  unsigned char* text = nullptr;
  const int size =
    ASN1_STRING_to_UTF8(&text, X509_NAME_ENTRY_get_data(X509_NAME_get_entry(subject, last)));
  if (size < 0)
    return {};
  std::string name{reinterpret_cast<const char*>(text), static_cast<size_t>(size)};
  OPENSSL_free(text);
  return name;
}

bool is_certified_for_host(X509* certificate, const std::string& host) {
  const auto has = [certificate](const std::string& name, unsigned flags) {
    return X509_check_host(certificate, name.data(), name.size(),
                           X509_CHECK_FLAG_NEVER_CHECK_SUBJECT | flags, nullptr)
           == 1;
  };
  // OpenSSL's wildcards match no name with an underscore, which containers often have.
  const bool needs_own_wildcard =
    host.find('_') != host.npos && std::ranges::count(host, '.') >= 2 && host.front() != '.';
  const bool is_named =
    X509_check_ip_asc(certificate, host.c_str(), 0) == 1
    || has(host, X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS)
    || (needs_own_wildcard && has("*" + host.substr(host.find('.')), X509_CHECK_FLAG_NO_WILDCARDS));
  ERR_clear_error();
  return is_named;
}

} // namespace caucus::tls
