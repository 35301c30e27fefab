#pragma once

#include "persistence/database/rocks_instance.hpp"

#include <functional>
#include <thread>

namespace caucus::persistence {

/// A thread that looks for damage while the other nodes still have their copies. It notices deleted
/// files, which go on working while they are open, and slowly reads all records once a day. Either
/// breaks the instance, which must outlive this object.
class rocks_watch {
public:
  /// Calls `on_failure` once the instance is broken, for whatever reason. With `first_reading`, it
  /// reads all records at once, and holds that pointer until it is done.
  rocks_watch(rocks_instance& of, std::shared_ptr<directory> files,
              std::function<void()> on_failure, std::shared_ptr<void> first_reading);

  /// Empty if there is none. Any thread.
  std::string find_deleted_file();

private:
  void run(const std::stop_token& stop, std::shared_ptr<void> first_reading);
  [[nodiscard]] std::string find_unlisted_file() const;
  /// Returns where to go on, or nothing at the end.
  std::optional<std::string> read_some(const std::string& from) const;

  rocks_instance& of_;
  const std::shared_ptr<directory> files_;
  const std::function<void()> on_failure_;
  std::jthread thread_;
};

} // namespace caucus::persistence
