#pragma once

#include "persistence/database/rocks_instance.hpp"

#include <functional>
#include <thread>

namespace caucus::persistence {

/// A thread that looks for damage while the other nodes still have their copies. It notices deleted
/// files, which go on working while they are open, and slowly reads all records once a day. Either
/// breaks the instance.
class rocks_watch {
public:
  /// Calls `on_failure` once the instance is broken, for whatever reason. `reads_now`: the first
  /// reading doesn't wait a day. The instance must outlive this object.
  rocks_watch(rocks_instance& of, std::shared_ptr<directory> files,
              std::function<void()> on_failure, bool reads_now);

private:
  void run(const std::stop_token& stop, bool reads_now);
  /// Empty if there is none.
  [[nodiscard]] std::string find_missing_file() const;
  /// Returns where to go on, or nothing at the end.
  std::optional<std::string> read_some(const std::string& from) const;

  rocks_instance& of_;
  const std::shared_ptr<directory> files_;
  const std::function<void()> on_failure_;
  std::jthread thread_;
};

} // namespace caucus::persistence
