// `caucus destinations`: shows, pauses and releases outside calls.

#include "apps/caucus/cluster/commands.hpp"
#include "apps/caucus/text/terminal_table.hpp"
#include "base/printable.hpp"
#include "base/utf8.hpp"

#include <iostream>

namespace caucus_tool {

namespace {

void print_destinations(const json& destinations) {
  terminal_table table{{"DESTINATION", "WAITING", "RUNNING", "FAILING"}};
  for (const auto& entry : destinations.items()) {
    const auto& calls = entry.value();
    const auto number = [&](const char* field) { return std::to_string(int_field(calls, field)); };
    table.add({entry.key(), number("waiting"), number("running"), number("failing")});
    if (bool_field(calls, "is_paused"))
      table.add_note("paused: 'caucus destinations " + entry.key() + " --resume' ends the pause");
    if (bool_field(calls, "is_disabled"))
      table.add_note("disabled in a destinations-file: its calls fail");
    if (bool_field(calls, "has_held_groups"))
      table.add_note(
        "restored, recovered or copied groups hold their calls (" + number("held")
        + " so far), which may have been sent before: 'caucus destinations --release' sends them");
    if (int_field(calls, "unconfigured") != 0)
      table.add_note(number("unconfigured")
                     + " wait on nodes whose destinations-file lacks this name");
    if (int_field(calls, "failing") != 0)
      table.add_note("last failure: " + string_field(calls, "last_failure"));
  }
  std::cout << (table.is_empty() ? "no destinations\n" : table.text());
}

void post_and_confirm(const cluster_options& options, cluster_client& client,
                      const std::string& path, const char* confirmation) {
  value_or_throw(client.post(path, json::object()));
  std::cout << (options.as_json ? "{}" : confirmation) << '\n';
}

void print_receiver_keys(const cluster_options& options, cluster_client& client,
                         const std::string& path) {
  if (!caucus::is_utf8(options.receiver.value()))
    throw failure{2, "a receiver's id is UTF-8"};
  const auto answer =
    value_or_throw(client.post(path, {{"receiver", options.receiver.value()}})).fields;
  if (options.as_json)
    std::cout << caucus::printable_json(answer.dump()) << '\n';
  else
    for (const auto& key : array_field(answer, "keys"))
      std::cout << caucus::printable(key.get<std::string>()) << '\n';
}

} // namespace

json read_overview(cluster_client& client) {
  constexpr std::chrono::seconds overview_timeout{5};
  return value_or_throw(client.get("/v1/overview", overview_timeout)).fields;
}

int run_destinations(const cluster_options& options) {
  auto client = options.make_client();
  auto overview = read_overview(client);
  auto& destinations = overview["destinations"];
  if (const auto& name = options.destination; !name.empty() || options.pauses || options.resumes) {
    if (!destinations.contains(name))
      throw failure{1, "no node that has answered knows the destination '" + caucus::printable(name)
                         + "'"};
    destinations = json{{name, destinations[name]}};
  }
  const auto path = "/v1/destinations/" + options.destination;
  if (options.receiver) {
    print_receiver_keys(options, client, path + "/receiver-keys");
  } else if (options.pauses) {
    post_and_confirm(options, client, path + "/pause",
                     "The destination is paused. Attempts that have begun go on.");
  } else if (options.resumes) {
    post_and_confirm(options, client, path + "/resume", "The destination isn't paused any more.");
  } else if (options.releases_calls) {
    post_and_confirm(options, client, "/v1/release-calls", "No group holds its calls any more.");
  } else {
    if (options.as_json)
      std::cout << caucus::printable_json(json{{"destinations", destinations}}.dump()) << '\n';
    else
      print_destinations(destinations);
    const auto total = [&](const char* field) { return int_field(overview["totals"], field); };
    if (total("leaders") != total("groups")
        && (total("nodes_answering") != total("nodes") || total("replicas_unready") != 0))
      throw failure{
        1,
        "this may be incomplete: the leaders of some groups haven't answered (see caucus status)"};
  }
  return 0;
}

} // namespace caucus_tool
