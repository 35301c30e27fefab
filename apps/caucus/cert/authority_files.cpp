#include "apps/caucus/cert/authority_files.hpp"

#include "persistence/disk/saved_text.hpp"

#include <array>
#include <cerrno>
#include <cstring>
#include <ctime>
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

std::string format_date(certificate_maker::time_point time) {
  const auto seconds = std::chrono::system_clock::to_time_t(time);
  std::tm parts{};
  std::array<char, 32> text{};
  gmtime_r(&seconds, &parts);
  return {text.data(), std::strftime(text.data(), text.size(), "%Y-%m-%d", &parts)};
}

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

} // namespace caucus_tool
