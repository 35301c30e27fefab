#pragma once

#include "actors/admin/status/node_report.hpp"
#include "caucus/http.hpp"

#include <string>
#include <vector>

namespace caucus {

/// Renders the console at `/`, which says what the port is for and shows the cluster's health. All
/// texts may come from users and are escaped.
struct home_page {
  node_report report;               ///< Shown until the page's script has fetched a newer status.
  std::vector<std::string> paths{}; ///< The paths of the program's own handlers.

  [[nodiscard]] http::response answer() const;
};

} // namespace caucus
