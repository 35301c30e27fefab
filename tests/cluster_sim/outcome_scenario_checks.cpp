// The other half of outcome_scenario: what the clients and the replicas must have seen.

#include "tests/cluster_sim/diary.hpp"
#include "tests/cluster_sim/outcome_scenario.hpp"

namespace caucus::cluster_sim {

using namespace std::chrono_literals;

bool outcome_scenario::judge_answers() {
  for (auto& x : calls_)
    if (!x.is_judged && x.answer.is_ready())
      judge(x);
  checker_.check();
  return std::ranges::all_of(calls_, &client_call::is_judged);
}

void outcome_scenario::judge(client_call& x) {
  x.is_judged = true;
  const auto told = x.answer.wait();
  if (told.is_refused() && told.code() != diary::refusal_code)
    throw violation{"call " + x.sent.word + " fails: " + told.message()};
  const auto* ending = told                     ? "answered calls"
                       : told.is_refused()      ? "refused calls"
                       : told.is_not_executed() ? "calls that weren't executed"
                                                : "unknown calls";
  ++counts_[ending];
  const auto& text = told ? *told : told.message();
  cluster_.tell(x.through.value(), "counts " + x.sent.word + " among the " + ending + ": " + text);
  if (told.is_refused() || told.is_not_executed())
    checker_.on_not_executed(x.sent);
  if (!told && !told.is_refused())
    return;
  x.seen_bytes = text.size();
  if (told && !x.is_query)
    checker_.on_acknowledged(x.sent, text);
  else
    checker_.on_observed(x.sent, text);
}

run_book::histories outcome_scenario::read_diaries() {
  run_book::histories all;
  for (uint64_t number = 0; number < diary::count; ++number) {
    const auto name = std::to_string(number);
    for (int attempt = 0; !all.contains(name); ++attempt) {
      send(pick_node(random_.below(node_count)), name, true);
      if (const auto words = await(calls_.back().answer))
        all[name] = *words;
      else if (attempt == 10)
        throw violation{"diary " + name + " can't be read: " + words.message()};
    }
  }
  judge_answers();
  return all;
}

bool outcome_scenario::is_idle() {
  for (const auto key : cluster_.running())
    for (const auto& gauge : cluster_.node_of(key).parts().reports->actors->all()) {
      if (gauge->dead_letters != 0)
        throw violation{gauge->group + " has a dead letter"};
      if (gauge->undelivered != 0 || gauge->timers != 0 || gauge->has_calls)
        return false;
    }
  return true;
}

run_book::histories outcome_scenario::await_all_tasks() {
  // An unknown call may still be executed, and what is parked shows in no gauge.
  run_book::histories last;
  for (int attempt = 0;; ++attempt, cluster_.pass(100ms)) {
    const bool is_done = cluster_.pass_until([this] { return is_idle(); }, 60s);
    const auto before = std::exchange(last, read_diaries());
    const auto open = book_->find_open_task(last);
    if (is_done && open.empty() && last == before)
      return last;
    if (!is_done || attempt == 100)
      throw violation{open.empty() ? "the shards never come to rest" : open + " isn't handled"};
  }
}

void outcome_scenario::check_order_of_calls() const {
  std::map<std::pair<node_id, std::string>, const client_call*> last_commands;
  for (const auto& x : calls_) {
    if (!x.seen_bytes)
      continue;
    auto& last = last_commands[{x.through, x.sent.group}];
    const bool has_written = !x.is_query && x.answer.wait().ok();
    if (last != nullptr && *x.seen_bytes < *last->seen_bytes + (has_written ? 1 : 0))
      throw violation{"call " + x.sent.word + " has overtaken " + last->sent.word};
    if (!x.is_query) // A query may wait while its sender's later commands are executed.
      last = &x;
  }
}

void outcome_scenario::check_replicas() {
  for (const auto& shard : shards_) {
    std::set<uint64_t> digests;
    const auto are_level = [&] {
      std::set<uint64_t> indexes;
      digests.clear();
      for (const auto key : cluster_.running()) {
        const auto replica = cluster_.node_of(key).groups().find_group(shard);
        if (!replica)
          return false;
        const auto status = cluster_.status(*replica);
        indexes.insert(status.applied);
        digests.insert(status.digest);
      }
      return indexes.size() == 1 && !indexes.contains(0);
    };
    if (!cluster_.pass_until(are_level, 60s))
      throw violation{"a replica of " + shard + " doesn't catch up"};
    if (digests.size() != 1)
      throw violation{"the replicas of " + shard + " have different digests"};
  }
}

void outcome_scenario::check_log() const {
  require_no_stopped_replica();
  const auto& log = cluster_.log();
  for (const auto* event : {"event=state_differs", "invariant_violated", "history_differs"})
    if (const auto at = log.find(event); at != std::string::npos)
      throw violation{"a node has logged " + log.substr(at, log.find('\n', at) - at)};
}

} // namespace caucus::cluster_sim
