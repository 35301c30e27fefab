#include "apps/caucus/cluster/commands.hpp"
#include "apps/caucus/data/kind_pages.hpp"
#include "apps/caucus/data/line_file.hpp"
#include "apps/caucus/data/repeated_lines.hpp"
#include "base/base64.hpp"
#include "base/printable.hpp"

#include <iostream>
#include <random>

namespace caucus_tool {

namespace {

/// Posts the whole file, block by block.
void send_file(const cluster_options& options, const std::string& parameters, const char* activity,
               const std::function<void(const json&)>& on_answer) {
  line_file file{options.files.front()};
  kind_pages pages{options};
  progress_line progress;
  auto answer = json::object();
  auto block = file.next_block();
  do { // Even for an empty file, so that a wrong kind is noticed.
    answer = pages
               .fetch("import?" + parameters + "&cursor=" + string_field(answer, "cursor"),
                      std::move(block))
               .end;
    on_answer(answer);
    progress.show(activity + std::to_string(file.percent_read()) + " %");
    block = file.next_block();
  } while (!block.empty());
  if (const auto actor = string_field(answer, "unfinished"); !actor.empty())
    throw failure{1,
                  "it ends before the line with the state of '" + caucus::printable(actor) + "'"};
}

void check_import_file(const cluster_options& options) try {
  repeated_lines repeated;
  send_file(options, "mode=check", "checking: ", [&](const json& answer) {
    repeated.add(caucus::from_base64(string_field(answer, "identities")).value_or(""));
  });
  repeated.require_none();
} catch (const failure& why) {
  throw failure{why.status(), caucus::printable(options.files.front()) + ": " + why.what()
                                + "\nNothing was imported."};
}

/// Returns the counts of each shard.
json import_file(const cluster_options& options) try {
  std::random_device source;
  const auto run = std::uniform_int_distribution<uint64_t>{1}(source);
  auto shards = json::object();
  send_file(options,
            "run=" + std::to_string(run) + (options.may_replace ? "&mode=replace" : "&mode=add"),
            "importing: ", [&](const json& answer) { shards.update(answer.at("shards")); });
  return shards;
} catch (const failure& why) {
  throw failure{
    3, std::string{why.what()}
         + "\nSome actors may be imported, each of them whole. Repeat the command for the others."};
}

} // namespace

int run_import(const cluster_options& options) {
  check_import_file(options);
  if (options.is_dry_run) {
    std::cout << (options.as_json ? "{}\n" : "The file can be imported.\n");
    return 0;
  }
  int64_t imported = 0;
  int64_t kept = 0;
  for (const auto& shard : import_file(options)) {
    imported += int_field(shard, "imported");
    kept += int_field(shard, "kept");
  }
  if (options.as_json) {
    std::cout << json{{"imported", imported}, {"kept", kept}} << '\n';
    return 0;
  }
  std::cout << "actors imported: " << imported << '\n';
  if (kept != 0)
    std::cout << "actors that exist and were left as they are: " << kept
              << " (--replace overwrites them)\n";
  return 0;
}

} // namespace caucus_tool
