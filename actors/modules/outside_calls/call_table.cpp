#include "actors/modules/outside_calls/call_table.hpp"

#include "base/hex.hpp"
#include "base/rng.hpp"

namespace caucus::messaging {

namespace {

constexpr size_t running_attempts_max = 4096;
constexpr size_t claimed_bytes_max = size_t{256} << 10;

std::string queue_key(const std::string& destination, int64_t due_ns, uint64_t id) {
  return with_number(
    with_number(actor_prefix(key_spaces::call_by_time, destination), static_cast<uint64_t>(due_ns)),
    id);
}

} // namespace

call_table::call_table(records::record_store& table, std::string_view group)
  : table_{table}, group_hash_{records::digest_of("", group)} {}

void call_table::add(const apply_context& now, envelope call, bool is_in_doubt) {
  const auto id = ++last_id_;
  if (auto request = request_in(call.message); request.key.empty()) {
    // Ids repeat in other groups and after a restore, but not in the same entry and nanosecond.
    const auto entry = rng::mix(rng::mix(group_hash_ + now.term.value()) + now.index.value());
    request.key = to_hex(
      with_number(with_number({}, rng::mix(entry + id)), static_cast<uint64_t>(now.wall_ns)));
    call.message.content.arguments = encode(request);
  }
  table_.replace(make_key(key_spaces::call, id), {}, encode(call));
  ++queues_[call.message.name].size;
  schedule(call.message.name, id, {.is_in_doubt = is_in_doubt}, now.wall_ns);
  has_changed_ = true;
}

void call_table::schedule(const std::string& destination, uint64_t id,
                          const call_progress& progress, int64_t due_ns) {
  table_.replace(queue_key(destination, due_ns, id), {}, encode(progress));
  changed_queues_.add(destination);
  auto& next_ns = queues_.at(destination).next_due_ns;
  next_ns = std::min(next_ns, due_ns);
}

void call_table::retry(const std::string& destination, uint64_t id, int64_t due_ns,
                       const std::string& reason) {
  auto& queue = queues_.at(destination);
  const auto progress = queue.running.extract(id).mapped().progress;
  changed_attempts_.add(std::pair{destination, id});
  queue.failing += progress.attempts == 1 ? 1 : 0;
  queue.last_failure = reason;
  if (progress.is_in_doubt)
    doubts_.note(id, {progress.attempts, reason, doubts_.scheme_of(destination)});
  schedule(destination, id, progress, due_ns);
}

void call_table::retry_unreported(int64_t until_ns, const std::string& destination) {
  auto& running = queues_.at(destination).running;
  for (auto next = running.begin(); next != running.end();) {
    auto& [id, attempt] = *next++;
    if (attempt.deadline_ns > until_ns)
      continue;
    attempt.progress.is_in_doubt = true;
    retry(destination, id, attempt.deadline_ns, "the node that sent it hasn't reported an answer");
  }
}

void call_table::note_restoration(uint64_t number, uint64_t last_dead_letter) {
  if (number == 0 || number == restored_.number)
    return;
  restored_ = {number, last_id_, last_dead_letter};
  for (const auto& [destination, queue] : queues_)
    retry_unreported(never_ns, destination);
}

claimed_calls call_table::claim(const apply_context& now, const call_step& step) {
  has_changed_ = true;
  claimed_calls claimed{now.wall_ns};
  if (step.addition)
    claimed.addition.emplace();
  for (const auto& wanted : step.claims) {
    if (!queues_.contains(wanted.destination))
      continue;
    retry_unreported(now.wall_ns, wanted.destination);
    if (step.addition)
      change_scheme(wanted.destination, step.addition->at(wanted.destination));
    claim_due(wanted, claimed);
  }
  return claimed;
}

void call_table::change_scheme(const std::string& destination, const key_scheme& scheme) {
  const auto before = doubts_.scheme_of(destination);
  if (before == scheme)
    return;
  for (const auto& [id, attempt] : queues_.at(destination).running)
    doubts_.note(
      id, {attempt.progress.attempts, "it was under way when its destination changed", before});
  doubts_.set_scheme(destination, scheme);
}

void call_table::claim_due(const call_claim& wanted, claimed_calls& into) {
  auto& queue = queues_.at(wanted.destination);
  changed_queues_.add(wanted.destination);
  const auto count = std::min<size_t>(wanted.count, running_attempts_max - queue.running.size());
  const auto until_ns = wanted.ignores_due_time ? never_ns : into.now_ns;
  const auto prefix = actor_prefix(key_spaces::call_by_time, wanted.destination);
  // The record after the claimed ones tells when the next call is due.
  std::vector<std::pair<std::string, std::string>> first;
  table_.scan_prefix(
    prefix,
    [&](auto key, auto value) {
      first.emplace_back(key, value);
      return first.size() <= count
             && std::cmp_less_equal(number_in_key(key, prefix.size()), until_ns);
    },
    queue_key(wanted.destination, queue.next_due_ns, 0));
  size_t bytes = 0;
  for (size_t i = 0; i < first.size(); ++i) {
    const auto& [key, value] = first[i];
    queue.next_due_ns = static_cast<int64_t>(number_in_key(key, prefix.size()));
    if (i == count || queue.next_due_ns > until_ns || bytes >= claimed_bytes_max)
      return;
    const auto id = number_in_key(key, key.size() - sizeof(uint64_t));
    auto progress = decode<call_progress>(value);
    const bool is_restored = id <= restored_.last_call;
    if (progress.attempts++ == 0) // The lost history may have sent it as soon as it was due.
      progress.first_attempt_ns = is_restored ? queue.next_due_ns : into.now_ns;
    progress.is_in_doubt = progress.is_in_doubt || is_restored;
    if (progress.is_in_doubt && into.addition)
      add_doubt(wanted.destination, id, progress, *into.addition);
    table_.replace(key, value, {});
    queue.running.emplace(id, running_attempt{into.now_ns + wanted.duration_ns, progress});
    changed_attempts_.add(std::pair{wanted.destination, id});
    const auto stored = table_.find(make_key(key_spaces::call, id)).value_or("");
    bytes += stored.size();
    into.calls.push_back({id, progress, decode<envelope>(stored).message});
  }
  queue.next_due_ns = never_ns;
}

void call_table::add_doubt(const std::string& destination, uint64_t id,
                           const call_progress& progress, std::map<uint64_t, call_doubt>& into) {
  // If a later attempt finds no record, the doubt may be from below feature level 15.
  const bool is_older = progress.attempts > 1 && id > restored_.last_call;
  doubts_.note(id, {.scheme = is_older ? key_scheme{} : doubts_.scheme_of(destination)});
  into.emplace(id, doubts_.find(id).value());
}

std::optional<call_table::finished_call> call_table::take_report(const apply_context& now,
                                                                 const attempt_report& report) {
  const auto found = queues_.find(report.destination);
  if (found == queues_.end())
    return std::nullopt;
  auto& queue = found->second;
  const auto attempt = queue.running.find(report.id);
  if (attempt == queue.running.end() || attempt->second.progress.attempts != report.attempt)
    return std::nullopt;
  has_changed_ = true;
  auto& is_in_doubt = attempt->second.progress.is_in_doubt;
  is_in_doubt = is_in_doubt || report.is_in_doubt;
  if (report.verdict == attempt_verdict::retry) {
    retry(report.destination, report.id, now.wall_ns + report.retry_in_ns, report.reason);
    return std::nullopt;
  }
  const auto key = make_key(key_spaces::call, report.id);
  const auto stored = table_.find(key);
  finished_call finished{decode<envelope>(stored.value_or("")), is_in_doubt};
  if (is_in_doubt && doubts_.is_noting())
    finished.is_in_doubt = has_effect(request_in(finished.content.message));
  doubts_.erase(report.id);
  table_.replace(key, stored, {});
  queue.running.erase(attempt);
  changed_attempts_.add(std::pair{report.destination, report.id});
  changed_queues_.add(report.destination);
  queue.failing -= report.attempt > 1 ? 1 : 0;
  if (--queue.size == 0)
    queues_.erase(found);
  return finished;
}

std::string call_table::take_changes() {
  const auto without_attempts =
    [this](const std::string& destination) -> std::optional<destination_queue> {
    const auto found = queues_.find(destination);
    if (found == queues_.end())
      return std::nullopt;
    const auto& x = found->second;
    return destination_queue{x.size, x.failing, x.next_due_ns, {}, x.last_failure};
  };
  const auto attempt =
    [this](const std::pair<std::string, uint64_t>& key) -> std::optional<running_attempt> {
    const auto found = queues_.find(key.first);
    if (found == queues_.end() || !found->second.running.contains(key.second))
      return std::nullopt;
    return found->second.running.at(key.second);
  };
  return encode(last_id_, restored_, changed_queues_.take(without_attempts),
                changed_attempts_.take(attempt));
}

void call_table::copy(std::string_view changes) {
  changed_items<std::string, destination_queue> queues;
  changed_items<std::pair<std::string, uint64_t>, running_attempt> attempts;
  if (archive_reader{changes}(last_id_, restored_, queues, attempts))
    throw std::runtime_error{"the writes of an entry don't decode"};
  for (auto& [destination, queue] : queues)
    if (const auto found = queues_.find(destination); queue && found != queues_.end())
      queue->running = std::move(found->second.running);
  copy_items(std::move(queues), queues_);
  for (const auto& [key, attempt] : attempts)
    if (attempt)
      queues_.at(key.first).running.insert_or_assign(key.second, *attempt);
    else if (const auto found = queues_.find(key.first); found != queues_.end())
      found->second.running.erase(key.second);
  has_changed_ = true;
}

std::string call_table::save() const {
  return was_used() ? encode(queues_, last_id_, restored_) : "";
}

bool call_table::load(std::string_view saved) {
  has_changed_ = true;
  queues_.clear();
  last_id_ = 0;
  restored_ = {};
  archive_reader from{saved};
  return saved.empty() || (!from(queues_, last_id_, restored_) && from.at_end());
}

} // namespace caucus::messaging
