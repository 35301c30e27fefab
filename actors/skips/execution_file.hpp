#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <mutex>
#include <set>
#include <span>
#include <string>
#include <vector>

namespace caucus::skips {

/// How far a replica has ever got. Its bytes are a slot of the file.
struct execution_slot {
  std::atomic<uint64_t> group{0}; ///< 0: the slot is free.
  // The slot says nothing about entries up to this index, or from before this time.
  uint64_t unknown_until = 0;
  int64_t since_ns = 0;
  std::atomic<uint64_t> finished{0}; ///< The highest entry whose outcome may have been seen.
  // The last `handler_call` that was begun beyond `finished`.
  std::atomic<uint64_t> call_index{0};
  std::atomic<int64_t> call_time_ns{0};
  std::atomic<uint64_t> call_position{0};
  uint64_t unused = 0;
};

/// Changes when the machine restarts. Empty if the kernel doesn't tell.
std::string kernel_boot_id();

/// The file `executed` in the data directory. It is mapped into memory, so a write costs no system
/// call and outlasts the process. Its content counts only until the machine restarts. Thread-safe.
class execution_file {
public:
  struct setup {
    std::string directory; ///< Its path. Empty: there is no file.
    uint64_t directory_id = 0;
    uint64_t boot = 0;                  ///< The number of the node's start.
    std::set<uint64_t> stored_groups{}; ///< The slots of all others are free.
  };

  explicit execution_file(const setup& how);
  ~execution_file();
  execution_file(const execution_file&) = delete;
  execution_file& operator=(const execution_file&) = delete;

  /// The slot that the previous process has left, or null. Returns it only once.
  execution_slot* take_inherited(uint64_t group);
  /// A free slot. Creates the file if necessary. Null if that fails.
  execution_slot* allocate();
  void release(execution_slot& slot);

private:
  struct header;

  [[nodiscard]] header expected_header(int descriptor, uint64_t boot) const;
  bool inherit(int descriptor, const std::set<uint64_t>& stored_groups);
  void grow();
  /// Returns the chunk's slots, which are none after a failure.
  std::span<execution_slot> map_next_chunk(int descriptor);

  std::string path_; ///< Empty: there is no file.
  const uint64_t directory_id_;
  const uint64_t boot_;
  std::mutex mutex_; ///< Guards what follows.
  std::vector<void*> chunks_;
  std::vector<execution_slot*> free_;
  std::map<uint64_t, execution_slot*> inherited_;
};

} // namespace caucus::skips
