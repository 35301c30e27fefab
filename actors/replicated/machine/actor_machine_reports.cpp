// Another part of actor_machine: what it shows to operators.

#include "actors/json/text_sink.hpp"
#include "actors/message_state/timer_names.hpp"
#include "actors/replicated/machine/actor_machine.hpp"
#include "actors/replicated/machine/dead_letter_json.hpp"
#include "actors/replicated/machine/machine_services.hpp"
#include "actors/replicated/machine/request_parts.hpp"
#include "actors/workers/worker.hpp"

namespace caucus {

namespace {

// An inspection delays the group's commands, so it ends early for a huge actor.
constexpr size_t listed_items_max = 20;
constexpr uint64_t counted_items_max = 100'000;

void add_timers(nlohmann::json& page, messaging::message_state& state, std::string_view actor) {
  const auto& timers = state.timers();
  const auto count = timers.count_of(actor, counted_items_max);
  page["timer_count"] = count;
  if (count == counted_items_max)
    page["is_complete"] = false;
  for (const auto& [id, timer] : timers.list(actor, listed_items_max)) {
    page["timers"].push_back(
      {{"id", id},
       {"message", timer.content.name},
       {"due_ms", timer.due_ns == messaging::never_ns ? nlohmann::json{}
                                                      : nlohmann::json(timer.due_ns / 1'000'000)}});
    if (const auto naming = messaging::timer_names{state.table(), actor}.find(id))
      page["timers"].back().update(
        {{"name", naming->name}, {"period_ms", naming->period_ns / 1'000'000}});
  }
}

/// `own`: a message of the actor to itself.
void add_dead_letters(nlohmann::json& page, const messaging::message_state& state,
                      const handlers::addressed_message& own) {
  constexpr size_t searched_bytes_max = size_t{16} << 20;
  if (state.dead_letters() == 0)
    return;
  uint64_t count = 0;
  size_t bytes = 0;
  state.table().scan_prefix(
    messaging::make_key(messaging::key_space::dead_letter), [&](auto, auto value) {
      const auto letter = state.read_dead_letter(value);
      const auto& x = letter.content;
      const bool is_own = (x.message.kind == own.kind && x.message.name == own.name)
                          || (x.sender_kind == own.kind && x.sender_name == own.name);
      if (is_own && ++count <= listed_items_max)
        page["dead_letters"].push_back(describe_dead_letter(letter));
      bytes += value.size();
      return bytes < searched_bytes_max;
    });
  page["dead_letter_count"] = count;
  if (bytes >= searched_bytes_max)
    page["is_complete"] = false;
}

} // namespace

void actor_machine::publish() {
  if (messages_ && messages_->is_blank() && !table_.is_sharded)
    messages_.reset(); // Its snapshots keep the format that older releases read.
  if (!messages_ || !tells_.services) {
    gauge_.reset();
    return;
  }
  if (!gauge_) {
    gauge_ = tells_.services->board->add(group_, table_.is_sharded);
    gauge_->next_due_ns = announced_ns_;
  }
  report_dead_letter();
  publish_calls();
  constexpr auto relaxed = std::memory_order_relaxed;
  const auto& outgoing = messages_->outgoing();
  gauge_->memory_bytes.store(messages_->table().memory_bytes(), relaxed);
  gauge_->file_bytes.store(messages_->table().file_bytes(), relaxed);
  gauge_->undelivered.store(outgoing.size(), relaxed);
  gauge_->oldest_sent_ns.store(outgoing.oldest_sent_ns(), relaxed);
  gauge_->dead_letters.store(messages_->dead_letters(), relaxed);
  gauge_->timers.store(messages_->timers().size(), relaxed);
  if (std::exchange(have_pauses_changed_, false))
    gauge_->set_paused(list_paused());
  if (has_news_for_relay_)
    gauge_->set_backlogged(outgoing.has_full_queue() ? name_backlogged_sender() : "");
  gauge_->is_held.store(messages_->is_held(last_), relaxed);
  gauge_->is_delivering.store(table_.is_sharded || messages_->is_delivering(), relaxed);
  if (std::exchange(has_news_for_relay_, false) && outgoing.size() != 0
      && tells_.services->on_messages && !gauge_->is_relay_told.exchange(true))
    tells_.services->on_messages(gauge_);
}

std::string actor_machine::path_of(std::string_view actor) const {
  const auto own = to_itself(actor, {}).message;
  return messaging::actor_path(own.kind, own.name);
}

std::string actor_machine::describe_call(const shared_bytes& command, uint64_t position) const {
  if (is_own(command, own_command::deliver)) {
    const auto delivery = body_of<messaging::delivery>(command);
    if (position == 0 || position > delivery.messages.size())
      return "messages from other actors";
    const auto& x = delivery.messages[position - 1];
    return x.message.content.name + " for " + path_of(x.message.name) + " from "
           + messaging::actor_path(x.sender_kind, x.sender_name);
  }
  if (is_own(command, own_command::step_calls)) {
    const auto reports = body_of<messaging::call_step>(command).reports;
    return position == 0 || position > reports.size()
             ? "answers to outside calls"
             : "the answer to a call to " + reports[position - 1].destination;
  }
  if (is_own(command, own_command::unpark))
    return "what was parked for " + path_of(body_of<std::string>(command));
  if (is_own(command, own_command::due))
    return "a timer or watch";
  if (is_own(command, own_command::fire_timer))
    return "a timer of " + path_of(body_of<messaging::timer_id>(command).actor);
  const auto parts = request_parts::of(command.view());
  const auto* row = parts ? table_.find(parts->message) : nullptr;
  const auto keyed = split_keyed(command.view());
  const auto named = split_named(keyed ? keyed->request : command.view());
  return row == nullptr ? "" : row->name + " for " + path_of(named ? named->first : "");
}

std::string actor_machine::show_state(std::string_view actor) const {
  constexpr size_t shown_bytes_max = size_t{1} << 20;
  const auto state = find_state(actor);
  if (!state)
    return R"({"exists":false,"is_truncated":false,"state":null})";
  if (!table_.is_sharded)
    worker::step_aside(); // Its `inspect` may go through a large state.
  json_codec::text_sink json{shown_bytes_max};
  if (const auto failed = table_.state.write_json(state.get(), json);
      failed && !json.is_truncated())
    throw std::runtime_error{"the state can't be written: " + to_string(failed)};
  return std::string{R"({"exists":true,"is_truncated":)"} + (json.is_truncated() ? "true" : "false")
         + R"(,"state":)" + json.take() + "}";
}

std::vector<std::string> actor_machine::list_paused() const {
  std::vector<std::string> names;
  for (const auto& [actor, queue] : messages_->paused().all())
    if (queue.cause != messaging::pause_cause::resumed)
      names.push_back(table_.is_sharded ? path_of(actor) : upgrades::own_actor_key(group_));
  return names;
}

std::string actor_machine::name_backlogged_sender() const {
  const auto actor = messages_->outgoing().find_backlogged_sender();
  return actor.empty() ? group_ : path_of(actor);
}

std::string actor_machine::inspect_actor(std::string_view actor) const {
  using nlohmann::json;
  worker::step_aside();
  const auto bytes = state_bytes(actor);
  json page{{"group", group_},
            {"exists", bytes.has_value()},
            {"state_bytes", bytes.value_or(0)},
            {"is_paused", false},
            {"pause_reason", ""},
            {"parked", 0},
            {"timer_count", 0},
            {"timers", json::array()},
            {"undelivered", json::array()},
            {"dead_letter_count", 0},
            {"dead_letters", json::array()},
            {"is_complete", layout_ || effects_.timer_ids().empty()}};
  if (messages_) {
    if (const auto* queue = messages_->paused().find(actor)) {
      page["is_paused"] = queue->cause != messaging::pause_cause::resumed;
      page["pause_reason"] = explain_pause(queue->cause);
      page["parked"] = queue->end - queue->first;
    }
    add_timers(page, *messages_, actor);
    std::map<std::string, uint64_t> undelivered;
    if (!messages_->outgoing().count_of(actor, undelivered))
      page["is_complete"] = false;
    for (const auto& [destination, count] : undelivered)
      page["undelivered"].push_back({{"to", destination}, {"count", count}});
    add_dead_letters(page, *messages_, to_itself(actor, {}).message);
  }
  return page.dump(-1, ' ', false, json::error_handler_t::replace);
}

} // namespace caucus
