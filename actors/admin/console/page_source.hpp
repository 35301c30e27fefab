#pragma once

#include <string_view>

namespace caucus {

/// The files in `actors/admin/console` as one page. `{{title}}` and the like are left for
/// `home_page`.
struct page_source {
  static const std::string_view html;
  static const std::string_view style_hash; ///< As in a Content-Security-Policy.
  static const std::string_view script_hash;
};

} // namespace caucus
