#include "actors/cluster/reporter.hpp"
#include <caf/send.hpp>

namespace caucus::cluster {

namespace {

/// With all addresses, a command still fits into the smallest frame.
constexpr size_t report_bytes_max = size_t{16} << 10;
constexpr size_t reports_max = 16;

/// @returns the bytes that it takes, about.
size_t add_report(member_reports& to, const std::string& name, const member_news::item& x) {
  const auto& members = *x.committed.members;
  member_report report{name, x.generation, x.committed.id.value()};
  for (const auto id : members.members())
    (members.voters.contains(id) || members.staging.contains(id) ? report.voters : report.learners)
      .insert(id.value());
  for (const auto& [id, address] : members.addresses)
    to.addresses.emplace(id.value(), to_string(address));
  to.groups.push_back(report);
  return name.size() + 8 * (4 + report.voters.size() + report.learners.size());
}

} // namespace

void reporter::report_members() {
  if (under_way_ != 0)
    return;
  auto news = at_.node.news.take();
  std::vector<member_reports> commands;
  size_t bytes = report_bytes_max;
  is_done_ = true;
  for (auto next = news.begin(); next != news.end();) {
    const auto known = at_.copy.find(next->first);
    if (!is_news(known.get(), next->second.generation, next->second.committed.id.value())) {
      next = news.erase(next);
      continue;
    }
    is_done_ = is_done_ && known;
    if (!known || !known->is_moving()) { // Else the move's end may make it old news.
      if (bytes >= report_bytes_max && commands.size() == reports_max)
        break;
      if (bytes >= report_bytes_max) {
        commands.emplace_back();
        bytes = 0;
      }
      bytes += add_report(commands.back(), next->first, next->second);
    }
    ++next;
  }
  at_.node.news.put_back(std::move(news)); // Until the copy shows them.
  under_way_ = commands.size();
  for (auto& x : commands)
    link_.send(caf::make_message(std::move(x)), [this](const auto&) { --under_way_; });
}

void reporter::note(const std::string& name) {
  if (const auto replica = at_.node.routes.find(hash_group(name, 1));
      replica && !at_.copy.find(name))
    caf::anon_send(replica, group_node_news{});
}

void reporter::announce(const std::set<std::string>& kinds) {
  const auto all = at_.copy.all();
  const auto* known = all->find(at_.self());
  const auto address = to_string(at_.node.own_address());
  if (known == nullptr || !is_done_
      || (known->state != node_state::joining && known->address == address && known->kinds == kinds)
      || std::exchange(is_announcing_, true))
    return;
  link_.send(caf::make_message(node_command{node_verb::announce, at_.self(), address, kinds}),
             [this](const auto&) { is_announcing_ = false; });
}

} // namespace caucus::cluster
