#pragma once

#include "actors/admin/health/stop_risk.hpp"
#include "actors/admin/http/page_visit.hpp"
#include "actors/admin/peers/peer_pages.hpp"
#include "actors/admin/status/group_questions.hpp"
#include "actors/messages/node_context.hpp"

#include <functional>
#include <memory>
#include <string>

namespace caucus {

/// `GET /v1/may-stop`: whether the groups can do without this node, or a zone, for a while. Who
/// leads a group knows how far the others are, so each node is asked about those that it leads.
/// Thread-safe.
class stop_page {
public:
  using group_finder = std::function<result<group_actor>(const std::string& name)>;

  /// `node` and `peers` outlive `close`.
  stop_page(const node_context& node, group_finder find, peer_pages& peers)
    : node_{node}, find_{std::move(find)}, peers_{peers} {}

  /// With `?zone=NAME`: about all nodes of a zone. With `?local` and `node=ID` or a zone: what this
  /// node knows about those.
  void show(const page_visit& x);
  /// Who still waits gets no answer. Call it before that of `peers`.
  void close() { questions_.close(); }

private:
  struct survey;
  struct inquiry;

  /// The groups that this node leads and one of `nodes` votes in. If it is among them, also its
  /// groups without a leader.
  void weigh(std::set<node_id> nodes, std::function<void(stop_risks)> done);
  [[nodiscard]] std::vector<std::string> choose_groups(survey& x) const;
  void take_first_look(const std::shared_ptr<survey>& x, const std::vector<replica_answer>& told);
  void take_second_look(const std::shared_ptr<survey>& x, const std::vector<replica_answer>& told);
  [[nodiscard]] stop_risk untold(const std::string& group) const;
  [[nodiscard]] led_group describe(const std::string& name, const group_members& told) const;
  /// What the board says of the groups in which this node votes.
  void count_groups(inquiry& x) const;
  void ask_others(const std::shared_ptr<inquiry>& x, const std::set<node_id>& stopping);

  const node_context& node_;
  const group_finder find_;
  peer_pages& peers_;
  std::shared_ptr<void> places_ = std::make_shared<int>(); ///< Each survey has a copy.
  group_questions questions_;
};

} // namespace caucus
