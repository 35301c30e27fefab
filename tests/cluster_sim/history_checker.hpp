#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <stdexcept>
#include <string>
#include <vector>

namespace caucus::cluster_sim {

/// The cluster has broken a promise.
class violation : public std::runtime_error {
public:
  using std::runtime_error::runtime_error;
};

/// Judges the answers of journals. A history belongs to one incarnation of a group: only an
/// operator's command may begin another one.
class history_checker {
public:
  struct command {
    std::string group;
    uint64_t incarnation = 0;
    std::string word{};
    size_t acknowledged_before = 0; ///< Bytes of the history when the command was sent.
    bool was_deleted_before = false;
  };

  command on_sent(const std::string& group, uint64_t incarnation) {
    const auto& known = histories_[{group, incarnation}];
    return {group, incarnation, "<" + std::to_string(++commands_) + ">", known.longest.size(),
            known.is_deleted};
  }

  void on_acknowledged(const command& x, const std::string& words) {
    auto& known = histories_[{x.group, x.incarnation}];
    // A new handle may have the number from before a recovery, and get its first answer after it.
    if (!x.was_deleted_before && !agree(known, words) && recovered_.contains(x.group)) {
      answers_of_later_.emplace_back(x, words);
      return;
    }
    if (x.was_deleted_before)
      fail(x, "acknowledges a command after its deletion");
    else if (!agree(known, words))
      fail(x, "has two histories: " + known.longest + " and " + words);
    else if (words.size() <= x.acknowledged_before)
      fail(x, "has lost acknowledged commands");
    else if (words.find(x.word) + x.word.size() != words.size())
      fail(x, "has executed " + x.word + " twice");
    if (words.size() > known.longest.size())
      known.longest = words;
    ++acknowledged_;
  }

  /// A query, or a handler's refusal, has shown the history without adding to it.
  void on_observed(const command& x, const std::string& words) {
    auto& known = histories_[{x.group, x.incarnation}];
    if (!agree(known, words))
      fail(x, "has two histories: " + known.longest + " and " + words);
    else if (words.size() < x.acknowledged_before)
      fail(x, "has answered " + x.word + " from an outdated state");
    if (words.size() > known.longest.size())
      known.longest = words;
  }

  void on_not_executed(const command& x) {
    histories_[{x.group, x.incarnation}].refused.insert(x.word);
  }
  void on_deleted(const std::string& group, uint64_t incarnation) {
    histories_[{group, incarnation}].is_deleted = true;
  }
  void on_recovery_requested(const std::string& group) { recovered_.insert(group); }
  /// The new incarnation has to begin with what was acknowledged before its backup was made.
  void on_restored(const std::string& group, uint64_t incarnation, const std::string& words) {
    auto& known = histories_[{group, incarnation}];
    if (!known.longest.empty() && !known.longest.starts_with(words))
      fail({group}, "lacks commands of its backup");
    else if (known.longest.empty())
      known.longest = words;
  }

  [[nodiscard]] std::string history_of(const std::string& group, uint64_t incarnation) {
    return histories_[{group, incarnation}].longest;
  }
  [[nodiscard]] uint64_t acknowledged() const noexcept { return acknowledged_; }

  /// Answers come inside actors, where nothing may be thrown. This throws for them.
  void check() const {
    if (!problem_.empty())
      throw violation{problem_};
  }
  /// What can be judged only when all histories are known.
  void check_at_end() const {
    for (const auto& [x, words] : answers_of_later_)
      if (!has_later_history(x, words))
        throw violation{"group " + x.group + " has two histories: "
                        + histories_.at({x.group, x.incarnation}).longest + " and " + words};
    for (const auto& [key, known] : histories_)
      for (const auto& word : known.refused)
        if (known.longest.find(word) != std::string::npos)
          throw violation{"group " + key.first + " has executed " + word + ", which it refused"};
  }

private:
  struct history {
    std::string longest;
    std::set<std::string> refused;
    bool is_deleted = false;
  };

  static bool agree(const history& known, const std::string& words) {
    return words.starts_with(known.longest) || known.longest.starts_with(words);
  }
  [[nodiscard]] bool has_later_history(const command& x, const std::string& words) const {
    return std::any_of(histories_.upper_bound({x.group, x.incarnation}),
                       histories_.upper_bound({x.group, UINT64_MAX}), [&](const auto& later) {
                         return !later.second.longest.empty() && agree(later.second, words);
                       });
  }
  void fail(const command& x, const std::string& what) {
    if (problem_.empty())
      problem_ = "group " + x.group + " " + what;
  }

  std::map<std::pair<std::string, uint64_t>, history> histories_;
  std::set<std::string> recovered_;
  std::vector<std::pair<command, std::string>> answers_of_later_;
  uint64_t commands_ = 0;
  uint64_t acknowledged_ = 0;
  std::string problem_;
};

} // namespace caucus::cluster_sim
