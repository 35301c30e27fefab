#include "actors/message_state/message_state.hpp"

#include "actors/message_state/request_rules.hpp"
#include "actors/shards/shard_names.hpp"
#include "caucus/named_actors.hpp"

namespace caucus::messaging {

namespace {

constexpr uint32_t message_state_version = 1;
/// Written only if there are timers, paused actors or congested queues.
constexpr uint32_t extended_message_state_version = 2;
/// Written only if the group has made an outside call.
constexpr uint32_t calling_message_state_version = 3;
constexpr size_t holds_max = 16;
constexpr uint64_t hold_milliseconds_max = 3'600'000;
constexpr size_t dead_letters_at_once = 1000;
constexpr size_t dead_letter_page_bytes = size_t{1} << 20;
constexpr size_t reason_bytes_max = 1024;
constexpr size_t group_name_bytes_max = 255;

/// How far a stream is executed, and whether it is closed.
using stream_progress = std::pair<uint64_t, bool>;

class message_view final : public snapshot_view {
public:
  message_view(std::string head, tables::table_content records)
    : head_{std::move(head)}, records_{std::move(records)} {}

  result<void> write(snapshot_sink& into) const override {
    auto written = write_section(into, head_);
    return written ? records_.write(into) : written;
  }

private:
  std::string head_;
  tables::table_content records_;
};

/// Collects messages during a pass over a queue, because answering one may add to that queue.
class failed_messages {
public:
  void add(envelope x, const std::string& reason, bool is_in_doubt) {
    x.message.content = {};
    all_.emplace_back(std::move(x), is_in_doubt ? doubt_mark + reason : reason);
  }
  void answer(message_state& state, const apply_context& now) {
    for (auto& [x, reason] : all_)
      state.conclude(now, std::move(x), {.error = std::move(reason)});
  }

private:
  std::vector<std::pair<envelope, std::string>> all_;
};

bool is_step(const envelope& x) { return x.message.on_error.name == step_refused_message; }

size_t argument_bytes(const handlers::addressed_message& x) {
  return x.content.arguments.size() + x.on_result.arguments.size() + x.on_error.arguments.size();
}

/// Timers, `effects::send` and plain groups can make dead letters of any size.
void shorten(handlers::addressed_message& x) {
  for (auto* text : {&x.kind, &x.name})
    text->resize(std::min(text->size(), actor_name_bytes_max + 1));
  if (argument_bytes(x) <= 4 * actor_message_bytes_max)
    return;
  x.on_result.arguments.clear();
  x.on_error.arguments.clear();
  x.content.arguments.resize(actor_message_bytes_max + 1); // A retry is refused again.
}

} // namespace

std::string objection_to(const handlers::addressed_message& x) {
  if (is_outside_call(x)) {
    const auto objection =
      argument_bytes(x) > actor_message_bytes_max
        ? "it has more than " + std::to_string(actor_message_bytes_max) + " bytes"
        : objection_to_request(x);
    return objection.empty() ? "" : "a request can't be sent: " + objection;
  }
  if (argument_bytes(x) > actor_message_bytes_max)
    return "the message " + x.content.name + " has " + std::to_string(argument_bytes(x))
           + " bytes, and one between actors has at most "
           + std::to_string(actor_message_bytes_max);
  if (x.kind.empty())
    return x.name.empty() || x.name.size() > group_name_bytes_max || parse_shard_name(x.name)
               || x.name.starts_with("caucus/")
             ? "the receiver of " + x.content.name + " isn't the name of a replicated actor"
             : "";
  if (!is_valid_kind(x.kind))
    return "the receiver of " + x.content.name + ": " + std::string{kind_rule};
  const auto checked = check_actor_name(x.name);
  return checked ? "" : "the receiver of " + x.content.name + ": " + checked.reason().what;
}

void message_state::send(const apply_context& now, envelope x, bool is_in_doubt) {
  if (is_outside_call(x.message))
    return add_call(now, std::move(x), is_in_doubt);
  x.is_unreadable = false;
  if (auto objection = objection_to(x.message); !objection.empty())
    conclude(now, std::move(x), {.error = std::move(objection)});
  else
    outgoing_.push(now, std::move(x));
}

void message_state::conclude(const apply_context& now, envelope x, const execution& outcome) {
  if (outcome.is_deferred)
    return;
  if (is_step(x)
      && x.message.on_result.arguments.size() + outcome.result.size() > actor_message_bytes_max)
    return conclude(
      now, std::move(x),
      {.error = doubt_mark + std::string{"it was executed, but its result is too large"}});
  auto& answer = outcome.error ? x.message.on_error : x.message.on_result;
  if (answer.name.empty()) {
    if (outcome.error)
      add_dead_letter(now, std::move(x), *outcome.error, false);
    return;
  }
  answer.arguments +=
    outcome.error ? encode(outcome.error->substr(0, reason_bytes_max)) : outcome.result;
  send(now, {{std::move(x.sender_kind), std::move(x.sender_name), std::move(answer)},
             std::move(x.message.kind),
             std::move(x.message.name)});
}

void message_state::add_dead_letter(const apply_context& now, envelope x, std::string reason,
                                    bool is_in_doubt) {
  shorten(x.message);
  reason.resize(std::min(reason.size(), reason_bytes_max));
  const dead_letter letter{++last_dead_letter_, std::move(x), std::move(reason), is_in_doubt,
                           now.wall_ns};
  table_.replace(make_key(key_space::dead_letter, letter.id), {}, encode(letter));
  ++dead_letters_;
  new_dead_letter_ = letter.id;
}

dead_letter message_state::read_dead_letter(std::string_view stored) const {
  auto letter = decode<dead_letter>(stored);
  letter.is_in_doubt |=
    letter.id <= calls_.restored().last_dead_letter && is_outside_call(letter.content.message);
  return letter;
}

std::optional<dead_letter> message_state::find_dead_letter(uint64_t id) const {
  const auto stored = table_.find(make_key(key_space::dead_letter, id));
  return stored ? std::optional{decode<dead_letter>(*stored)} : std::nullopt;
}

void message_state::execute_or_park(const apply_context& now, const envelope& x, uint64_t position,
                                    const executor& execute) {
  const auto actor = x.message.kind.empty() ? std::string_view{} : std::string_view{x.message.name};
  if (paused_.find(actor) != nullptr)
    paused_.park(actor, {.message = x});
  else
    conclude(now, x, execute(x, position));
}

result<receipt> message_state::deliver(const apply_context& now, const delivery& x,
                                       const executor& execute) {
  if (auto passed = pass_holds(now); !passed)
    return passed.reason();
  has_received_ = true;
  const auto key = make_key(key_space::incoming_stream, x.stream);
  const auto stored = table_.find(key);
  auto [executed, is_closed] = stored ? decode<stream_progress>(*stored) : stream_progress{};
  // Nobody can send the missing messages again. Closing makes it certain that the later ones, which
  // the sender turns into dead letters, are never executed here.
  is_closed = is_closed || x.acknowledged > executed;
  for (size_t i = 0; i < x.messages.size() && !is_closed; ++i) {
    if (x.first_number + i != executed + 1)
      continue;
    ++executed;
    execute_or_park(now, x.messages[i], i + 1, execute);
  }
  table_.replace(key, stored, encode(executed, is_closed));
  return receipt{x.stream, executed, is_closed};
}

result<void> message_state::settle(const apply_context& now, const settlement& receipts) {
  if (auto passed = pass_holds(now); !passed)
    return passed;
  failed_messages refused;
  for (const auto& [queue, one] : receipts)
    outgoing_.settle(queue, one, [&](envelope x, const std::string& reason, bool is_in_doubt) {
      if (!is_step(x))
        return add_dead_letter(now, std::move(x), reason, is_in_doubt);
      refused.add(std::move(x), reason, is_in_doubt);
    });
  refused.answer(*this, now);
  return {};
}

void message_state::resolve(const apply_context& now, const resolution& x) {
  failed_messages refused;
  outgoing_.resolve(now, x, [&](envelope one, const std::string& reason, bool is_in_doubt) {
    // An error tells an actor that its message wasn't executed, so none is sent in doubt.
    if ((is_in_doubt && !is_step(one)) || one.message.on_error.name.empty())
      return add_dead_letter(now, std::move(one), reason, is_in_doubt);
    refused.add(std::move(one), reason, is_in_doubt);
  });
  refused.answer(*this, now);
}

bool message_state::is_held(const apply_context& now) const {
  return std::any_of(holds_.begin(), holds_.end(),
                     [&](const auto& x) { return x.second > now.wall_ns; });
}

result<void> message_state::pass_holds(const apply_context& now) {
  if (is_held(now))
    return error{errc::machine_busy, "a backup holds the group's messages"};
  holds_.clear();
  return {};
}

bool message_state::change_hold(const apply_context& now, const hold& x) {
  if (x.action == hold_action::end)
    return holds_.erase(x.id) != 0;
  if (x.action == hold_action::begin)
    std::erase_if(holds_, [&](const auto& other) { return other.second <= now.wall_ns; });
  if (!holds_.contains(x.id) && (x.action != hold_action::begin || holds_.size() >= holds_max))
    return false;
  holds_[x.id] =
    now.wall_ns + static_cast<int64_t>(std::min(x.milliseconds, hold_milliseconds_max)) * 1'000'000;
  return true;
}

uint64_t message_state::change_dead_letters(const apply_context& now, const dead_letter_order& x,
                                            const std::function<bool(const envelope&)>& resend) {
  uint64_t count = 0;
  for (auto& letter : read_dead_letters(x.first)) {
    const bool is_resent = x.is_retry && is_for_ordinary_actor(letter);
    if (letter.id > x.last || (is_resent && !resend(letter.content)))
      break;
    const auto key = make_key(key_space::dead_letter, letter.id);
    table_.replace(key, table_.find(key), {});
    --dead_letters_;
    ++count;
    if (x.is_retry && !is_resent)
      send(now, std::move(letter.content), letter.is_in_doubt);
  }
  return count;
}

outgoing_page message_state::read_outgoing(const apply_context& now,
                                           const outgoing_query& cursors) const {
  return is_held(now) ? outgoing_page{.is_held = true} : outgoing_.read(cursors);
}

std::vector<dead_letter> message_state::read_dead_letters(uint64_t first) const {
  std::vector<dead_letter> found;
  size_t bytes = 0;
  table_.scan_prefix(
    make_key(key_space::dead_letter),
    [&](auto, auto value) {
      found.push_back(read_dead_letter(value));
      bytes += value.size();
      return found.size() < dead_letters_at_once && bytes < dead_letter_page_bytes;
    },
    make_key(key_space::dead_letter, first));
  return found;
}

std::string message_state::save() const {
  const auto lanes = outgoing_.save_lanes();
  const bool is_extended =
    timers_.size() != 0 || !paused_.all().empty() || !lanes.empty() || calls_.was_used();
  const auto version = calls_.was_used() ? calling_message_state_version
                       : is_extended     ? extended_message_state_version
                                         : message_state_version;
  return encode(version, outgoing_.save(), holds_, last_dead_letter_, dead_letters_, has_received_)
         + (is_extended ? encode(timers_.size(), paused_.all(), lanes) : "")
         + (calls_.was_used() ? encode(calls_.save()) : "");
}

uint64_t message_state::digest() const {
  return rng::mix(table_.digest()) + tables::digest_of("", save());
}

std::unique_ptr<snapshot_view> message_state::take_view() const {
  return std::make_unique<message_view>(save(), table_.content());
}

result<void> message_state::restore(snapshot_source& from,
                                    const tables::record_table::record_visitor& visit) {
  const auto head = read_section(from);
  if (!head)
    return head.reason();
  uint32_t version = 0;
  std::string queues;
  uint64_t timers = 0;
  paused_actors::queue_map paused;
  std::string lanes;
  std::string calls;
  archive_reader reader{*head};
  if (reader(version) || version == 0 || version > calling_message_state_version)
    return error{errc::version_mismatch, "a newer release of Caucus has written its messages"};
  if (reader(queues, holds_, last_dead_letter_, dead_letters_, has_received_)
      || (version >= extended_message_state_version && reader(timers, paused, lanes))
      || (version >= calling_message_state_version && reader(calls)) || !calls_.load(calls)
      || !reader.at_end() || !outgoing_.load(queues, lanes))
    return error{errc::malformed, "its messages don't decode"};
  timers_.restore(timers);
  paused_.restore(std::move(paused));
  return table_.restore(from, visit);
}

result<void> write_section(snapshot_sink& into, std::string_view bytes) {
  const uint64_t size = bytes.size();
  auto written = into.write(std::as_bytes(std::span{&size, 1}));
  return written ? into.write(std::as_bytes(std::span{bytes})) : written;
}

result<std::string> read_section(snapshot_source& from) {
  uint64_t size = 0;
  if (auto done = read_exactly(from, std::as_writable_bytes(std::span{&size, 1})); !done)
    return done.reason();
  return read_bytes(from, size);
}

result<std::string> read_bytes(snapshot_source& from, uint64_t size) {
  constexpr uint64_t piece = uint64_t{1} << 20;
  std::string bytes;
  while (bytes.size() < size) {
    const auto before = bytes.size();
    bytes.resize(before + std::min(piece, size - before));
    if (auto done = read_exactly(from, std::as_writable_bytes(std::span{bytes}).subspan(before));
        !done)
      return done.reason();
  }
  return bytes;
}

} // namespace caucus::messaging
