#include "actors/modules/crashes/crashes.hpp"

#include "actors/json/text_sink.hpp"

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

} // namespace

void crashes::declare(command_table& table) {
  table.add_key_spaces({key_spaces::crashed_call});
  table.add_command<outcomes::crash_report>(commands::report_crash,
                                            [this](const auto& x) { record(x); });
}

void crashes::declare_copies(copy_table& table) {
  table.watch(key_spaces::crashed_call, [this](auto key, const auto&, const auto& after) {
    if (after)
      note_recorded(key);
  });
}

void crashes::on_restore() {
  may_have_records_ = false;
  context_.records.scan_prefix(messaging::make_key(key_spaces::crashed_call), [this](auto, auto) {
    may_have_records_ = true;
    return false;
  });
}

void crashes::note_recorded(std::string_view key) {
  may_have_records_ = true;
  if (file_ != nullptr && !context_.now.is_replay)
    file_->note_reported(fingerprint_in(key));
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
  may_have_records_ = true;
  context_.warn("event=call_crashed actor=" + json_codec::quoted(context_.path_of(report.actor))
                + " message=" + json_codec::quoted(report.message)
                + R"( action="correct the handler; until then, this call fails")");
}

bool crashes::has_crashed(const outcomes::running_call& call) const {
  std::set<uint64_t> crashed;
  if (file_ != nullptr && !file_->is_empty())
    for (const auto& x : file_->unreported(call.group))
      crashed.insert(x.fingerprint);
  if (may_have_records_)
    context_.records.scan_prefix(
      messaging::actor_prefix(key_spaces::crashed_call, call.actor), [&](auto key, auto stored) {
        const auto [program, expires_ns] = messaging::decode<crash_record>(stored);
        if (expires_ns > context_.now.wall_ns && program == outcomes::checksum_of_program())
          crashed.insert(fingerprint_in(key));
        return true;
      });
  if (crashed.empty())
    return false;
  const auto own = call.fingerprint();
  const auto has_same_handler = [own](uint64_t x) {
    return (x ^ own) >> outcomes::running_call::argument_bits == 0;
  };
  return crashed.contains(own) || std::ranges::count_if(crashed, has_same_handler) >= 2;
}

void crashes::forget(std::string_view actor) {
  erase_if(messaging::actor_prefix(key_spaces::crashed_call, actor), [](auto) { return true; });
}

void crashes::erase_if(const std::string& prefix,
                       const std::function<bool(std::string_view)>& goes) {
  std::vector<std::pair<std::string, std::string>> found;
  if (may_have_records_)
    context_.records.scan_prefix(prefix, [&](auto key, auto stored) {
      if (goes(stored))
        found.emplace_back(key, stored);
      return true;
    });
  for (const auto& [key, stored] : found)
    context_.records.replace(key, stored, {});
}

} // namespace caucus::modules
