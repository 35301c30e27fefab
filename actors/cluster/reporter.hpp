#pragma once

#include "actors/cluster/directory_link.hpp"

namespace caucus::cluster {

/// Tells the directory what this node knows best: the members of its groups, its address, and the
/// kinds that it offers.
class reporter {
public:
  reporter(workplace& at, directory_link& link) : at_{at}, link_{link} {}

  /// Precondition: the link is fresh.
  void report_members();
  /// The group's record has changed. If it is gone and the program has the group open, it comes
  /// back.
  void note(const std::string& name);
  void announce(const std::set<std::string>& kinds);
  /// The directory has heard of all groups that this node had at the last look.
  [[nodiscard]] bool is_done() const noexcept { return is_done_; }

private:
  workplace& at_;
  directory_link& link_;
  size_t under_way_ = 0;
  bool is_announcing_ = false;
  bool is_done_ = false;
};

} // namespace caucus::cluster
