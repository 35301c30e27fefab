#include "actors/named/kind_import.hpp"

#include "actors/shards/shard_names.hpp"
#include "actors/workers/thrown.hpp"
#include "base/feature_level.hpp"
#include "base/printable.hpp"
#include "persistence/disk/saved_text.hpp"

#include <ranges>

namespace caucus {

namespace {

constexpr size_t state_piece_bytes = size_t{32} << 10;
constexpr uint64_t pieces_of_line_max = 64;

/// An upper bound.
size_t item_bytes(const data::import_item& x) {
  constexpr size_t other_fields = 32;
  return other_fields + x.actor.size() + x.key.size() + x.value.size();
}

void begin_export(import_position& at, const json_codec::value& first_line) {
  if (find_member(first_line, "export")->text != "2")
    throw invalid_line{"a newer release of Caucus has written this file, or 'export' should be 2"};
  if (std::exchange(at.is_in_export, true))
    throw invalid_line{"an export begins here, but the one before it is cut"};
  at.has_all_timers = find_member(first_line, "lacks_timers") == nullptr;
  at.export_lines = 0;
}

void end_export(import_position& at, const json_codec::value& last_line, bool accepts_partial) {
  if (!std::exchange(at.is_in_export, false))
    throw invalid_line{"it is cut: an export ends here, but its first line is missing"};
  at.has_all_timers = false;
  if (accepts_partial)
    return;
  if (const auto* lines = find_member(last_line, "lines");
      lines == nullptr || lines->text != std::to_string(at.export_lines))
    throw invalid_line{"the export was written with another number of lines than its "
                       + std::to_string(at.export_lines)
                       + ". Add --partial if you have changed that on purpose"};
  std::string all;
  for (const auto& x : find_member(last_line, "left_out")->children | std::views::take(10))
    all += (all.empty() ? "" : ", ") + printable((x.key + ": " + x.text).substr(0, 100));
  if (!all.empty())
    throw invalid_line{
      "the export couldn't carry everything (" + all
      + "). Export again when nothing is under way, or add --partial to do without"};
}

void count_timer(import_block& to, const data::import_item& timer, const import_terms& terms) {
  constexpr uint64_t timer_bytes_max = uint64_t{128} << 20; // One command sets all of them.
  if (!terms.takes_timers)
    throw invalid_line{"a timer needs " + feature_level::describe(feature_level::release_0_4)};
  auto& at = to.end;
  if (const auto name = messaging::decode<messaging::portable_timer>(timer.value).name)
    to.identities.insert(
      to.identities.end(),
      {std::hash<std::string>{}(messaging::encode(timer.actor, *name)), at.lines});
  at.timer_bytes += item_bytes(timer);
  if (at.timer_bytes > timer_bytes_max)
    throw invalid_line{"the timers of one actor have more than " + std::to_string(timer_bytes_max)
                       + " bytes"};
}

void add_line(import_block& to, data::import_item line, const import_terms& terms) {
  using part = data::import_item::part;
  auto& at = to.end;
  if (at.items != 0 && at.unfinished != line.actor)
    throw invalid_line{"the line with the state of '" + printable(at.unfinished)
                       + "' must directly follow its elements"};
  if (line.is != part::element || !line.key.empty())
    to.identities.insert(
      to.identities.end(),
      {std::hash<std::string>{}(messaging::encode(line.actor, line.collection, line.key)),
       at.lines});
  if (line.collection == data::import_item::timers)
    count_timer(to, line, terms);
  if (line.is != part::element && at.has_all_timers && terms.takes_timers)
    line.key = data::import_item::with_all_timers;
  const auto value = std::exchange(line.value, {});
  const auto piece_bytes = line.is == part::element ? data::element_bytes_max : state_piece_bytes;
  for (size_t piece = 0; piece == 0 || piece * piece_bytes < value.size(); ++piece) {
    auto& item = to.items.emplace_back(line);
    item.number = at.lines * pieces_of_line_max + piece;
    item.earlier_items = at.items++;
    item.value = value.substr(piece * piece_bytes, piece_bytes);
    if ((piece + 1) * piece_bytes < value.size())
      item.is = part::piece_of_state;
    if (item_bytes(item) > terms.proposal_bytes_max / 2)
      throw invalid_line{"it needs a proposal-bytes-max of "
                         + std::to_string(2 * item_bytes(item))};
  }
  if (line.is == part::element) {
    at.unfinished = line.actor;
  } else {
    at.unfinished.clear();
    at.items = at.timer_bytes = 0;
  }
  ++at.export_lines;
}

/// Each round has one command for each shard that has items left.
struct import_rounds : std::enable_shared_from_this<import_rounds> {
  kind_ptr kind;
  data::import_batch settings; ///< Without items, once they are distributed.
  uint64_t command_bytes = 0;
  reply_handler<shard_import_counts> done;
  std::map<uint32_t, std::deque<data::import_item>> waiting;
  shard_import_counts counts;

  void start(const std::vector<uint32_t>& hashes) {
    for (auto& item : std::exchange(settings.items, {})) {
      const auto shard =
        shard_for(hash_actor_name(item.actor), static_cast<uint32_t>(hashes.size()));
      waiting[hashes[shard.number]].push_back(std::move(item));
    }
    send_round();
  }

  void send_round() {
    std::vector<shard_request> commands;
    for (auto& [hash, items] : waiting) {
      auto batch = settings;
      for (size_t bytes = 0; !items.empty() && bytes < command_bytes; items.pop_front())
        bytes += item_bytes(batch.items.emplace_back(std::move(items.front())));
      if (!batch.items.empty())
        commands.push_back(
          {hash, encode_own(commands::import_actors, batch), request_type::command});
    }
    if (commands.empty())
      return done(counts);
    ask_shards<data::import_counts>(kind, commands, done,
                                    [self = shared_from_this(), commands](const auto& answers) {
                                      for (size_t i = 0; i < commands.size(); ++i)
                                        self->counts[commands[i].hash] = answers[i];
                                      self->send_round();
                                    });
  }
};

} // namespace

reply<import_block> parse_import(const handler_table& table, std::string_view lines,
                                 const import_position& from, const import_terms& terms) {
  import_block part{from};
  try {
    while (!lines.empty()) {
      const auto line = lines.substr(0, lines.find('\n'));
      lines.remove_prefix(std::min(line.size() + 1, lines.size()));
      ++part.end.lines;
      if (!line.starts_with('{') && says_nothing(line))
        continue;
      const auto object = actor_lines::parse_object(line);
      const auto has = [&](auto name) { return find_member(object, name) != nullptr; };
      if (!has("name") && has("export"))
        begin_export(part.end, object);
      else if (!has("name") && has("left_out"))
        end_export(part.end, object, terms.accepts_partial);
      else
        add_line(part, actor_lines{table}.parse(object), terms);
    }
  } catch (...) {
    return refusal{"invalid_line",
                   "line " + std::to_string(part.end.lines) + ": " + describe_thrown(), 400};
  }
  return part;
}

void import_items(const kind_ptr& kind, data::import_batch all, uint64_t proposal_bytes_max,
                  const reply_handler<shard_import_counts>& done) {
  constexpr uint64_t command_bytes_max = uint64_t{64} << 10;
  const auto rounds = std::make_shared<import_rounds>();
  rounds->kind = kind;
  rounds->settings = std::move(all);
  rounds->command_bytes = std::min(command_bytes_max, proposal_bytes_max / 4);
  rounds->done = done;
  find_shards(kind, done, std::bind_front(&import_rounds::start, rounds));
}

} // namespace caucus
