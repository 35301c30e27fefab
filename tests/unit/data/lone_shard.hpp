#pragma once

#include "actors/modules/exports/commands.hpp"
#include "actors/modules/feed/commands.hpp"
#include "actors/modules/indexes/commands.hpp"
#include "actors/named/kind_import.hpp"
#include "tests/support/binder.hpp"
#include "tests/unit/containment/contained_machine.hpp"

namespace data_test {

using namespace caucus;
using namespace std::chrono_literals;

template <class Actor>
const handler_table& table_for() {
  return classes::table_of(classes::definition_of<Actor>());
}

/// The only shard of a kind, without a node.
class lone_shard : public notebooks::contained_machine {
public:
  explicit lone_shard(const handler_table& program, uint64_t memory_bytes = 1 << 20)
    : contained_machine{"binder/@0-of-1", memory_bytes, program}, table{program} {}

  void switch_to(const handler_table& program) {
    record = upgrades::successor(record, upgrades::schema_of(program));
    REQUIRE(apply(encode_own(commands::record_layout, std::pair{record, std::string{}})).ok());
  }
  void take_over(const lone_shard& other) {
    REQUIRE(restore(other.snapshot()).ok());
    now = other.now;
    record = other.record;
  }
  /// Returns the result, or nothing after a refusal or an exception.
  template <auto Message, class... Args>
  std::optional<std::string> send(const std::string& actor, const Args&... args) {
    const auto message =
      classes::encode_request<typename classes::shape_of<Message>::owner, Message>(args...);
    const auto bytes = shared_bytes::copy_of(named_prefix(actor) + messaging::encode(message.id)
                                             + message.arguments);
    const std::string answer{
      (classes::shape_of<Message>::is_command ? apply(bytes) : machine->query(bytes))->view()};
    return answer.front() == 0 ? std::optional{answer.substr(1)} : std::nullopt;
  }
  /// Throws the code of a refusal.
  template <class Answer, class Request>
  Answer ask(own_command kind, const Request& request) {
    const auto bytes = encode_own(kind, request);
    Answer answer{};
    if (const auto refused = data::decode_reply(
          (kind < commands::search ? apply(bytes) : machine->query(bytes))->view(), answer))
      throw std::runtime_error{refused->code};
    return answer;
  }
  void set_feed(const data::feed_settings& wanted) {
    ask<data::feed_settings>(commands::configure_feed, wanted);
  }
  data::shard_feed_page read_feed(const data::feed_position& from) {
    return ask<data::shard_feed_page>(commands::read_feed, data::feed_query{from, 300});
  }
  std::set<std::string> entries(size_t index) {
    std::set<std::string> all;
    for (const auto& x : ask<std::vector<data::index_entry>>(
           commands::search,
           data::index_query{.index = table.model->indexes.at(index).id, .limit = 1000}))
      all.insert(x.bytes);
    return all;
  }
  std::string export_all(const std::function<void()>& between_pages = [] {}) {
    std::string lines;
    for (std::optional at = data::export_position{}; at; between_pages()) {
      const auto page =
        ask<data::export_page>(commands::export_states, data::export_query{*at, 200});
      lines += page.lines;
      at = page.next;
    }
    return lines;
  }
  data::import_counts import_lines(const std::string& lines, uint64_t run, bool replaces = false,
                                   const import_position& from = {}) {
    const auto part = parse_import(table, lines, from, {1 << 20});
    if (const auto* refused = part.refused())
      throw std::runtime_error{refused->message};
    return ask<data::import_counts>(commands::import_actors,
                                    data::import_batch{run, replaces, {}, part.value().items});
  }
  void finish_background_work() {
    for (int i = 0; i < 50; ++i)
      pass(2ms);
  }

  const handler_table& table;
  upgrades::version_record record;
};

} // namespace data_test
