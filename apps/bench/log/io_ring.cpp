#include "apps/bench/log/io_ring.hpp"

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <linux/io_uring.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <system_error>
#include <unistd.h>

namespace caucus::bench {

namespace {

error refused(int number) {
  return {errc::io_failed, "cannot set up io_uring: " + std::generic_category().message(number)};
}

template <class T>
T* at(std::byte* memory, unsigned offset) {
  return reinterpret_cast<T*>(memory + offset);
}

} // namespace

void io_ring::unmap::operator()(std::byte* memory) const noexcept { ::munmap(memory, bytes); }

io_ring::mapping io_ring::map(int fd, size_t bytes, uint64_t what) {
  auto* memory = ::mmap(nullptr, bytes, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_POPULATE, fd,
                        static_cast<off_t>(what));
  return {memory == MAP_FAILED ? nullptr : static_cast<std::byte*>(memory), unmap{bytes}};
}

result<std::unique_ptr<io_ring>> io_ring::make() {
  io_uring_params given{};
  const auto fd = static_cast<int>(::syscall(__NR_io_uring_setup, 2 * batches_max, &given));
  if (fd < 0)
    return refused(errno);
  std::unique_ptr<io_ring> ring{new io_ring{fd}};
  // With it a batch has one completion, its sync's, and nobody is woken for the write's.
  if ((given.features & IORING_FEAT_CQE_SKIP) == 0)
    return error{errc::version_mismatch, "cannot use io_uring: it needs Linux 5.17"};
  const auto submitted_end = given.sq_off.array + given.sq_entries * sizeof(unsigned);
  const auto completed_end = given.cq_off.cqes + given.cq_entries * sizeof(io_uring_cqe);
  ring->rings_ = map(fd, std::max(submitted_end, completed_end), IORING_OFF_SQ_RING);
  if (!ring->rings_)
    return refused(errno);
  ring->requests_ = map(fd, given.sq_entries * sizeof(io_uring_sqe), IORING_OFF_SQES);
  if (!ring->requests_)
    return refused(errno);
  auto* rings = ring->rings_.get();
  ring->submitted_tail_ = at<unsigned>(rings, given.sq_off.tail);
  ring->submitted_mask_ = *at<unsigned>(rings, given.sq_off.ring_mask);
  ring->completed_head_ = at<unsigned>(rings, given.cq_off.head);
  ring->completed_tail_ = at<unsigned>(rings, given.cq_off.tail);
  ring->completed_mask_ = *at<unsigned>(rings, given.cq_off.ring_mask);
  ring->completed_ = at<io_uring_cqe>(rings, given.cq_off.cqes);
  // The kernel would let us submit requests in another order than that of their places.
  for (unsigned i = 0; i < given.sq_entries; ++i)
    at<unsigned>(rings, given.sq_off.array)[i] = i;
  return ring;
}

io_ring::~io_ring() { ::close(fd_); }

io_uring_sqe& io_ring::next_request() {
  // Only `wait` shows the kernel the new tail, so it never sees half a request.
  const auto place = (*submitted_tail_ + to_submit_++) & submitted_mask_;
  return *(at<io_uring_sqe>(requests_.get(), 0) + place) = io_uring_sqe{};
}

void io_ring::begin(int fd, std::span<const std::byte> bytes, uint64_t offset, uint64_t number) {
  auto& write = next_request();
  write.opcode = IORING_OP_WRITE;
  write.flags = IOSQE_IO_LINK | IOSQE_CQE_SKIP_SUCCESS;
  write.fd = fd;
  write.addr = reinterpret_cast<uintptr_t>(bytes.data());
  write.len = static_cast<unsigned>(bytes.size());
  write.off = offset;
  write.user_data = number;
  auto& sync = next_request();
  sync.opcode = IORING_OP_FSYNC;
  sync.fd = fd;
  sync.fsync_flags = IORING_FSYNC_DATASYNC;
  sync.user_data = number;
}

io_ring::finished io_ring::wait() {
  auto unsubmitted = to_submit_;
  std::atomic_ref{*submitted_tail_}.store(*submitted_tail_ + to_submit_, std::memory_order_release);
  to_submit_ = 0;
  const auto head = *completed_head_;
  while (unsubmitted > 0
         || std::atomic_ref{*completed_tail_}.load(std::memory_order_acquire) == head) {
    const auto taken =
      ::syscall(__NR_io_uring_enter, fd_, unsubmitted, 1, IORING_ENTER_GETEVENTS, nullptr, 0);
    if (taken >= 0)
      unsubmitted -= static_cast<unsigned>(taken);
    else if (errno != EINTR)
      return {0, errno};
  }
  const auto& completed = completed_[head & completed_mask_];
  // A write that fails or is short is told instead of its sync, which is then given up.
  const finished batch{completed.user_data, completed.res > 0 ? EIO : -completed.res};
  std::atomic_ref{*completed_head_}.store(head + 1, std::memory_order_release);
  return batch;
}

} // namespace caucus::bench
