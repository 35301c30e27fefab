#include "tests/cluster_sim/run_book.hpp"

namespace caucus::cluster_sim {

namespace {

std::string name_of(task_type type) {
  return std::array{"message", "answer", "timer", "receipt"}.at(std::to_underlying(type));
}

} // namespace

uint64_t run_book::add_run(std::string actor, run made) {
  made.actor = std::move(actor);
  runs_.push_back(std::move(made));
  return runs_.size() - 1;
}

uint64_t run_book::add_task(task started) {
  tasks_.push_back(std::move(started));
  return tasks_.size() - 1;
}

uint64_t run_book::depth_of(uint64_t run_number) const {
  const auto handled = runs_.at(run_number).task;
  return handled == 0 ? 0 : 1 + depth_of(tasks_.at(handled).started_by);
}

std::string run_book::describe(uint64_t task_number) const {
  const auto& x = tasks_.at(task_number);
  return name_of(x.type) + " " + std::to_string(task_number) + " from run "
         + std::to_string(x.started_by) + " of diary " + runs_.at(x.started_by).actor
         + " for diary " + x.receiver;
}

run_book::counted_runs run_book::read(const histories& all) const {
  counted_runs counted;
  std::set<std::string> written;
  for (const auto& [actor, words] : all)
    for (auto at = words.find('#'); at != std::string::npos; at = words.find('#', at + 1)) {
      const auto number = counted.in_order.emplace_back(std::stoull(words.substr(at + 1, 10)));
      const auto& x = runs_.at(number);
      if (x.task == 0 && !written.insert(x.word).second)
        throw violation{"diary " + actor + " has executed " + x.word + " twice"};
      if (x.task != 0 && !counted.by_task.emplace(x.task, number).second)
        throw violation{describe(x.task) + " is handled twice"};
      if (x.task != 0 && tasks_.at(x.task).receiver != actor)
        throw violation{describe(x.task) + " is handled by diary " + actor};
    }
  return counted;
}

std::string run_book::find_open_task(const histories& all) const {
  const auto counted = read(all);
  for (uint64_t number = 1; number < tasks_.size(); ++number)
    if (std::ranges::contains(counted.in_order, tasks_[number].started_by)
        && !counted.by_task.contains(number))
      return describe(number);
  return {};
}

void run_book::check_at_end(const histories& all, tally& counts) const {
  const auto counted = read(all);
  std::map<std::pair<std::string, std::string>, uint64_t> last_messages; // By sender and receiver.
  std::set<std::string> keys;
  for (const auto number : counted.in_order) {
    const auto& x = runs_[number];
    if (x.task == 0)
      continue;
    const auto& handled = tasks_[x.task];
    if (!std::ranges::contains(counted.in_order, handled.started_by))
      throw violation{describe(x.task) + " is handled, although that run was discarded"};
    if (handled.type == task_type::message
        && std::exchange(last_messages[{runs_[handled.started_by].actor, x.actor}], x.task)
             > x.task)
      throw violation{describe(x.task) + " is overtaken by a later one"};
    if (handled.type == task_type::answer
        && x.answering_run != counted.by_task.at(handled.question))
      throw violation{describe(x.task) + " has the result of a discarded run"};
    if (handled.type == task_type::receipt && !keys.insert(x.key).second)
      throw violation{describe(x.task) + " has the key of another call"};
    ++counts["handled " + name_of(handled.type) + "s"];
  }
  if (keys != provider_keys)
    throw violation{"the provider has seen " + std::to_string(provider_keys.size()) + " keys for "
                    + std::to_string(keys.size()) + " calls"};
  counts["discarded or refusing runs"] += runs_.size() - 1 - counted.in_order.size();
  counts["late runs"] += late_runs;
}

} // namespace caucus::cluster_sim
