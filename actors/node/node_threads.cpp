#include "actors/node/node_threads.hpp"

namespace caucus {

void node_threads::start(const node_options& options) {
  counts_ = count_threads(options, is_cooperative_);
  if (is_cooperative_)
    return;
  // Consensus blocks nowhere by itself, but writes and reads values of the application's types.
  constexpr uint32_t group_looks = 10;
  constexpr uint32_t machine_looks = 2;
  std::vector<worker*> shared;
  const auto add = [&](auto& to, const std::string& name, uint32_t looks) {
    to.push_back(std::make_unique<worker>(system_, name, worker::supervision{&watch_, looks}));
    shared.push_back(to.back().get());
  };
  for (uint64_t i = 0; i < counts_.consensus; ++i) {
    add(group_workers_, "caucus.group" + std::to_string(i), group_looks);
    guest_homes_.push_back(std::make_shared<guest_queue>(system_, *group_workers_.back()->home()));
  }
  for (uint64_t i = 0; i < counts_.machines; ++i)
    add(machine_workers_, "caucus.machine", machine_looks);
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
  for (auto& thread : machine_workers_)
    thread->stop();
  for (auto& thread : own_threads_)
    thread->stop();
}

spelling::run_queue* node_threads::consensus_home(uint64_t shard) const {
  return group_workers_.empty() ? nullptr : group_workers_[shard % group_workers_.size()]->home();
}

std::vector<spelling::run_queue*> node_threads::consensus_homes() const {
  std::vector<spelling::run_queue*> homes;
  for (uint64_t i = 0; i < counts_.consensus; ++i)
    homes.push_back(consensus_home(i));
  return homes;
}

spelling::run_queue* node_threads::machine_home(bool is_own) {
  if (machine_workers_.empty())
    return nullptr;
  if (!is_own)
    return machine_workers_[machines_placed_++ % machine_workers_.size()]->home();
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
