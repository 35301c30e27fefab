#pragma once

#include "persistence/database/rocks_instance.hpp"

#include <functional>
#include <thread>

namespace caucus::persistence {

/// What the watches of one `database` report. The numbers count watches.
struct watch_findings {
  std::function<void()> on_failure = [] {}; ///< An instance is broken, for whatever reason.
  std::atomic<int> checking{0};
  std::atomic<int> with_deleted_files{0};
};

/// A thread that looks for damage while the other nodes still have their copies. It notices deleted
/// files, which go on working while they are open, and slowly reads all records once a day. Either
/// breaks the instance, which must outlive this object.
class rocks_watch {
public:
  /// `reads_now`: the first reading doesn't wait a day, and is faster.
  rocks_watch(rocks_instance& of, std::shared_ptr<directory> files,
              std::shared_ptr<watch_findings> findings, bool reads_now);
  ~rocks_watch();
  rocks_watch(const rocks_watch&) = delete;
  rocks_watch& operator=(const rocks_watch&) = delete;

  /// Any thread.
  void look_for_deleted_files();

private:
  void run(const std::stop_token& stop);
  void set_checking(bool is_so);
  /// Empty if there is none.
  [[nodiscard]] std::string find_missing_file() const;
  /// Returns where to go on, or nothing at the end.
  std::optional<std::string> read_some(const std::string& from) const;

  rocks_instance& of_;
  const std::shared_ptr<directory> files_;
  const std::shared_ptr<watch_findings> findings_;
  bool is_checking_ = false;
  std::atomic<bool> has_deleted_files_{false};
  std::jthread thread_;
};

} // namespace caucus::persistence
