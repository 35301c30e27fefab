// Another part of actor_machine: what it shows to operators.

#include "actors/json/text_sink.hpp"
#include "actors/replicated/machine/actor_machine.hpp"
#include "actors/replicated/machine/dead_letter_json.hpp"
#include "actors/replicated/machine/request_parts.hpp"
#include "actors/workers/worker.hpp"

namespace caucus {

namespace {

// An inspection delays the group's commands, so it ends early for a huge actor.
constexpr size_t listed_items_max = 20;
constexpr uint64_t counted_items_max = 100'000;

void add_timers(nlohmann::json& page, const messaging::timer_table& timers,
                std::string_view actor) {
  const auto count = timers.count_of(actor, counted_items_max);
  page["timer_count"] = count;
  if (count == counted_items_max)
    page["is_complete"] = false;
  for (const auto& [id, timer] : timers.list(actor, listed_items_max))
    page["timers"].push_back(
      {{"id", id},
       {"message", timer.content.name},
       {"due_ms", timer.due_ns == messaging::never_ns ? nlohmann::json{}
                                                      : nlohmann::json(timer.due_ns / 1'000'000)}});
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
      const auto letter = messaging::decode<messaging::dead_letter>(value);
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

std::string actor_machine::path_of(std::string_view actor) const {
  return table_.is_sharded ? kind_of(group_).append("/").append(actor) : group_;
}

std::string actor_machine::describe_command(const shared_bytes& command) const {
  if (is_own(command, own_command::deliver) || is_own(command, own_command::unpark))
    return "messages from other actors";
  if (is_own(command, own_command::due))
    return "a timer or watch";
  if (is_own(command, own_command::fire_timer))
    return "a timer of "
           + path_of(read_own<messaging::timer_id>(command.view().substr(own_prefix.size())).actor);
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
      names.push_back(path_of(actor));
  return names;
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
    add_timers(page, messages_->timers(), actor);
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
