#include "transport/tls/certificate_maker.hpp"

#include "base/one_line.hpp"
#include "base/utf8.hpp"
#include "transport/tls/certified_host.hpp"
#include "transport/tls/signing_authority.hpp"

#include <algorithm>
#include <openssl/bn.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

namespace caucus::tls {

namespace {

constexpr size_t common_name_chars_max = 64; // RFC 5280, ub-common-name
constexpr size_t hosts_max = 100;            // All of them are in each handshake.

error failed_to(const char* what) {
  return {errc::io_failed, std::string{"OpenSSL can't "} + what + ": " + take_openssl_error()};
}

bool set_period(X509* to, const certificate_maker::period& x) {
  using std::chrono::system_clock;
  return ASN1_TIME_set(X509_getm_notBefore(to), system_clock::to_time_t(x.begin)) != nullptr
         && ASN1_TIME_set(X509_getm_notAfter(to), system_clock::to_time_t(x.end)) != nullptr;
}

bool set_random_serial(X509* to) {
  constexpr int bits = 159; // With the sign 20 bytes, the longest there may be.
  const openssl_ptr<BIGNUM, BN_free> number{BN_new()};
  return number && BN_rand(number.get(), bits, BN_RAND_TOP_ONE, BN_RAND_BOTTOM_ANY) == 1
         && BN_to_ASN1_INTEGER(number.get(), X509_get_serialNumber(to)) != nullptr;
}

bool add_extension(X509* to, X509* issuer, int kind, const char* value) {
  X509V3_CTX context;
  X509V3_set_ctx(&context, issuer, to, nullptr, nullptr, 0);
  const openssl_ptr<X509_EXTENSION, X509_EXTENSION_free> made{
    X509V3_EXT_conf_nid(nullptr, &context, kind, value)};
  return made && X509_add_ext(to, made.get(), -1) == 1;
}

bool add_name(GENERAL_NAMES* to, int kind, const std::string& value) {
  openssl_ptr<GENERAL_NAME, GENERAL_NAME_free> name{GENERAL_NAME_new()};
  openssl_ptr<ASN1_STRING, ASN1_STRING_free> text{
    ASN1_STRING_type_new(kind == GEN_IPADD ? V_ASN1_OCTET_STRING : V_ASN1_IA5STRING)};
  if (!name || !text
      || ASN1_STRING_set(text.get(), value.data(), static_cast<int>(value.size())) != 1)
    return false;
  GENERAL_NAME_set0_value(name.get(), kind, text.release());
  if (sk_GENERAL_NAME_push(to, name.get()) == 0)
    return false;
  (void)name.release(); // The list owns it.
  return true;
}

bool add_alternative_names(X509* to, const holder& whom, const std::vector<certified_host>& hosts) {
  const names_ptr names{sk_GENERAL_NAME_new_null()};
  return names && add_name(names.get(), GEN_URI, to_uri(whom))
         && std::all_of(hosts.begin(), hosts.end(),
                        [&](const certified_host& x) {
                          return x.address.empty() ? add_name(names.get(), GEN_DNS, x.name)
                                                   : add_name(names.get(), GEN_IPADD, x.address);
                        })
         && X509_add1_ext_i2d(to, NID_subject_alt_name, names.get(), 0, X509V3_ADD_DEFAULT) == 1;
}

bool add_to_subject(X509* to, int kind, std::string_view value) {
  return X509_NAME_add_entry_by_NID(X509_get_subject_name(to), kind, MBSTRING_UTF8,
                                    reinterpret_cast<const unsigned char*>(value.data()),
                                    static_cast<int>(value.size()), -1, 0)
         == 1;
}

/// Begins a certificate for a new key. Its issuer, extensions and signature are missing.
x509_ptr begin_certificate(const std::string& name, EVP_PKEY* key,
                           const certificate_maker::period& valid) {
  x509_ptr x{X509_new()};
  if (!x || X509_set_version(x.get(), X509_VERSION_3) != 1 || !set_random_serial(x.get())
      || !set_period(x.get(), valid) || X509_set_pubkey(x.get(), key) != 1
      || !add_to_subject(x.get(), NID_commonName, name))
    return nullptr;
  return x;
}

result<certificate_maker::made> to_pem(X509* certificate, EVP_PKEY* key,
                                       const std::vector<X509*>& intermediates = {}) {
  const bio_ptr first{BIO_new(BIO_s_mem())};
  const bio_ptr second{BIO_new(BIO_s_mem())};
  if (!first || !second || PEM_write_bio_X509(first.get(), certificate) != 1
      || std::any_of(intermediates.begin(), intermediates.end(),
                     [&](X509* x) { return PEM_write_bio_X509(first.get(), x) != 1; })
      || PEM_write_bio_PKCS8PrivateKey(second.get(), key, nullptr, nullptr, 0, nullptr, nullptr)
           != 1)
    return failed_to("write a certificate");
  return certificate_maker::made{text_in(first.get()), text_in(second.get()),
                                 period_of(certificate)};
}

result<void> check_name(const std::string& name) {
  const auto refuse = [&](const std::string& why) {
    return error{errc::invalid_argument, "'" + name + "' can't be a certificate's name: " + why};
  };
  if (name.empty())
    return refuse("it is empty");
  if (std::ranges::any_of(name, is_control_character))
    return refuse("it has a line break or another control character");
  size_t chars = 0;
  for (std::string_view rest = name; !rest.empty(); ++chars) {
    const auto bytes = utf8_length(rest);
    if (bytes == 0)
      return refuse("it isn't UTF-8");
    rest.remove_prefix(bytes);
  }
  if (chars > common_name_chars_max)
    return refuse("it has " + std::to_string(chars) + " characters, and 64 are the most");
  return {};
}

/// Each host once.
result<std::vector<certified_host>> read_hosts(const std::vector<std::string>& from) {
  std::vector<certified_host> hosts;
  for (const auto& text : from) {
    auto host = certified_host::parse(text);
    if (!host)
      return std::move(host).reason();
    if (std::find(hosts.begin(), hosts.end(), *host) == hosts.end())
      hosts.push_back(*std::move(host));
  }
  if (hosts.size() > hosts_max)
    return error{errc::invalid_argument, "a certificate names 100 hosts at most, and these are "
                                           + std::to_string(hosts.size())};
  return hosts;
}

} // namespace

certificate_maker::period certificate_maker::days_from_now(int days) {
  const auto now = std::chrono::system_clock::now();
  return {now - std::chrono::hours{1}, now + std::chrono::hours{24} * days};
}

result<certificate_maker::made>
certificate_maker::make_authority(const std::string& name, const period& valid, evp_pkey_st* key) {
  if (auto fine = check_name(name); !fine)
    return std::move(fine).reason();
  const key_ptr new_key{key == nullptr ? EVP_EC_gen("P-256") : nullptr};
  if (key == nullptr)
    key = new_key.get();
  const auto x = key != nullptr ? begin_certificate(name, key, valid) : nullptr;
  if (!x || X509_set_issuer_name(x.get(), X509_get_subject_name(x.get())) != 1
      || !add_extension(x.get(), x.get(), NID_basic_constraints, "critical,CA:TRUE,pathlen:0")
      || !add_extension(x.get(), x.get(), NID_key_usage, "critical,keyCertSign,cRLSign")
      || !add_extension(x.get(), x.get(), NID_subject_key_identifier, "hash")
      || !add_extension(x.get(), x.get(), NID_authority_key_identifier, "keyid:always")
      || X509_sign(x.get(), key, EVP_sha256()) == 0)
    return failed_to("make an authority");
  return to_pem(x.get(), key);
}

result<certificate_maker> certificate_maker::open(const file& certificate, const file& key,
                                                  const passphrase& ask) {
  auto x = signing_authority::open(certificate, key, ask);
  if (!x)
    return std::move(x).reason();
  return certificate_maker{std::make_shared<const signing_authority>(*std::move(x))};
}

certificate_maker::period certificate_maker::valid() const { return authority_->valid(); }

result<certificate_maker::made> certificate_maker::make(const request& x) const {
  if (auto fine = check_name(x.name); !fine)
    return std::move(fine).reason();
  const bool is_node = x.whom.is == holder::role::node;
  auto hosts = read_hosts(x.hosts);
  if (!hosts)
    return std::move(hosts).reason();
  if (is_node && hosts->empty())
    return error{errc::invalid_argument, "a node's certificate needs a host"};
  const period valid{x.valid.begin, std::min(x.valid.end, authority_->valid().end)};
  if (valid.end <= valid.begin)
    return error{errc::invalid_argument, "the certificate would end before it begins; is the "
                                         "authority's certificate still good?"};
  const key_ptr key{EVP_EC_gen("P-256")};
  const auto leaf = key ? begin_certificate(x.name, key.get(), valid) : nullptr;
  auto* issuer = authority_->certificate();
  const auto* usage = is_node ? "serverAuth,clientAuth" : "clientAuth";
  const bool has_issuer_id = X509_get0_subject_key_id(issuer) != nullptr;
  if (!leaf || X509_set_issuer_name(leaf.get(), X509_get_subject_name(issuer)) != 1
      || (x.is_for_secret_holder
          && !add_to_subject(leaf.get(), NID_organizationalUnitName, secret_holder_unit))
      || !add_extension(leaf.get(), issuer, NID_basic_constraints, "critical,CA:FALSE")
      || !add_extension(leaf.get(), issuer, NID_key_usage, "critical,digitalSignature")
      || !add_extension(leaf.get(), issuer, NID_ext_key_usage, usage)
      || !add_extension(leaf.get(), issuer, NID_subject_key_identifier, "hash")
      || (has_issuer_id
          && !add_extension(leaf.get(), issuer, NID_authority_key_identifier, "keyid:always"))
      || !add_alternative_names(leaf.get(), x.whom, *hosts))
    return failed_to("make a certificate");
  if (auto done = authority_->sign(leaf.get()); !done)
    return std::move(done).reason();
  if (auto fine = authority_->check(leaf.get(), x.whom.is); !fine)
    return std::move(fine).reason();
  return to_pem(leaf.get(), key.get(), authority_->intermediates());
}

} // namespace caucus::tls
