#pragma once

#include <string_view>

namespace caucus {

/// The files in `actors/admin/console`, joined into one page at build time. `home_page` fills in
/// placeholders such as `{{title}}`.
struct page_source {
  static const std::string_view html;
  static const std::string_view style_hash; ///< In the format of a Content-Security-Policy.
  static const std::string_view script_hash;
};

} // namespace caucus
