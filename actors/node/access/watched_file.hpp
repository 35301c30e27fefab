#pragma once

#include "base/log.hpp"
#include "persistence/disk/saved_text.hpp"
#include "transport/http/authorization.hpp"

#include <functional>
#include <memory>

namespace caucus {

/// A file that an operator can change while the node runs. Content that can't be used is logged,
/// and the previous content stays valid. One thread at a time.
class watched_file {
public:
  struct setup {
    std::string option;  ///< Such as `tokens-file`.
    std::string subject; ///< Such as `tokens`, for messages and the names of events.
    std::string path;
    size_t bytes_max = 0;
    bool has_secrets = true;
    std::shared_ptr<logger> log;
    /// Puts the content in force, and returns fields for the log.
    std::function<result<std::string>(const saved_text&)> use;
  };

  explicit watched_file(setup how) : how_{std::move(how)} {}

  /// The error names the option, the file and the line.
  result<void> load();
  /// New content is used once two calls in a row have seen it, because the file may be half
  /// written.
  void reload();
  /// Why the file can't be used. Empty if it can.
  [[nodiscard]] const std::string& problem() const noexcept { return problem_; }

private:
  [[nodiscard]] result<saved_text> read() const;
  result<void> use(const result<saved_text>& file);

  const setup how_;
  http::token_digest seen_{};      ///< Of the content, or the read error, at the last `reload`.
  http::token_digest processed_{}; ///< The same of the last file that was used or refused.
  std::string problem_;
};

} // namespace caucus
