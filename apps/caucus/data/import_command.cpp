#include "apps/caucus/cluster/commands.hpp"
#include "apps/caucus/data/kind_pages.hpp"
#include "apps/caucus/data/line_file.hpp"
#include "apps/caucus/data/repeated_lines.hpp"
#include "base/base64.hpp"
#include "base/printable.hpp"

#include <format>
#include <iostream>
#include <random>

namespace caucus_tool {

namespace {

/// True only if all nodes say so.
bool has_no_destinations(const cluster_options& options) {
  auto client = options.make_client();
  auto overview = read_overview(client);
  const auto& totals = overview["totals"];
  return int_field(totals, "nodes_answering") == int_field(totals, "nodes")
         && overview["destinations"].empty();
}

class file_import {
public:
  explicit file_import(const cluster_options& options)
    : path_{options.files.front()},
      pages_{options},
      route_{std::format("import?partial={}&timers={}&", options.accepts_partial,
                         options.is_confirmed || has_no_destinations(options))} {}

  void check() try {
    repeated_lines repeated;
    send("mode=check", "checking: ", [&](const json& answer) {
      repeated.add(caucus::from_base64(string_field(answer, "identities")).value_or(""));
    });
    repeated.require_none();
  } catch (const failure& why) {
    throw failure{why.status(),
                  caucus::printable(path_) + ": " + why.what() + "\nNothing was imported."};
  }

  /// Returns the counts of each shard.
  json write(bool replaces) try {
    std::random_device source;
    const auto run = std::uniform_int_distribution<uint64_t>{1}(source);
    auto shards = json::object();
    send("run=" + std::to_string(run) + (replaces ? "&mode=replace" : "&mode=add"),
         "importing: ", [&](const json& answer) { shards.update(answer.at("shards")); });
    return shards;
  } catch (const failure& why) {
    throw failure{
      3,
      std::string{why.what()}
        + "\nSome actors may be imported, each of them whole. Repeat the command for the others."};
  }

private:
  /// Posts the whole file, and then an empty block. So even an empty file shows a wrong kind.
  void send(const std::string& parameters, const char* activity,
            const std::function<void(const json&)>& on_answer) {
    line_file file{path_};
    progress_line progress;
    auto answer = json::object();
    std::string block;
    for (size_t number = 0; number == 0 || !block.empty(); ++number) {
      block = file.next_block();
      const auto hash = std::hash<std::string>{}(block);
      if (number == block_hashes_.size())
        block_hashes_.push_back(hash);
      if (block_hashes_[number] != hash)
        throw failure{1, "the file has changed since it was checked"};
      answer =
        pages_.fetch(route_ + parameters + "&cursor=" + string_field(answer, "cursor"), block).end;
      on_answer(answer);
      progress.show(activity + std::to_string(file.percent_read()) + " %");
    }
    if (bool_field(answer, "is_in_export"))
      throw failure{1, "it is cut: the export's last line is missing"};
    if (const auto actor = string_field(answer, "unfinished"); !actor.empty())
      throw failure{1,
                    "it ends before the line with the state of '" + caucus::printable(actor) + "'"};
  }

  std::string path_;
  kind_pages pages_;
  std::string route_;
  std::vector<size_t> block_hashes_;
};

} // namespace

int run_import(const cluster_options& options) {
  file_import file{options};
  file.check();
  if (options.is_dry_run) {
    std::cout << (options.as_json ? "{}\n" : "The file can be imported.\n");
    return 0;
  }
  int64_t imported = 0;
  int64_t kept = 0;
  for (const auto& shard : file.write(options.may_replace)) {
    imported += int_field(shard, "imported");
    kept += int_field(shard, "kept");
  }
  if (imported + kept == 0)
    std::cerr << "caucus: the file has no actors\n";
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
