#pragma once

#include "actors/workers/wake_bundle.hpp"
#include "caucus/detail/spelling/run_queue.hpp"
#include "transport/ready_events.hpp"

#include <atomic>
#include <condition_variable>
#include <cstdint>
#include <mutex>
#include <semaphore.h>
#include <string>
#include <thread>
#include <vector>

namespace caucus {

class worker_watch;

/// What a thread that runs actors in the place of a worker does after its first turn.
enum class borrowed_turns : uint8_t {
  only_responses, ///< It runs the jobs of `worker::run_after_turn`.
  any_jobs,       ///< It also runs what has been queued meanwhile.
};

/// A thread of our own that runs consensus actors inside the application's actor system, so that no
/// behaviour of the application's scheduler can starve elections (docs/adr: workers of our own).
/// FIFO, one actor at a time but for those that are aside: they step aside themselves, or a
/// `worker_watch` finds them late. Others then go on in another thread, and the one that was aside
/// becomes a spare when it comes back. No actor runs in two threads at once. If all `threads_max`
/// are aside the queue waits for the first that comes back. Outlives its actors: `stop` only after
/// all of them are down.
class worker {
public:
  static constexpr size_t threads_max = 32;

  /// Who looks after a worker, and how often it must find the same actor at work until that one
  /// counts as late.
  struct supervision {
    worker_watch* by = nullptr; ///< Null: others wait for whoever is late.
    uint32_t looks = 1;
  };

  /// `name`: of its thread, for whoever looks at the process; at most 15 characters.
  worker(caf::actor_system& system, std::string name, supervision watched);
  worker(caf::actor_system& system, std::string name) : worker{system, std::move(name), {}} {}
  ~worker();
  worker(const worker&) = delete;
  worker& operator=(const worker&) = delete;

  /// The higher `niceness`, the less the thread takes of a CPU that others want, too.
  void start(int niceness = 0);
  /// Runs what is queued, then ends the threads. Waits for those that are aside.
  void stop();

  /// What the actor that runs on this thread does next may take long. The others that live on its
  /// worker don't wait for it. On a thread that is no worker's nothing happens.
  static void step_aside();
  /// Whether the others go on without the actor that runs on this thread.
  static bool is_aside() noexcept;
  /// Gathers the application's actors that the actors of this thread's worker answer. They are
  /// woken together when the turn ends or is taken away. Null on a thread that is no worker's.
  static wake_bundle* answered() noexcept;

  /// Has this thread run the job when its turn ends, which wakes no other thread. If the turn is
  /// taken away first, the application's scheduler gets the job. False, and nothing is queued,
  /// unless this thread has the queue of a supervised worker.
  [[nodiscard]] static bool run_after_turn(caf::resumable* job);

  /// Where actors that live here are queued. Any thread.
  spelling::run_queue* home() noexcept { return &home_; }

  /// For the watch, from time to time. False if nothing happens here: then `push` wakes the watch.
  bool look();
  /// Whether all threads are aside, and others wait.
  [[nodiscard]] bool is_exhausted() const;

private:
  friend class deferred_wakes;

  /// Queues our own actors.
  class home_unit final : public spelling::own_run_queue {
  public:
    home_unit(caf::actor_system& system, worker& owner) : own_run_queue{system}, owner_{owner} {}
    void exec_later(caf::resumable* job) override { owner_.push(job); }

  private:
    worker& owner_;
  };

  /// What a running actor sees as its host. CAF queues the receivers of its messages there, which
  /// may be the application's actors: they belong to the application's scheduler, never on this
  /// thread.
  class context_unit final : public spelling::own_run_queue {
  public:
    using own_run_queue::own_run_queue;
    void exec_later(caf::resumable* job) override;
  };

  /// What a thread of ours has taken on.
  struct turn {
    worker& of;
    transport::replaceable_thread* borrowed = nullptr; ///< Null on the worker's own threads.
    /// Changed by its own thread alone, and under the mutex.
    std::vector<caf::resumable*> jobs{};
    /// Of `jobs`, the first that nobody has begun or taken away.
    std::atomic<size_t> next{0};
    std::atomic<bool> is_aside{false}; ///< Others don't wait for what it runs. Set under the mutex.
  };
  /// How far the queue is.
  struct position {
    uint64_t turns = 0;
    size_t next = 0;

    friend bool operator==(const position&, const position&) = default;
  };

  void add_thread();
  void push(caf::resumable* job);
  /// Gives this thread jobs, waiting if there are none; false at the end.
  bool take(turn& now);
  void run();
  void run_jobs(turn& now) noexcept;

  // The thread that has cleared `idle_` must call one of these two.
  void wake() noexcept { ::sem_post(&wake_); }
  /// Takes turns on the calling thread, and wakes the worker's own if jobs remain.
  void run_on(transport::replaceable_thread& borrowed, borrowed_turns limit) noexcept;

  // Under the mutex.
  void begin_turn(turn& now);
  /// The rest of its jobs goes back to the queue.
  void set_aside(turn& who, size_t next);
  /// Finds a thread for the queue, if its own is aside.
  void replace_server(size_t threads);
  /// After a thread was aside: waits while another one has the queue. False at the end.
  bool come_back(std::unique_lock<std::mutex>& lock);

  home_unit home_;
  context_unit context_;
  wake_bundle answered_;
  const supervision watched_;
  /// Posted by whoever takes `idle_` back. A semaphore, because it can be posted without the mutex:
  /// a thread woken under it would only wait again, for the mutex.
  sem_t wake_;
  mutable std::mutex mutex_; ///< Guards what follows.
  std::vector<caf::resumable*> queue_;
  std::vector<caf::resumable*> after_turn_; ///< These come first, in a turn of their own.
  bool stopping_ = false;
  bool idle_ = false;         ///< The thread that has the queue waits for `wake_`, or is about to.
  bool is_unserved_ = false;  ///< That thread is aside, and no other has the queue.
  bool is_unwatched_ = false; ///< The watch looks here no more until it is told to.
  turn* server_ = nullptr;    ///< The thread that has the queue, while it runs what it took.
  uint64_t turns_ = 0;        ///< How often a thread has taken what was queued.
  position seen_;             ///< At the last look.
  uint32_t looks_ = 0;        ///< That found the same actor at work.
  size_t spares_ = 0;         ///< Threads that came back and wait to be needed.
  size_t needed_ = 0;         ///< So many of them are.
  size_t borrowed_ = 0;       ///< Threads in `run_on`.
  std::condition_variable spare_wakes_;
  std::condition_variable borrowed_returned_;
  std::vector<std::thread> threads_;
  std::string name_;
  int niceness_ = 0;
  static thread_local turn* own_turn_; ///< This thread's; null: it is no worker's.
};

} // namespace caucus
