#include "apps/caucus/cluster/cluster_health.hpp"

#include "apps/caucus/text/shell_quote.hpp"
#include "apps/caucus/text/terminal_table.hpp"
#include "base/printable.hpp"

namespace caucus_tool {

namespace {

constexpr auto troubled_healths = std::to_array({"lost", "unavailable", "degraded"});

std::string explain_trouble(const json& group) {
  const auto next_step = string_field(group, "next_step");
  return string_field(group, "why") + (next_step.empty() ? "" : " " + next_step);
}

/// Groups with the same reasons mostly have the same cause, so only the first of them is explained.
terminal_table trouble_table(const json& groups) {
  terminal_table table{{"GROUP", "HEALTH", "REASONS"}};
  std::string previous;
  for (const auto& group : groups) {
    const auto health = string_field(group, "health");
    const auto reasons = join_with_commas(array_field(group, "reasons"));
    table.add({string_field(group, "group"), health, reasons});
    if (std::exchange(previous, health + reasons) != health + reasons)
      table.add_note(explain_trouble(group));
  }
  return table;
}

} // namespace

caucus::result<cluster_health> cluster_health::fetch(cluster_client& client,
                                                     const caucus::endpoint& node) {
  auto response = client.get_from(node, "/v1/health?limit=10", cluster_client::diagnosis_timeout);
  if (!response)
    return std::move(response).reason();
  return cluster_health{std::move(response->fields)};
}

int64_t cluster_health::count_in_trouble() const {
  int64_t sum = 0;
  for (const auto* health : troubled_healths)
    sum += count(health);
  return sum;
}

std::string cluster_health::of_catalog() const {
  return string_field(fields.value("catalog", json{}), "health");
}

std::string cluster_health::describe() const {
  const auto in_trouble = count_in_trouble();
  const auto all = in_trouble + count("well");
  const auto problem = string_field(fields, "problem");
  std::string text;
  if (const auto health = of_catalog(); health == "unavailable" || health == "lost")
    text = caucus::printable(problem.empty() ? "the catalog is " + health + ": "
                                                 + explain_trouble(fields.at("catalog"))
                                             : problem)
           + '\n';
  else if (health == "degraded" && in_trouble == 0)
    text =
      caucus::printable("the catalog is degraded: " + explain_trouble(fields.at("catalog"))) + '\n';
  if (all == 0 && !problem.empty())
    return (text.empty() ? caucus::printable(problem) + '\n' : text)
           + "this node knows of no group\n";
  for (const auto& node : array_field(fields, "reserved_stops"))
    text += "node " + caucus::printable(node.dump()) + " has reserved a stop\n";
  if (in_trouble == 0)
    return text + format_group_count(all)
           + (is_complete() ? ", none in trouble\n" : ", no trouble is known\n");
  text += std::to_string(in_trouble) + " of " + format_group_count(all) + " in trouble";
  const auto* separator = ": ";
  for (const auto* health : troubled_healths)
    if (count(health) != 0)
      text += std::exchange(separator, ", ") + std::to_string(count(health)) + " " + health;
  const auto& groups = array_field(fields, "groups");
  text += '\n' + trouble_table(groups).text();
  if (const auto more = in_trouble - std::ssize(groups); more > 0)
    text += "and " + std::to_string(more) + " more: caucus groups --trouble\n";
  if (!groups.empty())
    text += "\nmore: caucus why "
            + shell_quote(caucus::printable(string_field(groups.front(), "group"))) + '\n';
  return text;
}

std::string format_group_count(int64_t groups) {
  return std::to_string(groups) + (groups == 1 ? " group" : " groups");
}

} // namespace caucus_tool
