#include "apps/kv/dry_run/dry_run.hpp"

#include "apps/kv/dry_run/findings.hpp"
#include "apps/kv/etcd_flags/to_store_options.hpp"
#include "apps/kv/members/founders.hpp"
#include "base/printable.hpp"
#include "base/secret_text.hpp"

#include <iostream>

namespace kv {

namespace {

/// Drops a refused flag, so that the others can be checked. A URL only loses its TLS at first,
/// because other flags depend on its address.
bool drop_refused_flag(etcd_flags::given_flags& flags, const std::string& name) {
  if (!flags.has(name))
    return false;
  const auto drop_tls = [&flags](const std::string& list) {
    if (flags.text(list).find("https://") == std::string::npos)
      return false;
    auto value = flags.all().at(list);
    for (size_t at = 0; (at = value.text.find("https://")) != std::string::npos;)
      value.text.erase(at + 4, 1);
    flags.set(list, std::move(value));
    return true;
  };
  if (!name.starts_with("listen-") || !drop_tls(name))
    flags.set(name, {});
  else if (name == "listen-peer-urls")
    for (const auto* list : {"initial-advertise-peer-urls", "initial-cluster"})
      drop_tls(list);
  return true;
}

/// A start ends at the first refusal. This collects all of them.
std::optional<store_options> read_past_refusals(etcd_flags::given_flags& flags, findings& found) {
  for (;;) {
    try {
      auto attempt = flags;
      auto options = etcd_flags::to_store_options(attempt);
      found.differences = attempt.warnings();
      return options;
    } catch (const etcd_flags::flag_refusal& refusal) {
      found.obstacles.emplace_back(refusal.what());
      if (!drop_refused_flag(flags, refusal.flag))
        return std::nullopt;
    }
  }
}

void check_founding(const etcd_membership& membership, caucus::node_options node, findings& found) {
  if (membership.joins_existing_cluster)
    found.obstacles.emplace_back("--initial-cluster-state is existing, but the move begins a new "
                                 "cluster: give new for the first start");
  if (std::exchange(node.force_new_cluster, false))
    found.obstacles.emplace_back("--force-new-cluster can't be combined with an import: remove it");
  if (const auto founders = founders_in(membership); !founders)
    found.obstacles.push_back(founders.reason().what);
  node.id = caucus::node_id{1};
  node.members = {{node.id, {"localhost", 1}}};
  node.restore_file.clear();
  if (const auto valid = validate(node); !valid)
    found.obstacles.push_back(valid.reason().what);
}

void check_listeners(const store_options& options, findings& found) {
  const auto is_ipv4_only = [](const listener_options& listener) {
    return listener.address.host == "0.0.0.0";
  };
  if (options.node.listen.host == "0.0.0.0" || std::ranges::any_of(options.listeners, is_ipv4_only))
    found.differences.emplace_back(
      "0.0.0.0 takes only IPv4 connections: write [::] for IPv4 and IPv6");
}

void print_findings(std::string_view title, const std::vector<std::string>& sentences) {
  if (sentences.empty())
    return;
  std::cout << title << ":\n";
  for (const auto& sentence : sentences)
    std::cout << "- " << caucus::printable(caucus::without_secrets(sentence)) << '\n';
  std::cout << '\n';
}

} // namespace

int run_dry_run(etcd_flags::given_flags flags) {
  findings found;
  const auto options = read_past_refusals(flags, found);
  if (!found.obstacles.empty())
    found.unchecked.emplace_back(
      "whatever depends on the refused settings: correct them, and repeat the dry run");
  if (options && options->etcd) {
    check_founding(*options->etcd, options->node, found);
    check_listeners(*options, found);
    check_certificates(*options, flags.list("client-certs"), found);
    check_snapshot(*options, found);
  }
  found.differences.emplace_back("the cluster and its members get new ids");
  found.differences.emplace_back(
    "the v2 API, Downgrade, compressed gRPC requests and CORS are missing; 'Differences from etcd' "
    "in docs/store/reference.md lists the details of other calls");
  print_findings("Refused", found.obstacles);
  print_findings("Different from etcd", found.differences);
  print_findings("Not checked", found.unchecked);
  std::cout << (found.obstacles.empty() ? "This member can move." : "This member can't move yet.")
            << " Nothing was changed.\n";
  return found.obstacles.empty() ? 0 : 1;
}

} // namespace kv
