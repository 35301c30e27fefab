// Another part of workflow_module: the leader runs the functions, outside the log.

#include "actors/call/visitor.hpp"
#include "actors/json/text_sink.hpp"
#include "actors/modules/common/late_calls.hpp"
#include "actors/workflows/workflow_module.hpp"

namespace caucus::workflows {

namespace {

// One reading of the agenda delays the shard's commands, so its work is bounded.
constexpr size_t workflows_at_once = 256;
constexpr uint64_t events_at_once = 10'000;
constexpr size_t bytes_at_once = size_t{512} << 10;

/// Replaying so many events costs little.
constexpr uint64_t short_journal_events = 64;
constexpr uint32_t attempts_max = 3;
/// The name and the other fields of a decision, and the head of its command.
constexpr size_t decision_overhead_bytes = 700;

using record_list = std::vector<std::pair<std::string, std::string>>;

record_list read_list(const records::record_store& records, const std::string& from,
                      const std::string& prefix) {
  record_list found;
  records.scan_range(from, records::end_of_prefix(prefix), [&](auto key, auto value) {
    found.emplace_back(key, value);
    return found.size() < workflows_at_once;
  });
  return found;
}

} // namespace

/// Lets the shard go on with another thread if a function doesn't wait. A function that has been
/// late and has then waited is known to end, so its next run holds the shard up instead.
class workflow_module::watched_function final : private outcomes::handler_watch::run {
public:
  watched_function(workflow_module& owner, const std::string& actor)
    : owner_{owner},
      actor_{actor},
      is_watched_{late_->watch.is_armed && owner.late_functions_.erase(actor) == 0} {}

  /// Throws `run_abandoned` if the function was late.
  void feed(execution& function, event next) {
    if (!is_watched_)
      return function.read(std::move(next));
    late_->watch.begin(*this);
    function.read(std::move(next));
    if (!late_->watch.end(*this))
      throw outcomes::run_abandoned{};
  }

private:
  [[nodiscard]] int64_t late_after_ns() const noexcept override {
    return 5 * outcomes::handler_watch::patience_ns;
  }
  void on_detached() override {
    report_ = owner_.context_.report_late(actor_, "run");
    owner_.late_functions_[actor_] = report_;
    owner_.functions_.reset();
  }

  workflow_module& owner_; ///< Not for a late thread.
  const std::string& actor_;
  const std::shared_ptr<modules::late_calls> late_ = owner_.context_.late;
  const bool is_watched_;
  std::shared_ptr<void> report_;
};

/// Packs decisions into the commands of an agenda.
class workflow_module::decision_batch {
public:
  decision_batch(agenda& due, const agenda_query& asked, const version_scope& scope, uint16_t level)
    : terms{&scope,
            asked.command_bytes_max - std::min(asked.command_bytes_max, decision_overhead_bytes),
            asked.key_timeout_ns, level},
      due_{due},
      // The runner asks for fewer commands after the group has had no room.
      bytes_max_{bytes_at_once * asked.commands_max / agenda_query::commands_limit} {}

  void add(const std::string& actor, const decision& made) {
    auto encoded = messaging::encode(made);
    const auto bytes = actor.size() + encoded.size() + sizeof(uint64_t);
    if (command_bytes_ + bytes > terms.bytes_max)
      flush();
    command_bytes_ += bytes;
    bytes_ += bytes;
    decisions_.emplace_back(actor, std::move(encoded));
  }
  void add_attempt(const std::string& key) { due_.add(commands::note_attempt, key); }
  void flush() {
    if (std::exchange(command_bytes_, 0) != 0)
      due_.add(commands::decide, std::exchange(decisions_, {}));
  }
  [[nodiscard]] bool is_full() const {
    return events_read >= events_at_once || bytes_ >= bytes_max_;
  }

  const decision_terms terms;
  uint64_t events_read = 0;

private:
  agenda& due_;
  const size_t bytes_max_;
  decision_list decisions_;
  size_t command_bytes_ = 0;
  size_t bytes_ = 0;
};

int64_t workflow_module::add_to_agenda(agenda& due, const agenda_query& asked) {
  constexpr int64_t retry_interval_ns = 5'000'000;
  if (std::exchange(leading_term_, asked.term) != asked.term)
    next_retry_ = prefix_of(list::paused_for_code);
  decision_batch batch{due, asked, context_.terms->scope,
                       context_.listener.services ? context_.listener.services->level_in_force()
                                                  : feature_level::newest};
  if (queued_ != 0)
    run_functions(batch, asked.term);
  if (!next_retry_.empty())
    retry_paused(batch);
  batch.flush();
  if (!next_retry_.empty())
    return asked.now_ns + retry_interval_ns;
  return late_functions_.empty() || queued_ == 0
           ? messaging::never_ns
           : asked.now_ns + outcomes::handler_watch::patience_ns;
}

void workflow_module::run_functions(decision_batch& batch, uint64_t term) {
  if (const auto& services = context_.listener.services; !functions_)
    functions_ = std::make_shared<function_thread>(services ? services->records->memory : nullptr,
                                                   context_.memory_waker);
  const auto thread = functions_; // A late function keeps it.
  abandoned_functions abandoned;
  thread->run([&](execution_cache& cache) {
    decide_queued(batch, term, cache);
    abandoned = execution::take_abandoned();
  });
  if (abandoned.count == 0)
    return;
  if (context_.gauge)
    context_.gauge->abandoned_stacks += abandoned.count;
  if (context_.take_turn_to_warn(next_leak_line_ns_))
    context_.warn("event=workflow_stack_abandoned workflow="
                  + json_codec::quoted(context_.path_of(abandoned.last_name))
                  + " action=\"let its function rethrow in catch (...), and "
                    "wait in no destructor or noexcept function; it leaks memory\"");
}

void workflow_module::release_memory() {
  if (functions_)
    functions_->run([](execution_cache& cache) { cache.release_memory(); });
}

void workflow_module::decide_queued(decision_batch& batch, uint64_t term, execution_cache& cache) {
  const auto prefix = prefix_of(list::queued);
  for (const auto& [key, value] : read_list(context_.records, prefix, prefix)) {
    const auto actor = key.substr(prefix.size() + sizeof(uint64_t));
    const auto queued = messaging::decode<queue_entry>(value);
    // Two leaders have left it undecided. It runs alone, after the log has noted the attempt.
    const bool is_suspect = queued.attempts != 0 || queued.term + 2 <= term;
    if (const auto* paused = pauses_.queues().find(actor);
        paused != nullptr && paused->cause != messaging::pause_cause::resumed) {
      batch.add(actor, pause_for_fault(
                         actor, "its actor was paused; run caucus resume, and then use --resume"));
    } else if (const auto late = late_functions_.find(actor);
               late != late_functions_.end() && !late->second.expired()) {
      continue;
    } else if (is_suspect && queued.term < term) {
      if (queued.attempts < attempts_max)
        return batch.add_attempt(key);
      batch.add(actor, pause_for_fault(actor, std::to_string(attempts_max)
                                                + " leaders in a row have stopped while they ran "
                                                  "it; its function may crash, or never wait"));
    } else {
      batch.add(actor, decide(actor, batch, cache));
    }
    if (is_suspect || batch.is_full())
      return;
  }
}

void workflow_module::retry_paused(decision_batch& batch) {
  const auto prefix = prefix_of(list::paused_for_code);
  const auto paused = read_list(context_.records, next_retry_, prefix);
  if (paused.empty())
    next_retry_.clear();
  bool has_decided =
    false; // A decision may get lost, so the next round must meet its workflow again.
  for (const auto& [key, value] : paused) {
    const auto actor = key.substr(prefix.size());
    const auto state = load_instance(states_.stored_state(actor));
    if (state->pause.leader_stamp != leader_stamp() && state->find_unknown_step() == nullptr) {
      batch.add(actor, {.id = state->id, .events_read = state->journal.size(), .has_more = true});
      has_decided = true;
    } else if (!has_decided) {
      next_retry_ = key + '\0';
    }
    if (batch.is_full())
      return;
  }
}

uint64_t workflow_module::leader_stamp() const {
  return rng::mix(leading_term_) + (context_.terms ? context_.terms->id : 0);
}

decision workflow_module::decide(const std::string& actor, decision_batch& batch,
                                 execution_cache& cache) {
  const auto state = load_instance(states_.stored_state(actor));

  watched_function watched{*this, actor};
  const auto key = state->id + state->revision;
  auto run = cache.take(key);
  if (!run || run->self().name != actor)
    run = std::make_unique<execution>(
      code_,
      identity{actor, state->id, state->version,
               state->user.empty() ? trusted_sender() : messaging::decode<end_user>(state->user)});
  const auto unread = state->journal.size() - run->events_read();
  batch.events_read += unread;
  if (unread <= short_journal_events) // Unlike a scan, a lookup of a new element reads no file.
    while (run->events_read() < state->journal.size())
      watched.feed(*run, state->journal.at(run->events_read()));
  while (run->events_read() < state->journal.size())
    for (auto& next : state->journal.from(run->events_read(), short_journal_events))
      watched.feed(*run, std::move(next));
  auto made = run->decide(batch.terms);
  if (made.pause.is_on())
    made.pause.leader_stamp = leader_stamp();
  if (is_worth_caching(*run, made))
    cache.add(key, std::move(run));
  return made;
}

bool workflow_module::is_worth_caching(const execution& run, const decision& made) const {
  const auto last = made.events.empty() ? event_type::note : made.events.back().type;
  if (made.pause.is_on() || last == event_type::completed || last == event_type::compensated)
    return false;
  // In a test each step replays, which finds a function that isn't deterministic.
  const bool checks_determinism = context_.listener.services && context_.listener.services->probe;
  return run.events_read() > short_journal_events || (run.has_open_calls() && !checks_determinism);
}

} // namespace caucus::workflows
