#include "apps/kv/metrics/node_metrics.hpp"

#include "apps/kv/metrics/metrics_text.hpp"

#include <algorithm>
#include <charconv>
#include <vector>

namespace kv {

namespace {

struct metric_sample {
  std::string_view suffix; ///< The rest of the name, as in a histogram.
  std::string labels;
  std::string_view value;
};

/// Returns the samples whose names begin with `name`.
std::vector<metric_sample> samples_of(std::string_view page, std::string_view name) {
  std::vector<metric_sample> found;
  while (!page.empty()) {
    auto line = page.substr(0, page.find('\n'));
    page.remove_prefix(std::min(page.size(), line.size() + 1));
    if (!line.starts_with(name))
      continue;
    line.remove_prefix(name.size());
    const auto space = line.rfind(' ');
    const auto brace = std::min(line.find('{'), space);
    const auto labels = brace < space ? line.substr(brace + 1, space - brace - 2) : "";
    found.push_back({line.substr(0, brace), std::string{labels}, line.substr(space + 1)});
  }
  return found;
}

template <class Number>
Number number_in(std::string_view text) {
  Number number{};
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

/// Turns `peer="42"` into `To="2a"`, because etcd writes member ids in hexadecimal.
std::string peer_label(std::string_view name, const metric_sample& sample) {
  const auto id =
    number_in<uint64_t>(std::string_view{sample.labels}.substr(sample.labels.find('"') + 1));
  std::array<char, 16> digits{};
  const auto* end = std::to_chars(digits.begin(), digits.end(), id, 16).ptr;
  return std::string{name} + "=\"" + std::string{digits.cbegin(), end} + '"';
}

} // namespace

std::string node_metrics_translator::translate(std::string_view node_metrics) {
  metrics_text out;
  out.begin("etcd_disk_wal_fsync_duration_seconds", "histogram",
            "The time to write a batch to the log durably.");
  for (const auto& sample : samples_of(node_metrics, "caucus_log_sync_duration_seconds"))
    out.add_sample(sample.suffix, sample.labels, sample.value);

  uint64_t failed = 0;
  for (const auto& sample : samples_of(node_metrics, "caucus_commands_total"))
    if (sample.labels == R"(outcome="not_executed")" || sample.labels == R"(outcome="unknown")")
      failed += number_in<uint64_t>(sample.value);
  out.write("etcd_server_proposals_failed_total", "counter",
            "Commands that weren't executed, or whose outcome is unknown.", failed);

  out.begin("etcd_network_peer_sent_bytes_total", "counter", "Bytes sent to the peer.");
  for (const auto& sample : samples_of(node_metrics, "caucus_peer_sent_bytes_total"))
    out.add_sample({}, peer_label("To", sample), sample.value);
  out.begin("etcd_network_peer_received_bytes_total", "counter", "Bytes received from the peer.");
  for (const auto& sample : samples_of(node_metrics, "caucus_peer_received_bytes_total"))
    out.add_sample({}, peer_label("From", sample), sample.value);

  out.begin("etcd_network_peer_round_trip_time_seconds", "histogram",
            "The round-trip time to the peer's machine, measured at each scrape.");
  auto earlier = std::exchange(round_trips_, {});
  for (const auto& sample : samples_of(node_metrics, "caucus_peer_round_trip_seconds")) {
    const auto label = peer_label("To", sample);
    round_trips_.insert(earlier.extract(label));
    auto& measured = round_trips_[label];
    measured.observe(std::chrono::duration_cast<std::chrono::nanoseconds>(
      std::chrono::duration<double>{number_in<double>(sample.value)}));
    out.add(label, measured);
  }
  return out.take();
}

} // namespace kv
