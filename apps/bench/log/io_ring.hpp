#pragma once

#include "base/result.hpp"

#include <cstddef>
#include <memory>
#include <span>

struct io_uring_cqe;
struct io_uring_sqe;

namespace caucus::bench {

/// The kernel's io_uring by bare system calls, for one thing only: batches that are written and
/// then synced without a thread of ours in between. For one thread at a time.
class io_ring {
public:
  /// At once: those begun and not yet returned by `wait`.
  static constexpr unsigned batches_max = 2;

  /// Fails where the kernel has no io_uring, refuses it, or is older than Linux 5.17.
  static result<std::unique_ptr<io_ring>> make();
  io_ring(const io_ring&) = delete;
  io_ring& operator=(const io_ring&) = delete;
  ~io_ring();

  /// Queues a write and, linked to it, its fdatasync; the next `wait` hands them to the kernel.
  /// `bytes` must stay until `wait` has returned `number`.
  void begin(int fd, std::span<const std::byte> bytes, uint64_t offset, uint64_t number);

  struct finished {
    uint64_t number = 0;
    int failure = 0; ///< An errno.
  };
  /// Sleeps until any batch is durable or has failed. If the ring itself fails `number` says
  /// nothing, and no later batch will succeed either. Precondition: a batch is begun.
  finished wait();

private:
  struct unmap {
    size_t bytes;
    void operator()(std::byte* memory) const noexcept;
  };
  using mapping = std::unique_ptr<std::byte, unmap>;

  explicit io_ring(int fd) noexcept : fd_{fd} {}
  static mapping map(int fd, size_t bytes, uint64_t what);
  io_uring_sqe& next_request();

  int fd_;
  mapping rings_;
  mapping requests_;
  // Counters and masks within `rings_`. Of the counters the kernel moves one of each pair.
  unsigned* submitted_tail_ = nullptr;
  unsigned submitted_mask_ = 0;
  unsigned* completed_head_ = nullptr;
  unsigned* completed_tail_ = nullptr;
  unsigned completed_mask_ = 0;
  io_uring_cqe* completed_ = nullptr;
  unsigned to_submit_ = 0;
};

} // namespace caucus::bench
