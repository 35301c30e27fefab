#include "actors/workers/wake_bundle.hpp"

#include <utility>

namespace caucus {

namespace {

constexpr size_t jobs_max = 64;
constexpr auto wait_max = std::chrono::microseconds(100);

/// Runs what it carries, on as many of the scheduler's threads as have nothing else to do: to queue
/// each job there would take a lock and perhaps wake a thread for each. One of them may block, and
/// the others must not wait for it while a thread is idle: whoever begins queues this once more.
class carrier final : public spelling::counted_job {
public:
  explicit carrier(std::vector<caf::resumable*> jobs) : jobs_{std::move(jobs)} {}
  ~carrier() override {
    for (auto i = next_.load(); i < jobs_.size(); ++i) // Never run: the system is going down.
      caf::intrusive_ptr_release(jobs_[i]);
  }

  resume_result resume(spelling::run_queue* host, size_t messages_max) override {
    auto mine = next_++;
    if (mine + 1 < jobs_.size()) {
      ref();
      spelling::run_later(*host, this);
    }
    for (; mine < jobs_.size(); mine = next_++)
      if (auto* job = jobs_[mine]; job->resume(host, messages_max) == resume_later)
        spelling::run_later(*host, job);
      else
        caf::intrusive_ptr_release(job);
    return done;
  }

private:
  const std::vector<caf::resumable*> jobs_;
  std::atomic<size_t> next_{0}; ///< Of `jobs_`, the first that nobody has taken.
};

} // namespace

void wake_bundle::exec_later(caf::resumable* job) {
  std::unique_lock lock{mutex_};
  if (jobs_.empty())
    since_.store(clock::now(), std::memory_order_relaxed);
  jobs_.push_back(job);
  if (jobs_.size() < jobs_max)
    return;
  lock.unlock();
  hand_over();
}

void wake_bundle::hand_over_if_late() {
  const auto since = since_.load(std::memory_order_relaxed);
  if (since != never && clock::now() - since >= wait_max)
    hand_over();
}

void wake_bundle::hand_over() {
  if (since_.load(std::memory_order_relaxed) == never)
    return;
  std::unique_lock lock{mutex_};
  auto jobs = std::exchange(jobs_, {});
  since_.store(never, std::memory_order_relaxed);
  lock.unlock();
  if (jobs.size() <= 2)
    for (auto* job : jobs)
      spelling::run_later(system(), job);
  else
    spelling::run_later(system(), new carrier{std::move(jobs)});
}

} // namespace caucus
