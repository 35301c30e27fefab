#include "actors/modules/crashes/crashes.hpp"

#include "actors/json/text_sink.hpp"
#include "actors/shards/crash_limits.hpp"

#include <nlohmann/json.hpp>

#include <set>

namespace caucus::modules {

namespace {

constexpr int64_t crash_lifetime_ns = std::chrono::nanoseconds{std::chrono::days{1}}.count();

/// The executable's checksum, and the log time at which the record expires.
using crash_record = std::pair<uint64_t, int64_t>;

std::string key_of_crash(std::string_view actor, uint64_t fingerprint) {
  return messaging::with_number(messaging::actor_prefix(key_spaces::crashed_call, actor),
                                fingerprint);
}

uint64_t fingerprint_in(std::string_view key) {
  return messaging::number_in_key(key, key.size() - sizeof(uint64_t));
}

std::string_view actor_of_crash(std::string_view key) {
  key.remove_prefix(1);
  return records::take_bytes(key).value_or("");
}

bool is_blocked_for_kind(const std::vector<crashed_call>& known, std::string_view message) {
  std::set<std::string_view> actors;
  for (const auto& x : known)
    if (x.message == message)
      actors.insert(x.actor);
  return actors.size() >= crashed_actors_max;
}

} // namespace

void crashes::declare(command_table& table) {
  table.add_key_spaces({key_spaces::crashed_call});
  table.add_command<outcomes::crash_report>(commands::report_crash,
                                            [this](const auto& x) { record(x); });
}

void crashes::declare_copies(copy_table& table) {
  table.watch(key_spaces::crashed_call, [this](auto key, const auto&, const auto& after) {
    list(key, after);
    if (after && file_ != nullptr && !context_.now.is_replay)
      file_->note_reported(fingerprint_in(key));
  });
}

void crashes::on_restore() {
  if (context_.draft)
    return;
  const auto outdated = std::exchange(listed_, {}); // Listed until the new ones are.
  context_.records.scan_prefix(messaging::make_key(key_spaces::crashed_call),
                               [this](auto key, auto stored) {
                                 list(key, stored);
                                 return true;
                               });
}

void crashes::list(std::string_view key, std::optional<std::string_view> stored) {
  const auto [program, expires_ns] =
    stored ? messaging::decode<crash_record>(*stored) : crash_record{};
  if (!stored || file_ == nullptr || program != outcomes::checksum_of_program()) {
    listed_.erase(std::string{key});
    return;
  }
  crashed_call call{
    context_.kind, std::string{actor_of_crash(key)}, {}, fingerprint_in(key), expires_ns};
  for (const auto& row : context_.program.rows)
    if (outcomes::running_call{context_.group, call.actor, row.name, {}}.is_like(call.fingerprint))
      call.message = row.name;
  listed_[std::string{key}] = context_.listener.services->board->add_crashed_call(std::move(call));
}

void crashes::record(const outcomes::crash_report& report) {
  const auto now_ns = context_.now.wall_ns;
  erase_if(messaging::make_key(key_spaces::crashed_call), [now_ns](auto stored) {
    return messaging::decode<crash_record>(stored).second <= now_ns;
  });
  const auto key = key_of_crash(report.actor, report.fingerprint);
  context_.records.replace(
    key, context_.records.find(key),
    messaging::encode(crash_record{report.program, now_ns + crash_lifetime_ns}));
  context_.warn("event=call_crashed actor=" + json_codec::quoted(context_.path_of(report.actor))
                + " message=" + json_codec::quoted(report.message)
                + R"( action="correct the handler; until then, this call fails")");
}

std::vector<crashed_call> crashes::known_crashes() const {
  std::vector<crashed_call> known;
  if (file_ == nullptr)
    return known;
  // A crash is added to the board before it is removed from the file, so the file is read first.
  // Crashes of shards that have left this node stay in the file, and don't count.
  auto& board = *context_.listener.services->board;
  if (!file_->is_empty())
    for (auto& x : file_->unreported())
      if (board.find(x.group))
        known.push_back(
          {kind_of(x.group), std::move(x.actor), std::move(x.message), x.fingerprint});
  known.append_range(board.crashed_calls(context_.now.wall_ns));
  std::erase_if(known, [this](const auto& x) { return x.kind != context_.kind; });
  return known;
}

bool crashes::is_blocked(const outcomes::running_call& call) const {
  const auto known = known_crashes();
  if (known.empty())
    return false;
  const outcomes::running_call without_arguments{call.group, call.actor, call.message, {}};
  std::set<uint64_t> of_actor;
  for (const auto& x : known)
    if (without_arguments.is_like(x.fingerprint))
      of_actor.insert(x.fingerprint);
  return is_blocked_for_kind(known, call.message) || of_actor.size() >= crashes_of_actor_max
         || (!of_actor.empty() && of_actor.contains(call.fingerprint()));
}

void crashes::describe_actor(std::string_view actor, nlohmann::json& page) const {
  const auto known = known_crashes();
  std::set<std::string> blocked;
  for (const auto& x : known)
    if (x.actor == actor || is_blocked_for_kind(known, x.message))
      blocked.insert(x.message);
  if (!blocked.empty())
    page["blocked_messages"] = blocked;
}

void crashes::forget(std::string_view actor) {
  erase_if(messaging::actor_prefix(key_spaces::crashed_call, actor), [](auto) { return true; });
}

void crashes::erase_if(const std::string& prefix,
                       const std::function<bool(std::string_view)>& goes) {
  std::vector<std::pair<std::string, std::string>> found;
  context_.records.scan_prefix(prefix, [&](auto key, auto stored) {
    if (goes(stored))
      found.emplace_back(key, stored);
    return true;
  });
  for (const auto& [key, stored] : found)
    context_.records.replace(key, stored, {});
}

} // namespace caucus::modules
