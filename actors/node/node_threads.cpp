#include "actors/node/node_threads.hpp"

namespace caucus {

void node_threads::start(uint64_t group_workers) {
  if (is_cooperative_)
    return;
  // Consensus blocks nowhere by itself, but writes and reads values of the application's types.
  constexpr uint32_t group_looks = 10;
  constexpr uint32_t machine_looks = 2;
  std::vector<worker*> shared;
  for (uint64_t i = 0; i < group_workers; ++i)
    group_workers_.push_back(std::make_unique<worker>(system_, "caucus.group" + std::to_string(i),
                                                      worker::supervision{&watch_, group_looks}));
  machine_worker_ = std::make_unique<worker>(system_, "caucus.machine",
                                             worker::supervision{&watch_, machine_looks});
  for (auto& thread : group_workers_) {
    shared.push_back(thread.get());
    guest_homes_.push_back(std::make_shared<guest_queue>(system_, *thread->home()));
  }
  shared.push_back(machine_worker_.get());
  for (auto* thread : shared)
    thread->start();
  watch_.start(std::move(shared));
}

void node_threads::stop() {
  for (const auto& home : guest_homes_)
    home->close();
  watch_.stop();
  for (auto& thread : group_workers_)
    thread->stop();
  if (machine_worker_)
    machine_worker_->stop();
  for (auto& thread : own_threads_)
    thread->stop();
}

spelling::run_queue* node_threads::consensus_home(uint64_t shard) const {
  return group_workers_.empty() ? nullptr : group_workers_[shard % group_workers_.size()]->home();
}

spelling::run_queue* node_threads::machine_home(bool is_own) {
  if (!machine_worker_)
    return nullptr;
  if (!is_own)
    return machine_worker_->home();
  if (spare_.empty())
    return start_thread("caucus.machine");
  auto* home = spare_.back();
  spare_.pop_back();
  return home;
}

spelling::run_queue* node_threads::start_thread(std::string name, int niceness) {
  if (is_cooperative_)
    return nullptr;
  own_threads_.emplace_back(std::make_unique<worker>(system_, std::move(name)))->start(niceness);
  return own_threads_.back()->home();
}

} // namespace caucus
