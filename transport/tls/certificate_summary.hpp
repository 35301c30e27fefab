#pragma once

#include "transport/tls/certificate_maker.hpp"

#include <optional>

namespace caucus::tls {

/// What a certificate says, for people.
struct certificate_summary {
  std::string name;   ///< The subject's common name, or all of the subject if it has none.
  std::string issuer; ///< The same for the issuer.
  bool is_authority = false;
  std::optional<holder> whom; ///< Absent if the certificate names no role.
  std::vector<std::string> hosts;
  certificate_maker::period valid;

  /// Every certificate of a PEM file, in its order. The error names the file.
  static result<std::vector<certificate_summary>> read_all(const certificate_maker::file& from);
};

} // namespace caucus::tls
