// `caucus dead-letters`: lists, retries and discards messages that couldn't be executed.

#include "apps/caucus/actors/actor_stats.hpp"
#include "apps/caucus/cluster/commands.hpp"
#include "apps/caucus/text/moment.hpp"
#include "apps/caucus/text/page_table.hpp"
#include "apps/caucus/text/printable.hpp"
#include "transport/http/percent.hpp"

#include <iostream>

namespace caucus_tool {

namespace {

constexpr size_t dead_letters_shown = 10'000;

std::string path_of_group(const std::string& group) {
  return "/v1/groups/" + caucus::http::to_percent(group);
}

/// The answer, or the end of the command with the group's name.
node_answer of_group(const std::string& group, caucus::result<node_answer> answer) {
  if (answer)
    return *std::move(answer);
  auto why = answer.reason();
  why.what = why.code == caucus::errc::no_such_group
               ? "no node has the group '" + printable(group)
                   + "' open; caucus groups --all lists the groups"
             : why.code == caucus::errc::not_found
               ? "the nodes run an older release, which has no dead letters"
               : "group '" + printable(group) + "': " + why.what;
  return or_fail(caucus::result<node_answer>{why});
}

/// The group on the command line, or all that have dead letters.
std::vector<std::string> groups_with_dead_letters(const cluster_line& x, cluster_client& nodes) {
  if (!x.group.empty())
    return {x.group};
  const auto stats = actor_stats::gather(nodes);
  std::vector<std::string> names;
  for (const auto& [name, group] : stats.groups)
    if (number_of(group, "dead_letters") != 0)
      names.push_back(name);
  return names;
}

/// Calls `visit` with each dead letter from the id `first` on, until that returns false.
void visit_dead_letters(cluster_client& nodes, const std::string& group, uint64_t first,
                        const std::function<bool(const json&)>& visit) {
  constexpr std::chrono::seconds silence{5};
  for (;;) {
    const auto page = of_group(
      group,
      nodes.get(path_of_group(group) + "/dead-letters?first=" + std::to_string(first), silence));
    const auto& letters = list_of(page.fields, "dead_letters");
    if (letters.empty() || !std::ranges::all_of(letters, visit))
      return;
    first = static_cast<uint64_t>(number_of(letters.back(), "id")) + 1;
  }
}

failure no_such_letter(const cluster_line& x) {
  return {1,
          "group '" + printable(x.group) + "' has no dead letter " + std::to_string(x.dead_letter)};
}

void list_dead_letters(const cluster_line& x, cluster_client& nodes) {
  auto all = json::array();
  for (const auto& group : groups_with_dead_letters(x, nodes))
    visit_dead_letters(nodes, group, x.dead_letter, [&](const json& letter) {
      if (all.size() > dead_letters_shown
          || (x.dead_letter != 0 && letter.value("id", uint64_t{0}) != x.dead_letter))
        return false;
      all.push_back(letter);
      all.back()["group"] = group;
      return true;
    });
  if (all.empty() && x.dead_letter != 0)
    throw no_such_letter(x);
  const bool has_more = all.size() > dead_letters_shown;
  if (has_more)
    all.erase(dead_letters_shown);
  if (x.as_json) {
    std::cout << printable_json(json{{"dead_letters", all}, {"has_more", has_more}}.dump()) << '\n';
    return;
  }
  page_table table{{"GROUP", "ID", "SINCE", "FROM", "TO", "MESSAGE"}};
  for (const auto& letter : all) {
    table.add({text_of(letter, "group"), std::to_string(number_of(letter, "id")),
               clock_time(number_of(letter, "since_ms")), text_of(letter, "from"),
               text_of(letter, "to"), text_of(letter, "message")});
    table.add_note(text_of(letter, "reason"));
    if (truth_of(letter, "is_in_doubt"))
      table.add_note("in doubt: the receiver may have executed it before it lost its state");
  }
  std::cout << (table.is_empty() ? "no dead letters\n" : table.text())
            << (has_more ? "there are more: retry or discard these, or name a group\n" : "");
}

/// @returns how many there were.
int64_t retry_or_discard(const cluster_line& x, cluster_client& nodes, const std::string& group) {
  auto last = x.dead_letter;
  if (last == 0) // Fixed first: one that fails again comes back with a higher id.
    visit_dead_letters(nodes, group, 0, [&](const json& letter) {
      last = static_cast<uint64_t>(number_of(letter, "id"));
      return true;
    });
  const auto path =
    path_of_group(group) + (x.retries ? "/retry-dead-letters" : "/discard-dead-letters");
  for (int64_t total = 0;;) {
    const auto done = of_group(group, nodes.post(path, {{"first", x.dead_letter}, {"last", last}}));
    if (number_of(done.fields, "count") == 0)
      return total;
    total += number_of(done.fields, "count");
  }
}

void change_dead_letters(const cluster_line& x, cluster_client& nodes) {
  int64_t count = 0;
  for (const auto& group : groups_with_dead_letters(x, nodes))
    count += retry_or_discard(x, nodes, group);
  if (count == 0 && x.dead_letter != 0)
    throw no_such_letter(x);
  if (x.as_json)
    std::cout << json{{"count", count}}.dump() << '\n';
  else
    std::cout << (x.retries ? "sent again: " : "discarded: ") << count << '\n';
}

} // namespace

int run_dead_letters(const cluster_line& x) {
  if ((x.retries || x.discards) && x.dead_letter == 0 && !x.lists_all)
    throw failure{2, "name a GROUP and an ID, or say --all"};
  auto nodes = x.open();
  if (x.retries || x.discards)
    change_dead_letters(x, nodes);
  else
    list_dead_letters(x, nodes);
  // Silence is no evidence that a group has none.
  if (const auto warning = x.group.empty() ? group_coverage::gather(nodes).warning() : "";
      !warning.empty())
    throw failure{1, warning};
  return 0;
}

} // namespace caucus_tool
