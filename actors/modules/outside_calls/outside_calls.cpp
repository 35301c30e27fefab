#include "actors/modules/outside_calls/outside_calls.hpp"

#include "actors/messaging/message_rules.hpp"
#include "actors/modules/outside_calls/commands.hpp"
#include "actors/modules/outside_calls/read_answer.hpp"
#include "base/hex.hpp"
#include "caucus/named_actors.hpp"

namespace caucus::modules {

outside_calls::outside_calls(machine_context& context, mail& messages, dead_letters& letters)
  : table{context.records, context.group}, context_{context}, mail_{messages}, letters_{letters} {
  messages.route_outside_calls(*this);
}

void outside_calls::declare(command_table& own) {
  using messaging::call_step;
  own.add_key_spaces(
    {key_spaces::call, key_spaces::call_by_time, key_spaces::call_doubt, key_spaces::key_scheme});
  own.add_command<call_step>(commands::step_calls,
                             [this](const auto& x) { return step(x, handling::run); });
  own.add_skip<call_step>(commands::step_calls, [this](const auto& x) { step(x, handling::skip); });
  own.add_description<call_step>(commands::step_calls, [](const auto& x, uint64_t position) {
    return position == 0 || position > x.reports.size()
             ? "answers to outside calls"
             : "the answer to a call to " + x.reports[position - 1].destination;
  });
  own.add_query<messaging::raw_reports>(commands::read_answers,
                                        [this](auto x) { return read_answers(std::move(x)); });
}

void outside_calls::declare_copies(copy_table& own) {
  own.add_changes(
    heads::outside_calls,
    [this] { return table.take_change() ? std::optional{table.take_changes()} : std::nullopt; },
    [this](const std::string& changes) {
      table.copy(changes);
      letters_.doubt_calls_up_to(table.restored().last_dead_letter);
    });
}

std::string outside_calls::hash_for_key(const messaging::envelope& call) const {
  auto request = messaging::request_in(call.message);
  request.key.clear();
  return salted_hash(context_, messaging::encode(call.cause, call.sender_kind, call.sender_name,
                                                 call.message.name, request));
}

void outside_calls::give_key(messaging::envelope& call) {
  auto request = messaging::request_in(call.message);
  if (!context_.draft || call.cause == 0 || !request.key.empty())
    return;
  const auto hash = hash_for_key(call);
  const auto number = key_counts_.find(hash) + 1;
  key_counts_.keep(hash, number, true);
  request.key = to_hex(salted_hash(context_, messaging::encode(hash, number)));
  call.message.content.arguments = messaging::encode(request);
}

void outside_calls::add(messaging::envelope call, bool is_in_doubt) {
  auto objection = messaging::objection_to(call.message);
  if (objection.empty() && !table.has_room_for(call.message.name))
    objection = "calls to " + std::to_string(messaging::call_table::destinations_max)
                + " other destinations are waiting";
  if (objection.empty()) {
    give_key(call);
    return table.add(context_.now, std::move(call), is_in_doubt);
  }
  if (auto answer = conclude(std::move(call), {.verdict = messaging::attempt_verdict::failed,
                                               .is_in_doubt = is_in_doubt,
                                               .reason = std::move(objection)}))
    mail_.send(*std::move(answer));
}

std::optional<messaging::envelope>
outside_calls::conclude(messaging::envelope call, const messaging::attempt_report& report) {
  const bool has_failed = report.verdict == messaging::attempt_verdict::failed;
  auto& answer = has_failed ? call.message.on_error : call.message.on_result;
  if (answer.name.empty()) {
    if (has_failed)
      letters_.add(std::move(call), report.reason + (report.body.empty() ? "" : ": ") + report.body,
                   report.is_in_doubt);
    return std::nullopt;
  }
  answer.arguments += has_failed ? encode_failure(report) : report.body;
  return messaging::envelope{
    {call.sender_kind, call.sender_name, std::move(answer)},
    call.sender_kind,
    call.sender_name,
    false,
    context_.draft ? cause_from(messaging::request_in(call.message).key, call.message.name) : 0};
}

messaging::claimed_calls outside_calls::step(const messaging::call_step& x, handling how) {
  table.begin_step(x);
  uint64_t position = 0;
  for (auto report : x.reports) {
    ++position;
    auto finished = table.take_report(context_.now, report);
    if (!finished)
      continue;
    report.is_in_doubt = finished->is_in_doubt;
    if (context_.draft && finished->content.cause != 0) // The service remembers it from now on.
      if (const auto hash = hash_for_key(finished->content);
          const auto number = key_counts_.find(hash))
        key_counts_.keep(hash, number);
    if (const auto answer = conclude(std::move(finished->content), report))
      mail_.receive(*answer, position, how);
  }
  table.note_restoration(x.restoration, letters_.head.last_id);
  letters_.doubt_calls_up_to(table.restored().last_dead_letter);
  return table.claim(context_.now, x);
}

result<std::string> outside_calls::read_answer(const std::string& continuation,
                                               std::string_view json) const {
  const auto* row = context_.program.find_command(continuation);
  if (row != nullptr && row->takes_any_bytes)
    return std::string{json};
  if (row == nullptr || !row->read_last_argument)
    return error{errc::malformed, "the program no longer has " + continuation};
  return json_codec::read_answer(json, [&](json_codec::cursor& from, std::string& bytes) {
    return !row->read_last_argument(from, context_.type_limits(), bytes);
  });
}

std::vector<messaging::attempt_report>
outside_calls::read_answers(messaging::raw_reports reports) const {
  std::vector<messaging::attempt_report> converted;
  for (auto& [continuation, report] : reports) {
    if (auto bytes = read_answer(continuation, report.body); !bytes)
      reject_answer(report, "the answer can't be read: " + bytes.reason().what);
    else if (bytes->size() > actor_message_bytes_max)
      reject_answer(report, "the answer's value has more than "
                              + std::to_string(actor_message_bytes_max) + " bytes");
    else
      report.body = *std::move(bytes);
    converted.push_back(std::move(report));
  }
  return converted;
}

void outside_calls::publish(actor_gauge& gauge) {
  if (!table.take_change())
    return;
  call_figures_map all;
  for (const auto& [destination, queue] : table.queues()) {
    auto& figures =
      all[destination] = {queue.size, queue.running.size(), queue.failing, queue.next_due_ns,
                          queue.failing != 0 ? queue.last_failure : ""};
    for (const auto& [id, attempt] : queue.running)
      figures.next_due_ns = std::min(figures.next_due_ns, attempt.deadline_ns);
  }
  const bool has_calls = !all.empty();
  gauge.restoration = table.restored().number;
  gauge.last_restored_call = table.restored().last_call;
  gauge.calls_changed_ns = context_.now.wall_ns;
  gauge.set_calls(std::move(all));
  const auto& tell_runner = context_.listener.services->on_calls;
  if (has_calls && tell_runner && !gauge.is_call_runner_notified.exchange(true))
    tell_runner(context_.gauge);
}

} // namespace caucus::modules
