#pragma once

#include "actors/cluster/workplace.hpp"

namespace caucus::cluster {

/// Finds the cluster's directory for a node that has no replica of it, or founds it: the node that
/// knows all others and has the lowest id does, once each of them has promised not to
/// (docs/adr/0027).
class directory_search {
public:
  /// `on_found` gets the directory's mark and first members.
  directory_search(workplace& at, std::function<void(const survey_answer&)> on_found)
    : at_{at}, on_found_{std::move(on_found)} {}

  /// `is_wanted`: a node that is alone needs no directory before somebody uses it.
  void look(bool is_wanted);
  /// While this node has none.
  survey_answer answer(uint64_t from, survey asked);

private:
  [[nodiscard]] address_book known_nodes() const;
  bool promise(uint64_t to);
  void ask_all(survey what);
  void decide(survey asked);

  workplace& at_;
  std::function<void(const survey_answer&)> on_found_;
  address_book nodes_; ///< Of this round.
  std::map<uint64_t, survey_answer> answers_;
  size_t missing_ = 0;
  uint64_t promised_to_ = 0;
  int64_t promised_until_ns_ = 0;
};

/// Members whose addresses are given as text.
membership::configuration to_configuration(const address_book& nodes, const node_set& voters);

} // namespace caucus::cluster
