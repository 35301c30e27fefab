#include "actors/data/actor_loader.hpp"
#include "actors/gateway/kind_request.hpp"
#include "actors/json/parse.hpp"
#include "actors/json/text_sink.hpp"
#include "actors/modules/exports/commands.hpp"
#include "actors/modules/feed/change_feed.hpp"
#include "actors/modules/indexes/commands.hpp"
#include "actors/named/kind_feed.hpp"
#include "actors/named/kind_import.hpp"
#include "actors/workers/thrown.hpp"
#include "base/base64.hpp"
#include "base/utf8.hpp"

#include <nlohmann/json.hpp>

namespace caucus::gateway {

namespace {

template <class Position>
Position position_of(const kind_request& request) {
  const auto text = request.find("cursor").value_or("");
  const auto position = text.empty() ? Position{} : read_cursor<Position>(text);
  if (!position)
    throw refused_request{invalid_cursor().message};
  return *position;
}

/// Some shards may have executed their commands.
void refuse_change(const kind_request& request, const refusal& why) {
  request.refuse(why, why.status == 503 ? outcome_kind::unknown : outcome_kind::committed);
}

void answer_changes(const kind_request& request, const reply<kind_feed_page>& page) {
  if (const auto* refused = page.refused())
    return request.refuse(*refused);
  std::string lines;
  for (const auto& change : page.value().changes) {
    try {
      lines += change.state
                 ? actor_lines{*request.table}.state_line(
                   change.actor, load_actor(*request.table, change.state, nullptr).get())
                 : R"({"name":)" + json_codec::quoted(change.actor) + ",\"is_erased\":true}\n";
    } catch (...) {
      return request.refuse(
        {"version_mismatch",
         "this node can't show the actor '" + change.actor + "': " + describe_thrown(), 503});
    }
  }
  request.answer_lines(std::move(lines), page_end(page.value().cursor, page.value().has_more));
}

void answer_feed_settings(const kind_request& request, uint64_t keep_bytes,
                          const reply<data::feed_settings>& now) {
  if (const auto* refused = now.refused())
    return refuse_change(request, *refused);
  const nlohmann::json settings{{"is_on", now.value().is_on},
                                {"keep_seconds", now.value().keep_seconds},
                                {"keep_changes", now.value().keep_changes}};
  if (!request.has_level_15)
    return request.exchange->answer(to_response(settings.dump()));
  limit_feed(request.kind, keep_bytes, [request, settings](const reply<uint64_t>& bytes) {
    if (const auto* refused = bytes.refused())
      return refuse_change(request, *refused);
    auto answer = settings;
    answer["keep_bytes"] = bytes.value();
    request.exchange->answer(to_response(answer.dump()));
  });
}

nlohmann::json describe_position(const import_position& end) {
  return {{"cursor", encode_cursor(messaging::encode(end))},
          {"unfinished", end.unfinished},
          {"is_in_export", end.is_in_export}};
}

void answer_check(const kind_request& request, const import_block& part) {
  std::string identities;
  append_base64(identities, {reinterpret_cast<const char*>(part.identities.data()),
                             std::span{part.identities}.size_bytes()});
  auto answer = describe_position(part.end);
  answer["identities"] = std::move(identities);
  request.exchange->answer(to_response(answer.dump()));
}

/// Where the file came from, its timers go on too, and their outside calls have other keys there.
/// A node knows only its own destinations, so the caller has to say that timers do no harm.
refusal refusal_of_timers() {
  return {"invalid_argument",
          "if any node has destinations, these timers may repeat outside calls that the exporting "
          "cluster makes too, or has made since the export. Once no call can be repeated, add "
          "--yes (over HTTP: timers=true)",
          400};
}

void answer_import(const kind_request& request, const import_position& end,
                   const reply<shard_import_counts>& counts) {
  if (const auto* refused = counts.refused())
    return refuse_change(request, *refused);
  auto answer = describe_position(end);
  answer["shards"] = nlohmann::json::object();
  for (const auto& [shard, count] : counts.value())
    answer["shards"][std::to_string(shard)] = {{"imported", count.imported}, {"kept", count.kept}};
  request.exchange->answer(to_response(answer.dump()));
}

/// `more` continues the members of the last line.
void answer_export(const kind_request& request, data::export_page page, const std::string& more) {
  const auto cursor = page.next ? encode_cursor(messaging::encode(*page.next)) : "";
  request.answer_lines(std::move(page.lines), page_end(cursor, page.next.has_value()) + more);
}

} // namespace

void serve_changes(const kind_request& request) {
  request.allow_parameters({"cursor", "wait_ms"});
  auto cursor = request.find("cursor").value_or("");
  if (const auto& body = request.exchange->asked().body; !body.empty()) {
    const auto json = json_codec::parse(body);
    if (!json || !cursor.empty() || !json_codec::cursor{*json}.text(cursor))
      throw refused_request{"the body is the only cursor, as a JSON string"};
  }
  read_changes(request.kind, {cursor, std::chrono::milliseconds{request.number("wait_ms", 0)}},
               std::bind_front(answer_changes, request));
}

void serve_feed_settings(const kind_request& request) {
  request.allow_parameters({"state", "keep_seconds", "keep_changes", "keep_bytes"});
  const auto keep_bytes = request.number("keep_bytes", 0);
  const auto state = request.find("state");
  const data::feed_settings wanted{state == "on", request.number("keep_seconds", 0),
                                   request.number("keep_changes", 0)};
  if (state != "on" && state != "off")
    throw refused_request{"'state' must be on or off"};
  if (wanted.keep_seconds > data::change_feed::keep_seconds_max)
    throw refused_request{"a feed keeps changes for at most 366 days"};
  if (keep_bytes != 0 && !request.has_level_15)
    throw refused_request{"'keep_bytes' needs "
                          + feature_level::describe(feature_level::release_0_4)};
  configure_feed(request.kind, wanted, std::bind_front(answer_feed_settings, request, keep_bytes));
}

void serve_refill(const kind_request& request) {
  request.allow_parameters({});
  if (data_model::of(*request.table).indexes.empty())
    throw refused_request{"the kind has no index"};
  const auto refuse = std::bind_front(refuse_change, request);
  find_shards(request.kind, refuse, [request, refuse](const auto& hashes) {
    ask_shards<uint64_t>(request.kind,
                         to_each_shard(hashes, encode_own(commands::refill_indexes, std::tuple{}),
                                       request_type::command),
                         refuse, [request](const auto&) {
                           request.exchange->answer(
                             to_response(std::string{R"({"is_filling":true})"}));
                         });
  });
}

void serve_export(const kind_request& request) {
  request.allow_parameters({"shard", "cursor"});
  const auto refuse = [request](const refusal& why) { request.refuse(why); };
  find_shards(
    request.kind, refuse,
    [request, refuse, shard = request.number("shard", 0),
     from = position_of<data::export_position>(request)](const auto& hashes) {
      constexpr size_t bytes_of_all_pages = size_t{16}
                                            << 20; // The tool holds one page of each shard.
      if (shard >= hashes.size())
        return refuse({"invalid_argument", "the kind has no such shard", 400});
      const data::export_query query{from, bytes_of_all_pages / hashes.size()};
      const auto shards = R"(,"shards":)" + std::to_string(hashes.size());
      if (!request.has_level_15)
        return ask_shards<data::export_page>(
          request.kind, {{hashes[shard], encode_own(commands::export_states, query)}}, refuse,
          [request, shards](auto pages) { answer_export(request, std::move(pages[0]), shards); });
      ask_shards<data::checked_export_page>(
        request.kind, {{hashes[shard], encode_own(commands::export_actors, query)}}, refuse,
        [request, shards](auto pages) {
          answer_export(request, std::move(pages[0].page),
                        shards + R"(,"left_out":)" + nlohmann::json(pages[0].left_out).dump());
        });
    });
}

void serve_import(const kind_request& request, const node_context& node) {
  if (is_workflow(*request.table))
    throw refused_request{"workflows can't be imported, because an export lacks their timers and "
                          "messages; restore a backup"};
  request.allow_parameters({"mode", "run", "cursor", "partial", "timers"});
  const import_terms terms{node.options.proposal_bytes_max, request.has_level_15,
                           request.find("partial") == "true"};
  const auto mode = request.find("mode");
  const data::import_batch settings{request.number("run", 0), mode == "replace"};
  if (mode != "check" && ((mode != "add" && mode != "replace") || settings.run == 0))
    throw refused_request{"'mode' must be check, or add or replace with a random number as 'run'"};
  const auto from = position_of<import_position>(request);
  if (!is_utf8(from.unfinished))
    throw refused_request{invalid_cursor().message};
  const bool may_have_timers = request.find("timers") == "true";
  run_after(request.kind->system(), {},
            [request, mode, batch = settings, from, terms, may_have_timers]() mutable {
              const auto part =
                parse_import(*request.table, request.exchange->asked().body, from, terms);
              if (const auto* refused = part.refused())
                return request.refuse(*refused);
              if (!may_have_timers
                  && std::ranges::contains(part.value().items, data::import_item::timers,
                                           &data::import_item::collection))
                return request.refuse(refusal_of_timers());
              if (mode == "check")
                return answer_check(request, part.value());
              request.table->state.list_types(batch.types, nullptr);
              batch.items = part.value().items;
              import_items(request.kind, std::move(batch), terms.proposal_bytes_max,
                           std::bind_front(answer_import, request, part.value().end));
            });
}

} // namespace caucus::gateway
