#pragma once

#include "caucus/detail/archive.hpp"

#include <map>
#include <set>

namespace caucus {

/// What one replica's state looked like after an entry, as all replicas read it in the log.
struct digest_vote {
  uint64_t index = 0; ///< Of the entry.
  uint64_t digest = 0;
  uint64_t node = 0;
  uint64_t voters = 0; ///< How many replicas there are.
  uint64_t format = 0; ///< Of the state's bytes: another program may write others.
};

template <class F>
auto inspect(F& f, digest_vote& x) {
  return f(x.index, x.digest, x.node, x.voters, x.format);
}

/// Compares this replica's state with that of the others at the same entry. Not a part of the
/// state: who hears of too few votes, after a start say, finds nothing.
class digest_votes {
public:
  void note_own(uint64_t index, uint64_t digest) {
    own_[index] = digest;
    forget_old(own_);
  }
  /// Whether this replica has another state than most; also if no state is that of most.
  [[nodiscard]] bool is_outvoted_by(const digest_vote& x) {
    auto& votes = votes_[x.index];
    votes[x.digest].insert(x.node);
    const auto own = own_.find(x.index);
    size_t all = 0;
    const std::set<uint64_t>* most = nullptr;
    for (const auto& [digest, nodes] : votes) {
      all += nodes.size();
      if (2 * nodes.size() > x.voters)
        most = &nodes;
    }
    const bool is_found = own != own_.end() && votes.size() > 1
                          && (most ? &votes[own->second] != most : all >= x.voters);
    forget_old(votes_);
    return is_found;
  }

private:
  static constexpr size_t kept = 4;

  template <class Map>
  static void forget_old(Map& of) {
    while (of.size() > kept)
      of.erase(of.begin());
  }

  std::map<uint64_t, uint64_t> own_;                                 ///< By index.
  std::map<uint64_t, std::map<uint64_t, std::set<uint64_t>>> votes_; ///< Nodes by index and digest.
};

} // namespace caucus
