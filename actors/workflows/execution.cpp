#include "actors/workflows/execution.hpp"

#include "actors/workers/thrown.hpp"

namespace caucus::workflows {

namespace {

thread_local execution* running = nullptr;
thread_local abandoned_functions abandoned_here;

class running_scope {
public:
  explicit running_scope(execution& next) { running = &next; }
  ~running_scope() { running = nullptr; }
  running_scope(const running_scope&) = delete;
  running_scope& operator=(const running_scope&) = delete;
};

/// The encoded failure of a task that has ended. Empty if it has returned.
std::string failure_of_task(const fiber& ended) {
  if (!ended.thrown())
    return {};
  try {
    std::rethrow_exception(ended.thrown());
  } catch (const step_failure& failure) {
    return encode_failure(failure, failure.request);
  } catch (const refusal& reason) {
    return encode_failure(reason);
  } catch (const std::bad_alloc&) { // Another leader may have more memory.
    throw;
  } catch (...) {
    return encode_failure({{}, "the workflow threw: " + describe_thrown()});
  }
}

bool is_task_dropped() { return fiber::current() != nullptr && fiber::current()->is_dropped(); }

} // namespace

execution::execution(const program& code, identity of)
  : code_{code}, self_{std::move(of)}, random_{rng::mix(self_.id)} {}

execution::~execution() {
  // The destructors of the function's variables may use their steps.
  const running_scope scope{*this};
  drop_task();
}

execution& execution::current() {
  if (running == nullptr)
    throw std::logic_error{"a step can only be used by its workflow, on that workflow's thread"};
  return *running;
}

abandoned_functions execution::take_abandoned() { return std::exchange(abandoned_here, {}); }

size_t execution::shrink() noexcept {
  constexpr size_t own_bytes = 2048;
  return own_bytes + (task_ ? task_->shrink() : 0) + held_bytes_
         + 2 * sizeof(step_state) * (open_.size() + unobserved_.size() + compensations_.size());
}

void execution::pause(const std::string& reason, uint64_t unreadable_event) {
  if (!pause_.is_on())
    pause_ = {pause_cause::code, shortened(reason), unreadable_event};
}

// -- the journal ------------------------------------------------------------------

void execution::read(event next) {
  const running_scope scope{*this};
  const auto position = events_read_++;
  bytes_read_ += next.bytes();
  if (pause_.is_on() || next.type == event_type::note)
    return;
  try {
    if (!next.is_input())
      return next.type == event_type::withdrawn ? confirm_withdrawal(next.step) : confirm(next);
    time_ = next.time();
    held_bytes_ += next.payload.size();
    steps_before_turn_ = steps_;
    if (next.type == event_type::started) {
      start(next);
    } else if (next.type == event_type::cancel_requested) {
      take_cancellation();
    } else if (next.type == event_type::signal) {
      held_bytes_ += sizeof(arrival);
      auto& queue = signals_[signal_label(next.label)];
      queue.push_back({std::move(next), position});
    } else {
      take_outcome({std::move(next), position});
    }
    advance();
  } catch (...) {
    pause("the leader can't run it: " + describe_thrown());
  }
}

void execution::start(const event& started) {
  has_repeatable_id_ = started.step == repeatable_id_mark;
  if (const auto signature = code_.run().signature(); signature != started.label)
    return pause("it was started as " + started.label + ", but the code has " + signature);
  if (auto function = code_.create(context_, started.payload, result_))
    begin_task(std::move(function));
  else
    pause("the code can't read its arguments");
}

void execution::take_outcome(arrival outcome) {
  const auto ended = open_.at(outcome.content.step);
  open_.erase(ended->number);
  open_calls_ -= is_call(ended->type) ? 1 : 0;
  if (!ended->outcome) // Otherwise it has taken a signal before its timeout.
    ended->outcome = std::move(outcome);
}

void execution::take_cancellation() {
  if (!task_ || compensated_step_ != 0)
    return;
  drop_task();
  drop_steps_after(recorded_steps_);
  pending_.push_back({event_type::cancelled,
                      0,
                      {},
                      encode_failure({"cancelled", "the workflow was cancelled", 409})});
}

bool execution::is_needed(const step_ptr& open) {
  return is_call(open->type) || (!open->outcome && open.use_count() > 1);
}

// -- tasks ------------------------------------------------------------------------

void execution::advance() {
  while (!pause_.is_on() && !is_finished_) {
    if (!exceeded_limit_.empty()) {
      fail_task(
        encode_failure({"workflow_too_large", "a workflow has at most " + exceeded_limit_}));
    } else if (task_ && !task_->has_ended()) {
      if (wait_ != nullptr && !is_over(*wait_))
        return;
      wait_ = nullptr;
      task_->resume();
    } else if (task_) {
      if (!join_task())
        return;
    } else if (open_calls_ == 0) {
      begin_next_compensation();
    } else {
      return;
    }
  }
}

bool execution::join_task() {
  auto failure = failure_of_task(*task_);
  for (; failure.empty() && !unobserved_.empty(); unobserved_.erase(unobserved_.begin())) {
    const auto& outcome = unobserved_.begin()->second->outcome;
    if (!outcome)
      return false;
    if (outcome->content.type == event_type::failed)
      failure = outcome->content.payload;
  }
  if (failure.empty() && compensated_step_ == 0 && result_.size() > payload_bytes_max)
    failure =
      encode_failure({"workflow_too_large", describe_oversize("the result", result_.size())});
  if (!failure.empty()) {
    fail_task(failure);
    return true;
  }
  drop_task();
  is_finished_ = compensated_step_ == 0;
  if (is_finished_)
    pending_.push_back({event_type::completed});
  return true;
}

void execution::begin_task(task body) {
  task_ = std::make_unique<fiber>(std::move(body));
  steps_before_turn_ = steps_;
}

void execution::drop_task() {
  const auto numbers = random_; // How often a handler catches the drop must not change them.
  if (task_ && !task_->drop())
    abandoned_here = {abandoned_here.count + 1, self_.name};
  task_.reset();
  random_ = numbers;
  wait_ = nullptr;
  unobserved_.clear();
  exceeded_limit_.clear();
}

void execution::fail_task(const std::string& failure) {
  drop_task();
  drop_steps_after(steps_before_turn_); // The failure may have come before their `undo`.
  pending_.push_back(
    {compensated_step_ == 0 ? event_type::aborted : event_type::compensation_failed,
     compensated_step_,
     {},
     failure});
}

void execution::drop_steps_after(uint32_t number) {
  for (; steps_ > number; --steps_) {
    open_calls_ -= is_call(open_.at(steps_)->type) ? 1 : 0;
    open_.erase(steps_);
    compensations_.erase(steps_);
    pending_.pop_back();
  }
  next_count_at_ = 0;
}

void execution::begin_next_compensation() {
  if (compensations_.empty()) {
    is_finished_ = true;
    return pending_.push_back({event_type::compensated});
  }
  auto last = compensations_.extract(std::prev(compensations_.end()));
  if (std::exchange(compensated_step_, last.key()) == 0)
    bytes_read_ = 0;
  if (const auto& step = *last.mapped().step; step.outcome && !step.has_failed())
    begin_task(std::move(last.mapped().undo));
}

void execution::add_compensation(const step_ptr& step, task compensation, size_t argument_bytes) {
  if (is_task_dropped())
    return;
  held_bytes_ += argument_bytes;
  if (compensated_step_ != 0)
    throw std::logic_error{"the steps of a compensation can't have an undo"};
  if (argument_bytes > payload_bytes_max)
    exceeded_limit_ = std::to_string(payload_bytes_max) + " bytes in the arguments of an undo";
  if (std::exchange(step->has_undo, true))
    throw std::logic_error{step->describe() + " has an undo already"};
  if (step->number != 0)
    compensations_.emplace(step->number, compensation_task{step, std::move(compensation)});
}

// -- steps ------------------------------------------------------------------------

void execution::check_limits() {
  const uint32_t factor = compensated_step_ != 0 ? 2 : 1; // Compensations have as much again.
  if (steps_ >= factor * steps_max) {
    exceeded_limit_ = std::to_string(steps_max) + " steps";
  } else if (bytes_read_ > journal_bytes_max) {
    exceeded_limit_ = std::to_string(journal_bytes_max) + " bytes in its journal";
  } else if (steps_ + 1 >= next_count_at_) {
    const auto needed = static_cast<size_t>(
      std::ranges::count_if(open_, [](const auto& x) { return is_needed(x.second); }));
    next_count_at_ = steps_ + 1 + open_steps_max - needed;
    if (needed >= open_steps_max)
      exceeded_limit_ = std::to_string(open_steps_max) + " open steps at a time";
  }
}

step_ptr execution::begin(step_state added) {
  auto step = std::make_shared<step_state>(std::move(added));
  step->owner = this;
  if (&current() != this)
    throw std::logic_error{"these caucus::steps belong to another workflow"};
  if (is_task_dropped())
    return step;
  if (exceeded_limit_.empty())
    check_limits();
  if (!exceeded_limit_.empty()) // A loop could catch an exception for ever.
    return step;
  step->serial = step->number = ++steps_;
  step->turn = steps_before_turn_;
  held_bytes_ += step->values.size();
  open_.emplace(steps_, step);
  pending_.push_back({event_type::began, steps_});
  if (is_call(step->type)) {
    ++open_calls_;
    unobserved_.emplace(steps_, step);
  }
  return step;
}

void execution::wait(step_wait& awaited) {
  if (fiber::current() == nullptr)
    throw std::logic_error{"only a workflow's function and its compensations can wait"};
  if (!is_task_dropped()) {
    for (const auto& step : awaited.steps) {
      if (!step || step->owner != this)
        throw std::logic_error{"an awaited step was moved from, or belongs to another workflow"};
      unobserved_.erase(step->number);
    }
    if (is_over(awaited))
      return;
    wait_ = &awaited;
  }
  fiber::current()->suspend();
}

const arrival* execution::find_outcome(const step_state& step) const {
  const auto* own = step.outcome ? &*step.outcome : nullptr;
  const auto queue = step.type == step_type::signal ? signals_.find(step.label) : signals_.end();
  if (queue == signals_.end() || queue->second.empty())
    return own;
  const auto& oldest = queue->second.front();
  return own == nullptr || oldest.position < own->position ? &oldest : own;
}

void execution::take_signal(step_state& step) {
  const auto* found = find_outcome(step);
  if (found == nullptr || (step.outcome && found == &*step.outcome))
    return;
  auto& queue = signals_.at(step.label);
  step.outcome = std::move(queue.front());
  queue.pop_front();
}

bool execution::is_over(step_wait& wait) {
  if (pause_.is_on() || !exceeded_limit_.empty())
    return false;
  bool have_all_ended = true;
  uint64_t earliest = UINT64_MAX;
  for (size_t i = 0; i < wait.steps.size(); ++i) {
    auto& step = *wait.steps[i];
    if (wait.needs_all)
      take_signal(step);
    const auto* outcome = find_outcome(step);
    have_all_ended = have_all_ended && outcome != nullptr;
    if (outcome != nullptr && outcome->position < earliest
        && (!wait.needs_all || step.has_failed())) {
      earliest = outcome->position;
      wait.deciding = i;
    }
  }
  if (earliest == UINT64_MAX)
    return have_all_ended;
  take_signal(*wait.steps[wait.deciding]);
  return true;
}

} // namespace caucus::workflows
