#pragma once

#include "apps/kv/protocol/call.hpp"
#include "transport/metrics/metrics_writer.hpp"

#include <deque>
#include <unordered_map>

namespace kv {

using metric_kind = caucus::metrics_writer::kind;

/// Counts the gRPC calls of a node, under the names that etcd's gRPC library uses. Thread-safe.
class call_metrics : public std::enable_shared_from_this<call_metrics> {
public:
  static constexpr size_t status_codes = 17;

  struct method_counts {
    std::string_view method;
    std::string_view service;
    std::string_view type;
    std::atomic<uint64_t> started{0};
    std::array<std::atomic<uint64_t>, status_codes> handled{};
    caucus::duration_histogram duration{};
  };

  call_metrics();

  /// Returns a call that forwards to `call`, and counts it. Unknown methods aren't counted, because
  /// clients could make up any number of them.
  rpc::call_ptr count(const rpc::call_ptr& call);
  void write(caucus::metrics_writer& out) const;

private:
  class counted_call;

  std::deque<method_counts> methods_;
  std::unordered_map<std::string_view, method_counts*> by_name_;
  std::atomic<uint64_t> sent_bytes_{0};
  std::atomic<uint64_t> received_bytes_{0};
};

} // namespace kv
