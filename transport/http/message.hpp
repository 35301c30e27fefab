#pragma once

#include <string>
#include <utility>
#include <vector>

namespace caucus::http {

struct request {
  std::string method;
  std::string path;  ///< As it was sent: percent-encoded.
  std::string query; ///< What follows the question mark.
  std::string body{};
  /// Why who asks may see only what everybody may, such as `/livez`; empty: it may see all.
  std::string refusal{};
};

struct response {
  unsigned status = 200;
  std::string type = "application/json"; ///< Empty: the answer has none.
  std::string body{};
  std::vector<std::pair<std::string, std::string>> headers{};
};

} // namespace caucus::http
