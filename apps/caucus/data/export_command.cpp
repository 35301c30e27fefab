#include "apps/caucus/cluster/commands.hpp"
#include "apps/caucus/data/kind_pages.hpp"

#include <iostream>
#include <queue>

namespace caucus_tool {

namespace {

constexpr auto lack_of_timers = "shards_without_timers";

/// The lines of one shard, in the order of their names.
class exported_shard {
public:
  exported_shard(kind_pages& pages, size_t number) : pages_{pages}, number_{number} { fetch(); }

  [[nodiscard]] size_t shard_count() const {
    return static_cast<size_t>(int_field(page_.end, "shards"));
  }
  /// Goes to the next line. Returns false at the end.
  bool advance() {
    while (rest_.empty() && bool_field(page_.end, "has_more"))
      fetch();
    line = rest_.substr(0, rest_.find('\n') + 1);
    rest_.remove_prefix(line.size());
    if (line.empty())
      return false;
    constexpr size_t start = std::string_view{R"({"name":")"}.size();
    name = line.substr(start, line.find('"', start) - start);
    if (name.find('\\') != name.npos)
      name = string_field(json::parse(line), "name");
    return true;
  }

  std::string_view line;
  std::string name;
  /// What an export can't carry: the pages' timers, and of the rest the most that a page has seen.
  std::map<std::string, int64_t> left_out;

private:
  void fetch() {
    page_ = pages_.fetch("export?shard=" + std::to_string(number_)
                           + "&cursor=" + string_field(page_.end, "cursor"),
                         {});
    rest_ = page_.lines;
    // Below feature level 15, a shard gives no timers, and doesn't say what else it has.
    const auto counts = page_.end.value("left_out", json{{lack_of_timers, 1}});
    for (const auto& [what, count] : counts.items())
      left_out[what] = what == "unusable_timers" ? left_out[what] + count.get<int64_t>()
                                                 : std::max(left_out[what], count.get<int64_t>());
  }

  kind_pages& pages_;
  size_t number_;
  kind_pages::page page_{{}, json::object()};
  std::string_view rest_;
};

struct export_counts {
  uint64_t actors = 0;
  uint64_t lines = 0;
};

/// Merges the shards by name, so that the file doesn't depend on their number.
export_counts export_shards(std::deque<exported_shard>& shards) {
  constexpr size_t output_bytes = size_t{1} << 20;
  const auto is_later = [](const exported_shard* a, const exported_shard* b) {
    return a->name > b->name;
  };
  std::priority_queue<exported_shard*, std::vector<exported_shard*>, decltype(is_later)> waiting;
  for (auto& shard : shards)
    if (shard.advance())
      waiting.push(&shard);
  progress_line progress;
  std::string output;
  std::string last_name;
  export_counts counts;
  auto& [actors, lines] = counts;
  while (!waiting.empty()) {
    ++lines;
    auto* first = waiting.top();
    waiting.pop();
    output += first->line;
    actors += first->name != last_name ? 1 : 0;
    last_name = first->name;
    if (first->advance())
      waiting.push(first);
    if (output.size() >= output_bytes || waiting.empty()) {
      progress.show({});
      print_lines(std::exchange(output, {}));
      progress.show(std::to_string(actors) + " actors, " + std::to_string(lines) + " lines");
    }
  }
  return counts;
}

std::deque<exported_shard> begin_export(kind_pages& pages) {
  json first_line{{"export", 2}};
  std::deque<exported_shard> shards;
  try {
    do
      shards.emplace_back(pages, shards.size());
    while (shards.size() < shards.front().shard_count());
  } catch (const failure&) {
    print_lines(first_line.dump() + '\n'); // An import would take an empty file for a whole one.
    throw;
  }
  if (shards.front().left_out.contains(lack_of_timers))
    first_line["lacks_timers"] = true;
  print_lines(first_line.dump() + '\n');
  return shards;
}

} // namespace

int run_export(const cluster_options& options) {
  kind_pages pages{options};
  auto shards = begin_export(pages);
  try {
    const auto [actors, lines] = export_shards(shards);
    std::map<std::string, int64_t> left_out;
    for (const auto& shard : shards)
      for (const auto& [what, count] : shard.left_out)
        left_out[what] += count;
    print_lines(json{{"lines", lines}, {"left_out", left_out}}.dump() + '\n');
    std::cerr << "actors exported: " << actors << '\n';
    if (!left_out.empty())
      std::cerr << "caucus: an export can't carry " << json(left_out)
                << ", so an import refuses this one without --partial. For a whole copy, export "
                   "again when nothing is under way, or make a backup.\n";
  } catch (const failure& why) {
    throw failure{1, std::string{why.what()} + "\nThe export is incomplete."};
  }
  return 0;
}

} // namespace caucus_tool
