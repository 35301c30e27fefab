#pragma once

#include "actors/node/access/token_file.hpp"
#include "base/log.hpp"

#include <condition_variable>
#include <functional>
#include <memory>
#include <mutex>
#include <thread>

namespace caucus {

/// The tokens of a node's `tokens-file`. A file that can't be used is logged, and the previous
/// tokens stay valid. The node's `access_gate` owns it. Thread-safe.
class token_store {
public:
  /// The error names the option, the file and the line.
  static result<std::shared_ptr<token_store>> open(std::string path, std::shared_ptr<logger> log);
  ~token_store() { stop(); }
  token_store(const token_store&) = delete;
  token_store& operator=(const token_store&) = delete;

  /// `anonymous` if the file doesn't have this token. Never waits for the disk.
  [[nodiscard]] access_role role_of(const http::token_digest& token) const;

  /// Gets the reason why the file can't be used, or an empty text once it can.
  using problem_handler = std::function<void(std::string)>;
  /// Starts a thread that calls `reload` twice a second, until `stop`.
  void watch(problem_handler on_problem);
  void stop();
  /// Reads the file. New content is used once two calls in a row have seen it, because the file may
  /// be half written. One thread at a time.
  void reload();

private:
  token_store(std::string path, std::shared_ptr<logger> log)
    : path_{std::move(path)}, log_{std::move(log)} {}
  [[nodiscard]] result<saved_text> read() const;
  result<void> use(const result<saved_text>& file);

  const std::string path_;
  const std::shared_ptr<logger> log_;
  http::token_digest seen_{};      ///< Of the content, or the read error, at the last `reload`.
  http::token_digest processed_{}; ///< The same of the last file that was used or refused.
  problem_handler on_problem_;
  std::thread thread_;

  mutable std::mutex mutex_; ///< Guards what follows.
  token_roles roles_;
  bool is_stopped_ = false;
  std::condition_variable was_stopped_;
};

} // namespace caucus
