#include "apps/caucus/cert/authority_files.hpp"

#include "persistence/disk/saved_text.hpp"
#include "transport/tls/certificate_summary.hpp"
#include "transport/tls/secret.hpp"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <format>
#include <unistd.h>

namespace caucus_tool {

using caucus::errc;
using caucus::error;
using caucus::result;
using caucus::tls::certificate_maker;

namespace {

constexpr size_t pem_bytes_max = size_t{1} << 20;

std::string prompt_for_passphrase(const std::string& file) {
  // `getpass` reads from the terminal without echo, or from standard input if there is no terminal.
  const auto* passphrase = ::getpass(("passphrase of " + file + ": ").c_str());
  return passphrase != nullptr ? passphrase : "";
}

} // namespace

std::string format_date(certificate_maker::time_point time) { return std::format("{:%F}", time); }

result<certificate_maker::file> read_pem(const std::string& name) {
  if (::access(name.c_str(), R_OK) != 0)
    return error{errno == ENOENT ? errc::not_found : errc::io_failed,
                 name + " can't be read: " + std::strerror(errno)};
  auto text = caucus::saved_text::read(name, pem_bytes_max);
  if (!text)
    return error{text.reason().code, name + " can't be read: " + text.reason().what};
  return certificate_maker::file{name, text->text()};
}

result<certificate_maker> read_authority(const file_pair& files) {
  auto certificate = read_pem(files.certificate);
  if (!certificate && certificate.reason().code == errc::not_found)
    return error{errc::not_found,
                 "there is no authority " + files.certificate
                   + ": make one with 'caucus cert ca', or say with --ca FILE where it is"};
  if (!certificate)
    return std::move(certificate).reason();
  auto key = read_pem(files.key);
  if (!key && key.reason().code == errc::not_found)
    return error{errc::not_found, "the authority's key " + files.key
                                    + " is missing; say with --ca-key FILE where it is"};
  if (!key)
    return std::move(key).reason();
  auto maker =
    certificate_maker::open(*certificate, *key, [&] { return prompt_for_passphrase(files.key); });
  if (!maker)
    return maker;
  const auto now = std::chrono::system_clock::now();
  if (maker->valid().end <= now)
    return error{errc::invalid_argument,
                 "the authority " + files.certificate + " expired on "
                   + format_date(maker->valid().end)
                   + ": make a new one with 'caucus cert ca', and new certificates for all"};
  if (maker->valid().begin > now)
    return error{errc::invalid_argument,
                 "the authority " + files.certificate + " is not valid before "
                   + format_date(maker->valid().begin) + "; is this machine's clock right?"};
  return maker;
}

result<certificate_maker> export_authorities(const std::string& secret_file,
                                             const std::string& path) {
  using caucus::tls::certificate_summary;
  auto derived = caucus::tls::secret_authorities::read_file(secret_file);
  if (!derived)
    return std::move(derived).reason();
  const auto existing = read_pem(path);
  if (existing || existing.reason().code != errc::not_found) {
    const auto theirs = existing ? certificate_summary::read_all(*existing) : existing.reason();
    const auto ours = certificate_summary::read_all({secret_file, derived->certificates});
    if (!theirs || !ours)
      return theirs ? ours.reason() : theirs.reason();
    if (std::ranges::find_first_of(*theirs, *ours, {}, &certificate_summary::name,
                                   &certificate_summary::name)
        == theirs->end())
      return error{errc::already_exists, path + " has another authority than " + secret_file
                                           + ": remove it, or name another folder with --out"};
  }
  if (auto written = write_public_file(path, derived->certificates); !written)
    return std::move(written).reason();
  return std::move(derived->signer);
}

} // namespace caucus_tool
