#pragma once

#include "apps/caucus/command.hpp"
#include "transport/http/percent.hpp"

namespace caucus_tool {

/// An actor as the command line names it: `KIND/NAME`. The name may contain further slashes.
struct actor_address {
  std::string kind;
  std::string name;

  /// Throws `failure` if the kind or the name is missing.
  static actor_address parse(const std::string& text) {
    const auto slash = text.find('/');
    if (slash == text.npos || slash == 0 || slash + 1 == text.size())
      throw failure{2, "'" + text
                         + "' is not an actor; expected KIND/NAME, or _/NAME for one that the "
                           "program opens itself"};
    return {text.substr(0, slash), text.substr(slash + 1)};
  }

  [[nodiscard]] std::string message_path(const std::string& message) const {
    using caucus::http::to_percent;
    return "/v1/actors/" + to_percent(kind) + "/" + to_percent(name) + "/" + to_percent(message);
  }

  [[nodiscard]] std::string page_path(const std::string& page) const {
    using caucus::http::to_percent;
    return "/v1/kinds/" + to_percent(kind) + "/" + page + "?name=" + to_percent(name);
  }
};

} // namespace caucus_tool
