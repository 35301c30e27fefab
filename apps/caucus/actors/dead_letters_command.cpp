// `caucus dead-letters`: lists, retries and discards messages that couldn't be executed.

#include "apps/caucus/cluster/actor_stats.hpp"
#include "apps/caucus/cluster/cluster_info.hpp"
#include "apps/caucus/cluster/commands.hpp"
#include "apps/caucus/text/terminal_table.hpp"
#include "apps/caucus/text/time_format.hpp"
#include "base/printable.hpp"
#include "transport/http/percent.hpp"

#include <iostream>

namespace caucus_tool {

namespace {

constexpr size_t dead_letters_shown = 10'000;

std::string path_of_group(const std::string& group) {
  return "/v1/groups/" + caucus::http::to_percent(group);
}

/// Returns the response, or throws a `failure` that is worded for this command and group.
node_response response_or_throw(const std::string& group, caucus::result<node_response> response) {
  if (response)
    return *std::move(response);
  auto reason = response.reason();
  reason.what = reason.code == caucus::errc::no_such_group
                  ? "no node has the group '" + caucus::printable(group)
                      + "' open; caucus groups --all lists the groups"
                  : "group '" + caucus::printable(group) + "': " + reason.what;
  return value_or_throw(caucus::result<node_response>{reason});
}

std::vector<std::string> groups_with_dead_letters(const actor_stats& stats) {
  std::vector<std::string> names;
  for (const auto& [name, group] : stats.groups)
    if (int_field(group, "dead_letters") != 0)
      names.push_back(name);
  return names;
}

/// Calls `callback` for each dead letter whose id is at least `first`, until it returns false.
void for_each_dead_letter(cluster_client& client, const std::string& group, uint64_t first,
                          const std::function<bool(const json&)>& callback) {
  constexpr std::chrono::seconds node_timeout{5};
  for (;;) {
    const auto page = response_or_throw(
      group, client.get(path_of_group(group) + "/dead-letters?first=" + std::to_string(first),
                        node_timeout));
    const auto& letters = array_field(page.fields, "dead_letters");
    if (letters.empty() || !std::ranges::all_of(letters, callback))
      return;
    first = static_cast<uint64_t>(int_field(letters.back(), "id")) + 1;
  }
}

failure no_such_letter(const cluster_options& options) {
  return {1, "group '" + caucus::printable(options.group) + "' has no dead letter "
               + std::to_string(options.dead_letter_id)};
}

void list_dead_letters(const cluster_options& options, cluster_client& client,
                       const std::vector<std::string>& groups) {
  auto listed = json::array();
  for (const auto& group : groups)
    for_each_dead_letter(client, group, options.dead_letter_id, [&](const json& letter) {
      if (listed.size() > dead_letters_shown
          || (options.dead_letter_id != 0
              && letter.value("id", uint64_t{0}) != options.dead_letter_id))
        return false;
      listed.push_back(letter);
      listed.back()["group"] = group;
      return true;
    });
  if (listed.empty() && options.dead_letter_id != 0)
    throw no_such_letter(options);
  const bool has_more = listed.size() > dead_letters_shown;
  if (has_more)
    listed.erase(dead_letters_shown);
  if (options.as_json) {
    std::cout << caucus::printable_json(
      json{{"dead_letters", listed}, {"has_more", has_more}}.dump())
              << '\n';
    return;
  }
  terminal_table table{{"GROUP", "ID", "SINCE", "FROM", "TO", "MESSAGE"}};
  for (const auto& letter : listed) {
    table.add({string_field(letter, "group"), std::to_string(int_field(letter, "id")),
               format_clock_time(int_field(letter, "since_ms")), string_field(letter, "from"),
               string_field(letter, "to"), string_field(letter, "message")});
    table.add_note(string_field(letter, "reason"));
    if (bool_field(letter, "is_in_doubt"))
      table.add_note("in doubt: the receiver may have executed it");
  }
  std::cout << (table.is_empty() ? "no dead letters\n" : table.text())
            << (has_more ? "there are more: retry or discard these, or name a group\n" : "");
}

struct change_counts {
  int64_t changed = 0;
  int64_t in_doubt = 0; ///< They stay.
};

void retry_or_discard(const cluster_options& options, cluster_client& client,
                      const std::string& group, change_counts& counts) {
  auto last = options.dead_letter_id;
  // Fix the range first, because a retried message that fails again gets a higher id.
  if (last == 0)
    for_each_dead_letter(client, group, 0, [&](const json& letter) {
      last = static_cast<uint64_t>(int_field(letter, "id"));
      counts.in_doubt += options.retries && bool_field(letter, "is_in_doubt") ? 1 : 0;
      return true;
    });
  const auto path =
    path_of_group(group) + (options.retries ? "/retry-dead-letters" : "/discard-dead-letters");
  for (auto first = options.dead_letter_id;;) {
    const auto response = response_or_throw(
      group, client.post(
               path, {{"first", first}, {"last", last}, {"is_confirmed", options.is_confirmed}}));
    if (int_field(response.fields, "count") == 0)
      return;
    counts.changed += int_field(response.fields, "count");
    first = response.fields.value("next", first);
  }
}

void change_dead_letters(const cluster_options& options, cluster_client& client,
                         const std::vector<std::string>& groups) {
  change_counts counts;
  for (const auto& group : groups)
    retry_or_discard(options, client, group, counts);
  const auto count = counts.changed;
  if (count == 0 && options.dead_letter_id != 0)
    throw no_such_letter(options);
  if (options.as_json)
    std::cout << json{{"count", count}}.dump() << '\n';
  else
    std::cout << (options.retries ? "sent again: " : "discarded: ") << count << '\n';
  if (counts.in_doubt != 0)
    throw failure{1, "in doubt, and not sent: " + std::to_string(counts.in_doubt)
                       + "; a retry can execute those a second time, so each needs its GROUP, its "
                         "ID and --yes"};
}

} // namespace

int run_dead_letters(const cluster_options& options) {
  if ((options.retries || options.discards) && options.dead_letter_id == 0 && !options.selects_all)
    throw failure{2, "name a GROUP and an ID, or say --all"};
  auto client = options.make_client();
  const auto list_or_change =
    options.retries || options.discards ? change_dead_letters : list_dead_letters;
  if (!options.group.empty()) {
    list_or_change(options, client, {options.group});
    return 0;
  }
  const auto cluster = require_cluster_info(client);
  const auto stats = actor_stats::gather(client, cluster);
  list_or_change(options, client, groups_with_dead_letters(stats));
  // A group that the statistics don't cover may have dead letters, too.
  if (const auto warning = group_coverage::gather(client, cluster, stats).warning();
      !warning.empty())
    throw failure{1, warning};
  return 0;
}

} // namespace caucus_tool
