#include "transport/tls/secret.hpp"

#include "base/hex.hpp"
#include "transport/tls/pem_file.hpp"

#include <openssl/core_names.h>
#include <openssl/ec.h>
#include <openssl/kdf.h>
#include <openssl/param_build.h>
#include <openssl/rand.h>

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <sstream>

namespace caucus::tls {

namespace {

constexpr std::string_view secret_authority_prefix = "caucus secret ";
constexpr size_t secret_file_bytes_max = size_t{1} << 20;

/// Maps 384 uniform bits to a P-256 key, with a negligible bias (FIPS 186-5, A.2.1).
key_ptr p256_key_from(const std::vector<unsigned char>& bits) {
  using number_ptr = openssl_ptr<BIGNUM, BN_clear_free>;
  const openssl_ptr<EC_GROUP, EC_GROUP_free> group{
    EC_GROUP_new_by_curve_name(NID_X9_62_prime256v1)};
  const openssl_ptr<BN_CTX, BN_CTX_free> scratch{BN_CTX_new()};
  const number_ptr scalar{BN_bin2bn(bits.data(), static_cast<int>(bits.size()), nullptr)};
  if (!group || !scratch || !scalar)
    return nullptr;
  BN_set_flags(scalar.get(), BN_FLG_CONSTTIME);
  const number_ptr range{BN_dup(EC_GROUP_get0_order(group.get()))};
  const openssl_ptr<EC_POINT, EC_POINT_free> point{EC_POINT_new(group.get())};
  const openssl_ptr<OSSL_PARAM_BLD, OSSL_PARAM_BLD_free> builder{OSSL_PARAM_BLD_new()};
  std::array<unsigned char, 65> public_key{};
  if (!range || !point || !builder || BN_sub_word(range.get(), 1) != 1
      || BN_mod(scalar.get(), scalar.get(), range.get(), scratch.get()) != 1
      || BN_add_word(scalar.get(), 1) != 1
      || EC_POINT_mul(group.get(), point.get(), scalar.get(), nullptr, nullptr, scratch.get()) != 1
      || EC_POINT_point2oct(group.get(), point.get(), POINT_CONVERSION_UNCOMPRESSED,
                            public_key.data(), public_key.size(), scratch.get())
           != public_key.size()
      || OSSL_PARAM_BLD_push_utf8_string(builder.get(), OSSL_PKEY_PARAM_GROUP_NAME, "P-256", 0) != 1
      || OSSL_PARAM_BLD_push_BN(builder.get(), OSSL_PKEY_PARAM_PRIV_KEY, scalar.get()) != 1
      || OSSL_PARAM_BLD_push_octet_string(builder.get(), OSSL_PKEY_PARAM_PUB_KEY, public_key.data(),
                                          public_key.size())
           != 1)
    return nullptr;
  const openssl_ptr<OSSL_PARAM, OSSL_PARAM_free> parameters{OSSL_PARAM_BLD_to_param(builder.get())};
  const openssl_ptr<EVP_PKEY_CTX, EVP_PKEY_CTX_free> context{
    EVP_PKEY_CTX_new_from_name(nullptr, "EC", nullptr)};
  EVP_PKEY* key = nullptr;
  if (parameters && context && EVP_PKEY_fromdata_init(context.get()) == 1)
    EVP_PKEY_fromdata(context.get(), &key, EVP_PKEY_KEYPAIR, parameters.get());
  return key_ptr{key};
}

/// The first value of this kind in a subject's or issuer's name; empty if there is none.
std::string_view name_entry(const X509_NAME* name, int kind) {
  const int index = X509_NAME_get_index_by_NID(name, kind, -1);
  if (index < 0)
    return {};
  const auto* value = X509_NAME_ENTRY_get_data(X509_NAME_get_entry(name, index));
  return {reinterpret_cast<const char*>(ASN1_STRING_get0_data(value)),
          static_cast<size_t>(ASN1_STRING_length(value))};
}

} // namespace

result<std::vector<secret>> secret::read_file(const std::string& path) {
  const auto file = pem_file::read_bytes("secret-file", path, secret_file_bytes_max);
  if (!file)
    return file.reason();
  const auto refuse = [&file](const std::string& why) {
    return error{errc::invalid_option, file->name() + why};
  };
  if (file->text().find('\0') != std::string::npos)
    return refuse(" is binary or saved as UTF-16: save it as plain text (UTF-8)");
  std::vector<secret> secrets;
  auto text = file->text();
  if (text.find('\n') == std::string::npos) // Lines that end with CR alone.
    std::ranges::replace(text, '\r', '\n');
  std::istringstream lines{text};
  size_t number = 0;
  for (std::string line; std::getline(lines, line);) {
    ++number;
    std::istringstream words{line.substr(0, line.find('#'))};
    std::string digits;
    if (!(words >> digits))
      continue;
    secret next;
    if (digits.size() != 2 * next.bytes_.size() || !(words >> std::ws).eof()
        || OPENSSL_hexstr2buf_ex(next.bytes_.data(), next.bytes_.size(), nullptr, digits.c_str(), 0)
             != 1) {
      take_openssl_error();
      return refuse(", line " + std::to_string(number)
                    + ": expected one secret of 64 hexadecimal digits, as 'caucus secret' writes");
    }
    if (secrets.size() == secrets_per_file_max)
      return refuse(" has more than " + std::to_string(secrets_per_file_max) + " secrets");
    secrets.push_back(next);
  }
  if (secrets.empty())
    return refuse(" has no secret: copy the cluster's secret there. For a new cluster, make one "
                  "with 'caucus secret FILE'");
  return secrets;
}

result<void> secret::create_file(const std::string& path) {
  const auto failure = [&path] {
    return errno == EEXIST ? error{errc::already_exists, path + " exists already"}
                           : error{errc::io_failed, "can't write " + path + ": " + strerror(errno)};
  };
  const auto text = random_hex(sizeof bytes_) + '\n';
  auto draft = path + ".XXXXXX";
  const int file = ::mkostemp(draft.data(), O_CLOEXEC); // Its mode is 0600.
  if (file < 0)
    return failure();
  errno = ENOSPC; // A short write sets no error.
  // Unlike `rename`, `link` never replaces a secret that another process has just made.
  auto outcome = ::write(file, text.data(), text.size()) == std::ssize(text) && ::fsync(file) == 0
                     && ::link(draft.c_str(), path.c_str()) == 0
                   ? result<void>{}
                   : failure();
  ::close(file);
  ::unlink(draft.c_str());
  return outcome;
}

std::vector<unsigned char> secret::derive(std::string_view purpose, size_t size) const {
  const openssl_ptr<EVP_PKEY_CTX, EVP_PKEY_CTX_free> context{
    EVP_PKEY_CTX_new_id(EVP_PKEY_HKDF, nullptr)};
  std::vector<unsigned char> derived(size);
  if (!context || EVP_PKEY_derive_init(context.get()) != 1
      || EVP_PKEY_CTX_set_hkdf_md(context.get(), EVP_sha256()) != 1
      || EVP_PKEY_CTX_set1_hkdf_key(context.get(), bytes_.data(), sizeof bytes_) != 1
      || EVP_PKEY_CTX_add1_hkdf_info(context.get(),
                                     reinterpret_cast<const unsigned char*>(purpose.data()),
                                     static_cast<int>(purpose.size()))
           != 1
      || EVP_PKEY_derive(context.get(), derived.data(), &size) != 1)
    throw std::runtime_error{"OpenSSL can't derive a key: " + take_openssl_error()};
  return derived;
}

std::string secret::fingerprint() const { return to_hex(derive("caucus fingerprint 1", 4)); }

result<certificate_maker::made> secret::derive_authority() const {
  using namespace std::chrono;
  const auto key = p256_key_from(derive("caucus authority 1", 48));
  if (!key)
    return error{errc::io_failed, "OpenSSL can't derive an authority: " + take_openssl_error()};
  // The authority lasts as long as its secret is in use, whatever the clocks say.
  return certificate_maker::make_authority(std::string{secret_authority_prefix} + fingerprint(),
                                           {sys_days{1970y / 1 / 1}, sys_days{2200y / 1 / 1}},
                                           key.get());
}

result<secret_authorities> secret_authorities::read_file(const std::string& path) {
  const auto secrets = secret::read_file(path);
  if (!secrets)
    return secrets.reason();
  std::vector<certificate_maker::made> authorities;
  std::string certificates;
  std::string fingerprints;
  for (const auto& each : *secrets) {
    auto authority = each.derive_authority();
    if (!authority)
      return std::move(authority).reason();
    certificates += authority->certificate;
    fingerprints.append(fingerprints.empty() ? "" : ",").append(each.fingerprint());
    authorities.push_back(*std::move(authority));
  }
  auto signer = certificate_maker::open({path, authorities.front().certificate},
                                        {path, authorities.front().key});
  if (!signer)
    return std::move(signer).reason();
  return secret_authorities{*std::move(signer), std::move(certificates), std::move(fingerprints)};
}

bool is_from_secret(const x509_st* certificate) {
  return name_entry(X509_get_issuer_name(certificate), NID_commonName)
    .starts_with(secret_authority_prefix);
}

bool is_of_secret_holder(const x509_st* certificate) {
  return is_from_secret(certificate)
         && name_entry(X509_get_subject_name(certificate), NID_organizationalUnitName)
              == certificate_maker::secret_holder_unit;
}

std::string random_hex(size_t bytes) {
  std::vector<unsigned char> random(bytes);
  if (RAND_priv_bytes(random.data(), static_cast<int>(random.size())) != 1)
    throw std::runtime_error{"OpenSSL has no random numbers: " + take_openssl_error()};
  return to_hex(random);
}

} // namespace caucus::tls
