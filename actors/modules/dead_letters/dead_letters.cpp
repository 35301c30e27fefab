#include "actors/modules/dead_letters/dead_letters.hpp"

#include "actors/json/text_sink.hpp"
#include "actors/messaging/message_rules.hpp"
#include "actors/modules/dead_letters/dead_letter_json.hpp"
#include "caucus/named_actors.hpp"

namespace caucus::modules {

namespace {

std::string key_of_letter(uint64_t id) { return messaging::make_key(key_spaces::dead_letter, id); }

/// Timers, `effects::send` and plain groups can make dead letters of any size.
void shorten(handlers::addressed_message& x) {
  for (auto* text : {&x.kind, &x.name})
    text->resize(std::min(text->size(), actor_name_bytes_max + 1));
  if (messaging::argument_bytes(x) <= 4 * actor_message_bytes_max)
    return;
  x.on_result.arguments.clear();
  x.on_error.arguments.clear();
  x.content.arguments.resize(actor_message_bytes_max + 1); // A retry is refused again.
}

} // namespace

void dead_letters::declare(command_table& table) {
  table.add_key_spaces({key_spaces::dead_letter});
  table.add_command<messaging::dead_letter_order>(
    commands::dead_letters, [this](const auto& x) { return retry_or_discard(x); });
  table.add_query<uint64_t>(commands::list_dead_letters,
                            [this](uint64_t first) { return list(first); });
}

void dead_letters::declare_copies(copy_table& table) {
  table.watch(key_spaces::dead_letter, [this](auto key, const auto&, const auto& after) {
    head.size = after ? head.size + 1 : head.size - 1;
    if (after)
      unreported_id_ = head.last_id = messaging::number_in_key(key, 1);
  });
}

void dead_letters::add(messaging::envelope x, std::string reason, bool is_in_doubt) {
  shorten(x.message);
  reason.resize(std::min(reason.size(), messaging::reason_bytes_max));
  const messaging::dead_letter letter{++head.last_id, std::move(x), std::move(reason), is_in_doubt,
                                      context_.now.wall_ns};
  context_.records.replace(key_of_letter(letter.id), {}, encode(letter));
  ++head.size;
  unreported_id_ = letter.id;
}

messaging::dead_letter dead_letters::decode(std::string_view stored) const {
  auto letter = messaging::decode<messaging::dead_letter>(stored);
  letter.is_in_doubt |=
    letter.id <= last_restored_id_ && messaging::is_outside_call(letter.content.message);
  return letter;
}

std::vector<messaging::dead_letter> dead_letters::list(uint64_t first) const {
  constexpr size_t letters_max = 1000;
  constexpr size_t bytes_max = size_t{1} << 20;
  std::vector<messaging::dead_letter> found;
  size_t bytes = 0;
  context_.records.scan_prefix(
    messaging::make_key(key_spaces::dead_letter),
    [&](auto, auto value) {
      found.push_back(decode(value));
      bytes += value.size();
      return found.size() < letters_max && bytes < bytes_max;
    },
    key_of_letter(first));
  return found;
}

result<uint64_t> dead_letters::retry_or_discard(const messaging::dead_letter_order& order) {
  if (auto refused = context_.refusal_of_messages())
    return *std::move(refused);
  uint64_t count = 0;
  for (auto& letter : list(order.first)) {
    if (letter.id > order.last)
      break;
    if (order.is_retry && !is_for_ordinary_actor(letter))
      resend_message(std::move(letter.content), letter.is_in_doubt);
    else if (order.is_retry && !resend_effect(std::move(letter.content)))
      break;
    const auto key = key_of_letter(letter.id);
    context_.records.replace(key, context_.records.find(key), {});
    --head.size;
    ++count;
  }
  return count;
}

void dead_letters::publish(actor_gauge& gauge) {
  gauge.dead_letters.store(head.size, std::memory_order_relaxed);
  if (const auto id = std::exchange(unreported_id_, 0);
      id != 0 && context_.take_turn_to_warn(next_line_ns_))
    report(id);
}

void dead_letters::report(uint64_t id) const {
  const auto stored = context_.records.find(key_of_letter(id));
  if (!stored)
    return;
  const auto letter = decode(*stored);
  const auto& message = letter.content.message;
  context_.warn("event=dead_letter id=" + std::to_string(id)
                + " to=" + json_codec::quoted(messaging::actor_path(message.kind, message.name))
                + " message=" + json_codec::quoted(message.content.name)
                + " reason=" + json_codec::quoted(letter.reason)
                + " total=" + std::to_string(head.size) + R"( action="see caucus dead-letters")");
}

void dead_letters::describe_actor(std::string_view actor, nlohmann::json& page) const {
  constexpr size_t searched_bytes_max = size_t{16} << 20;
  const auto name = context_.public_name(actor);
  auto listed = nlohmann::json::array();
  uint64_t count = 0;
  size_t bytes = 0;
  if (head.size != 0)
    context_.records.scan_prefix(
      messaging::make_key(key_spaces::dead_letter), [&](auto, auto value) {
        const auto letter = decode(value);
        const auto& x = letter.content;
        const bool is_involved = (x.message.kind == context_.kind && x.message.name == name)
                                 || (x.sender_kind == context_.kind && x.sender_name == name);
        if (is_involved && ++count <= described_items_max)
          listed.push_back(describe_dead_letter(letter));
        bytes += value.size();
        return bytes < searched_bytes_max;
      });
  page["dead_letters"] = std::move(listed);
  page["dead_letter_count"] = count;
  if (bytes >= searched_bytes_max)
    page["is_complete"] = false;
}

} // namespace caucus::modules
