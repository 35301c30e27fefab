#pragma once

#include "actors/admin/status/node_report.hpp"
#include "caucus/http.hpp"

#include <string>
#include <vector>

namespace caucus {

/// What a node's front page says: for people who found the port and wonder what it is, or to see
/// how the cluster is. Any of the texts may come from users, and stays text.
struct home_page {
  node_report now;                  ///< Shown until the page's script has asked for a newer one.
  std::vector<std::string> paths{}; ///< Of the program's own pages.

  [[nodiscard]] http::response answer() const;
};

} // namespace caucus
