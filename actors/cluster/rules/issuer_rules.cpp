#include "actors/cluster/rules/issuer_rules.hpp"

#include "base/feature_level.hpp"
#include "base/one_line.hpp"

namespace caucus::cluster {

namespace {

/// The issuer of the users that the cluster may have had before it could record one.
const std::string& earliest_issuer(const issuer_facts& node) {
  return node.former_issuer.empty() ? node.configured.issuer : node.former_issuer;
}

std::string describe_issuer(const issuer_record& x) {
  return "the issuer " + on_one_line(x.issuer) + " with "
         + (x.user_claim.empty() ? "the default user claim"
                                 : "the user claim " + on_one_line(x.user_claim));
}

} // namespace

std::optional<node_command> next_issuer_command(const node_list& all, const issuer_facts& node) {
  const bool has_issuer = !node.configured.issuer.empty();
  const bool is_recorded = !all.users.issuer.empty();
  const bool can_record = node.level >= feature_level::release_0_4 || all.format >= 6;
  // Format 5 without a record says that the cluster may have users who are known by `sub`.
  const bool needs_format_5 = can_record ? node.is_restored && !is_recorded : has_issuer;
  if (all.format < 5 && needs_format_5)
    return node_command{node_verb::use_outside_world};
  const bool is_awaited = all.format == 5 || all.undeclared_nodes.contains(node.self);
  if (!can_record || !(is_awaited || (has_issuer && (!is_recorded || all.format < 6))))
    return std::nullopt;
  return node_command{.verb = node_verb::declare_issuer,
                      .node = node.self,
                      .users = {is_awaited ? earliest_issuer(node) : node.configured.issuer,
                                node.configured.user_claim}};
}

std::optional<issuer_record> issuer_in_force(const node_list& all, const issuer_facts& node) {
  if (!all.users.issuer.empty())
    return all.users;
  if (all.format == 5 && node.level < feature_level::release_0_4 && !earliest_issuer(node).empty())
    return issuer_record{earliest_issuer(node), "sub"};
  return std::nullopt;
}

bool agrees_with(const issuer_record& configured, const issuer_record& recorded) {
  return configured.issuer == recorded.issuer
         && (configured.user_claim.empty() || configured.user_claim == recorded.user_claim);
}

std::string describe_mismatch(const issuer_record& configured, const issuer_record& recorded) {
  return "the node's options name " + describe_issuer(configured)
         + ", but the cluster's users belong to " + describe_issuer(recorded)
         + ". The same id could mean another person, so the node admits no users. Correct "
           "oidc-issuer and oidc-user-claim, or change the record with 'caucus issuer'";
}

std::string describe_change(const issuer_record& from, const issuer_record& to) {
  return "This replaces " + describe_issuer(from) + " by " + describe_issuer(to)
         + ". Stored data stays as it is. So whoever has a user's id from now on owns all that was "
           "stored for that id, even if that is another person, and users whose id changes no "
           "longer reach their data. Nodes with other options admit no users, and open "
           "subscriptions of users end. Go on only if no id can mean another person than before.";
}

} // namespace caucus::cluster
