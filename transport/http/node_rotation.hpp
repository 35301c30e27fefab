#pragma once

#include "base/endpoint.hpp"

#include <algorithm>
#include <chrono>
#include <thread>
#include <vector>

namespace caucus::http {

/// The order in which a blocking client tries nodes, and what went wrong at each. Whether a request
/// may go to another node is up to the client.
class node_rotation {
public:
  /// Nodes that it doesn't know yet join the end of the round.
  void add(const std::vector<endpoint>& nodes) {
    for (const auto& node : nodes)
      if (std::ranges::find(nodes_, node) == nodes_.end())
        nodes_.push_back(node);
  }
  /// Begins a round of only these nodes.
  void restart(std::vector<endpoint> nodes) {
    nodes_ = std::move(nodes);
    next_ = 0;
  }
  [[nodiscard]] size_t size() const noexcept { return nodes_.size(); }
  [[nodiscard]] bool is_round_over() const noexcept { return next_ == nodes_.size(); }
  /// Pauses before it begins another round.
  endpoint next(std::chrono::milliseconds pause = {}) {
    if (is_round_over()) {
      std::this_thread::sleep_for(pause);
      next_ = 0;
    }
    return nodes_.at(next_++);
  }
  /// Makes `next` return the same node again.
  void repeat() noexcept { --next_; }

  /// Replaces the problem of the node that `next` has returned last.
  void record_problem(std::string text) {
    const auto& node = nodes_.at(next_ - 1);
    std::erase_if(problems_, [&](const auto& problem) { return problem.first == node; });
    problems_.emplace_back(node, std::move(text));
  }
  [[nodiscard]] size_t problem_count() const noexcept { return problems_.size(); }
  /// A line for each node's problem. Several lines stand below `heading`.
  [[nodiscard]] std::string describe_problems(std::string_view heading) const {
    std::string text{problems_.size() == 1 ? "" : heading};
    for (const auto& [node, problem] : problems_)
      text += (problems_.size() == 1 ? "" : "\n  ") + to_string(node) + ": " + problem;
    return text;
  }

private:
  std::vector<endpoint> nodes_;
  size_t next_ = 0;
  std::vector<std::pair<endpoint, std::string>> problems_;
};

} // namespace caucus::http
