#include "actors/node/startup/own_records.hpp"

#include "actors/peers/disowning.hpp"
#include "base/feature_level.hpp"
#include "raft/newcomer.hpp"

#include <algorithm>

namespace caucus {

own_records take_own_records(persistence::wal_recovery& found, node_id self) {
  own_records own;
  std::erase_if(found.peers, [&](const persistence::peer_identity& x) {
    if (x.node == node_id{})
      own.level =
        static_cast<uint16_t>(std::min<uint64_t>(x.directory.value(), feature_level::newest));
    else if (x.node == self)
      own.before = x.directory;
    else if (x.node == storage_version_key)
      own.storage_version = x.directory.value();
    return x.node == node_id{} || x.node == self || x.node == storage_version_key;
  });
  own.is_blank = std::all_of(found.groups.begin(), found.groups.end(), [](const auto& x) {
    return x.hard.voted_for == raft::forgotten_vote
           || (x.last == index_t{} && x.hard.voted_for == node_id{});
  });
  return own;
}

} // namespace caucus
