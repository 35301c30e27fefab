#include "apps/kv/members/catalog_role.hpp"

#include "apps/kv/members/await_answer.hpp"
#include "base/generation.hpp"

#include <algorithm>

namespace kv {

bool is_needed_by_catalog(const caucus::node& node, uint64_t member) {
  const auto catalog = node.group(std::string{caucus::directory_name});
  const auto group = catalog ? await_answer<caucus::group_members>(
                       *catalog, std::chrono::seconds{1}, caucus::members_request{})
                             : std::nullopt;
  return group
         && (group->leader == member
             || std::ranges::any_of(group->members, [member](const caucus::member_info& entry) {
                  return entry.node == member && entry.role != "learner";
                }));
}

} // namespace kv
