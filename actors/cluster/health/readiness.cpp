#include "actors/cluster/health/readiness.hpp"

#include "actors/cluster/health/sentences.hpp"

namespace caucus::cluster {

bool readiness_rule::is_whole(const std::string& name, uint64_t generation, bool must_vote) const {
  const auto replica = replicas.find(name);
  if (!replica || (is_placed(generation) && replica->generation != generation) || !replica->members)
    return false;
  const auto& members = *replica->members;
  const bool has_its_role =
    must_vote ? members.is_voter(self) : members.is_member(self) && !members.staging.contains(self);
  return replica->is_open && replica->has_vote && replica->has_state && !replica->is_replaying
         && !replica->has_failed() && has_its_role && replica->is_configuration_committed;
}

bool readiness_rule::lacks(const std::string& name, const group_record& record) const {
  const auto* at = record.on(self.value());
  if (at == nullptr || (at->is_arriving && at->since > catalog.status()->first_read))
    return false; // A replica that was given to it after its start has never voted.
  const auto standing = view.standing_of(name, record);
  if (is_left_out_of_readiness(standing) || standing == group_standing::deleting
      || standing == group_standing::importing)
    return false;
  if (at->state == replica_state::missing)
    return true;
  if (!is_placed(record.generation) && !view.facts_of(name))
    return false; // The programs no longer open it.
  return record.runs() && !is_whole(name, record.generation, at->is_voter());
}

std::string readiness_rule::find_lack() const {
  const auto status = catalog.status();
  const auto all = catalog.all();
  const auto* own = all->find(self.value());
  // The catalog marks a node's replicas as missing when it learns of the new disk.
  const bool is_disk_known = own != nullptr && own->storage.id == storage;
  if (!status->is_loaded || !is_disk_known)
    return std::string{catalog_unread_text};
  if (!is_whole(std::string{directory_name}, 0, false))
    return "this node's replica of the catalog is catching up";
  uint64_t count = 0;
  std::string first;
  catalog.for_each([&](const std::string& name, const group_record& record) {
    if (lacks(name, record) && count++ == 0)
      first = name;
  });
  if (count == 0)
    return {};
  return "group '" + to_short_line(first) + "' is catching up on this node, which doesn't vote yet"
         + (count > 1 ? ", and so are " + std::to_string(count - 1) + " more groups" : "");
}

} // namespace caucus::cluster
