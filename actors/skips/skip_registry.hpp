#pragma once

#include "actors/skips/execution_record.hpp"
#include "persistence/disk/file.hpp"

namespace caucus::skips {

inline constexpr std::string_view skip_file_name = "skipped-calls";

/// The execution records of a node's replicas. It keeps their promises and decisions in a file
/// (docs/internals/typed-values.md). Thread-safe.
class skip_registry {
public:
  skip_registry(std::weak_ptr<persistence::directory> directory, const execution_file::setup& how)
    : directory_{std::move(directory)}, executed_{std::make_shared<execution_file>(how)} {}

  /// Call this first.
  result<void> load(const std::set<uint64_t>& stored_groups);

  /// For a replica that is being opened, with a log up to `last_index`.
  std::shared_ptr<execution_record> open(uint64_t group, uint64_t last_index, int64_t now_ns);
  /// Null unless this process has opened the group.
  [[nodiscard]] std::shared_ptr<execution_record> find(uint64_t group) const;
  /// The replica was deleted.
  void forget(uint64_t group);
  /// The step is durable when this returns. It may be repeated.
  result<void> take_step(uint64_t group, skip_step step, const handler_call& call);

private:
  [[nodiscard]] result<void> save(const std::map<uint64_t, skip_map>& all) const;

  const std::weak_ptr<persistence::directory> directory_;
  const std::shared_ptr<execution_file> executed_;
  std::mutex step_mutex_;    ///< Held during a step, so that nobody else waits for the disk.
  mutable std::mutex mutex_; ///< Guards what follows. Lock it second.
  std::map<uint64_t, std::shared_ptr<execution_record>> records_;
  std::map<uint64_t, skip_map> saved_;
};

} // namespace caucus::skips
