#include "actors/admin/health/stop_page.hpp"

#include "actors/admin/health/catalog_health.hpp"
#include "actors/admin/http/page_errors.hpp"
#include "actors/cluster/rules/next_step.hpp"
#include "actors/cluster/rules/zones.hpp"

#include <nlohmann/json.hpp>

#include <charconv>

namespace caucus {

namespace {

using std::chrono::milliseconds;

/// For thousands of replicas together.
constexpr milliseconds replicas_limit{1000};
/// Between two looks: long enough to see how fast a follower gets on.
constexpr milliseconds between_looks{300};
/// Another node looks twice, too.
constexpr milliseconds survey_limit = 2 * replicas_limit + between_looks + milliseconds{200};
/// Each asks thousands of replicas.
constexpr long surveys_max = 4;

int64_t steady_ms() {
  return std::chrono::duration_cast<milliseconds>(
           std::chrono::steady_clock::now().time_since_epoch())
    .count();
}

node_id parse_node(const std::string& text) {
  uint64_t id = 0;
  const auto* end = text.data() + text.size();
  const auto [at, wrong] = std::from_chars(text.data(), end, id);
  return wrong == std::errc{} && at == end ? node_id{id} : node_id{};
}

http::response to_response(const stop_question& asked, const stop_advice& x) {
  nlohmann::json told{{"node", asked.node.value()}, {"may_stop", x.may_stop}, {"why", x.why}};
  if (!asked.zone.empty())
    told["zone"] = asked.zone;
  return {.body = told.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace) + "\n"};
}

} // namespace

/// One look at the groups that matter, or two.
struct stop_page::survey {
  std::set<node_id> nodes;
  std::vector<std::string> names;
  std::vector<group_actor> groups;
  std::vector<led_group> before; ///< Those that had followers behind at the first look.
  stop_risks found;
  std::function<void(stop_risks)> done;
  std::shared_ptr<void> place;
};

/// Somebody wants to stop this node.
struct stop_page::inquiry {
  page_visit visit;
  stop_question question;
  stop_risks unseen; ///< Of the catalog and of closed groups, which no leader is asked about.
  std::map<node_id, std::pair<std::string, uint64_t>> leaders; ///< How many they lead, and one.
  std::mutex mutex;                                            ///< Guards what follows.
  stop_risks found;
  size_t missing = 0;

  [[nodiscard]] stop_risks without_word_of(node_id leader, const error& why) const {
    stop_risks told;
    if (why.code == errc::identity_mismatch && !question.peers.contains(leader)) {
      told.add({.what = stop_risk::kind::tls, .nodes = {leader}, .reason = why.what});
      return told;
    }
    const auto leads = leaders.find(leader);
    if (leads == leaders.end()) {
      // It may lead groups of the zone of which this node has no replica.
      if (!question.zone.empty())
        told.add({.what = stop_risk::kind::untold, .nodes = {leader}, .reason = why.what});
      return told;
    }
    const auto& [group, groups] = leads->second;
    if (question.peers.contains(leader)) // It is lost, and they will notice.
      told.add({.what = stop_risk::kind::leaderless, .group = group}, groups);
    else
      told.add(
        {.what = stop_risk::kind::untold, .group = group, .nodes = {leader}, .reason = why.what},
        groups);
    return told;
  }
  void answer() const {
    const bool is_unseen = found.at_risk == 0 && unseen.at_risk != 0;
    visit.answer(to_response(question, advise(question, is_unseen ? unseen : found)));
  }
  /// The last one ends it.
  void take(const stop_risks& x) {
    {
      const std::lock_guard guard{mutex};
      found.add(x);
      if (--missing > 0)
        return;
    }
    answer();
  }
};

void stop_page::show(const page_visit& x) {
  if (places_.use_count() > surveys_max)
    return x.answer(caucus::to_response(
      error{errc::proposal_dropped, "this node is answering the same question for others; ask "
                                    "again in a few seconds"}));
  const auto zone = x.parameter("zone");
  const auto named = x.is_local ? parse_node(x.parameter("node")) : node_id{};
  const auto ids = zone.empty()    ? cluster::node_set{(named ? named : node_.options.id).value()}
                   : node_.catalog ? cluster::nodes_in_zone(*node_.catalog->all(), zone)
                                   : cluster::node_set{};
  if (ids.empty())
    return x.answer(caucus::to_response(
      error{errc::invalid_argument,
            "this node knows no zone '" + zone.substr(0, 64)
              + "' (caucus nodes lists the zones, once all nodes run a release that has them)"}));
  if (x.is_local)
    return weigh(cluster::to_node_ids(ids),
                 [x](const stop_risks& found) { x.answer({.body = found.to_json()}); });
  const auto asked = std::make_shared<inquiry>();
  asked->visit = x;
  asked->question.zone = zone;
  count_groups(*asked);
  asked->unseen = risks_in_catalog(node_, ids, !zone.empty());
  ask_others(asked, cluster::to_node_ids(ids));
}

void stop_page::count_groups(inquiry& x) const {
  constexpr int64_t ns_per_ms = 1'000'000;
  const auto self = node_.options.id;
  x.question.node = self;
  x.question.now_ms = node_.environment->wall_clock_ns() / ns_per_ms;
  if (const auto certificate = node_.links->certificate_state()) {
    x.question.certificate_warning = certificate->warning();
    x.question.has_usable_certificate = certificate->allows_restart();
  }
  // For this long, the leader of an idle group may go by what a node said before it was away.
  const auto settling_ns =
    static_cast<int64_t>(3 * node_.options.election_ticks * node_.options.tick_ms) * ns_per_ms;
  for (const auto& [id, peer] : node_.cluster.all()) {
    if (!peer.is_connected)
      x.question.peers[id] = {.trouble =
                                peer.is_refused ? voter_trouble::refused : voter_trouble::silent,
                              .since_ms = node_.since_ms(peer),
                              .reason = peer.reason};
    else if (node_.lasting_ns() - peer.since_ns < settling_ns)
      x.question.returned = id;
  }
  node_.board.each_after({}, [&](const std::string& name, const group_gauge& gauge) {
    const auto members = gauge.members();
    const node_id leader{gauge.leader};
    if (gauge.has_failed || leader == node_id{} || !members || !members->is_voter(self))
      return true;
    x.question.groups += x.question.zone.empty() ? 1 : 0;
    if (leader == self)
      ++x.question.led;
    else if (auto& known = x.leaders[leader]; ++known.second == 1)
      known.first = name;
    return true;
  });
}

void stop_page::ask_others(const std::shared_ptr<inquiry>& x, const std::set<node_id>& stopping) {
  const auto& zone = x->question.zone;
  const auto path = zone.empty() ? "/v1/may-stop?node=" + std::to_string(node_.options.id.value())
                                 : "/v1/may-stop?zone=" + zone;
  std::vector<node_id> whom;
  for (const auto& [id, peer] : node_.cluster.all())
    if (peer.is_connected || x->leaders.contains(id))
      whom.push_back(id);
  x->missing = whom.size() + 1;
  for (const auto id : whom)
    peers_.get(id, path, survey_limit, [x, id](const result<std::string>& told) {
      const auto risks = told ? stop_risks::read(*told) : told.reason();
      x->take(risks ? *risks : x->without_word_of(id, risks.reason()));
    });
  weigh(stopping, [x](const stop_risks& found) { x->take(found); });
}

void stop_page::weigh(std::set<node_id> nodes, std::function<void(stop_risks)> done) {
  const auto x = std::make_shared<survey>();
  x->nodes = std::move(nodes);
  x->done = std::move(done);
  x->place = places_;
  for (auto& name : choose_groups(*x))
    if (auto group = find_(name)) {
      x->groups.push_back(*std::move(group));
      x->names.push_back(std::move(name));
    }
  questions_.ask(x->groups, group_questions::about::members, replicas_limit,
                 [this, x](const auto& told) { take_first_look(x, told); });
}

std::vector<std::string> stop_page::choose_groups(survey& x) const {
  const auto self = node_.options.id;
  std::vector<std::string> chosen;
  const bool stops = x.nodes.contains(self);
  bool shares_group = false;
  node_.board.each_after({}, [&](const std::string& name, const group_gauge& gauge) {
    const auto members = gauge.members();
    if (gauge.has_failed || !members
        || std::ranges::none_of(x.nodes, [&](node_id id) { return members->is_voter(id); }))
      return true;
    shares_group |= members->is_voter(self);
    if (gauge.role == raft::role::leader || (stops && gauge.leader == 0))
      chosen.push_back(name);
    return true;
  });
  if (!stops && shares_group && (node_.led.has_begun() || node_.is_stopping))
    x.found.add({.what = stop_risk::kind::stopping, .nodes = {self}});
  // Leaders of idle groups don't know: it has all that is committed, and answers.
  if (!stops && shares_group && !node_.room.is_there())
    x.found.add({.what = stop_risk::kind::full, .nodes = {self}});
  if (const auto certificate = node_.links->certificate_state();
      !stops && shares_group && certificate && certificate->has_expired)
    x.found.add({.what = stop_risk::kind::tls, .nodes = {self}});
  return chosen;
}

/// Most groups are judged at once; for the others it matters how fast their followers get on.
void stop_page::take_first_look(const std::shared_ptr<survey>& x,
                                const std::vector<replica_answer>& told) {
  const auto names = std::exchange(x->names, {});
  const auto groups = std::exchange(x->groups, {});
  for (size_t i = 0; i < told.size(); ++i) {
    const auto& members = told[i].members;
    if (!members) {
      x->found.add(untold(names[i]));
    } else if (members->is_leader) {
      auto group = describe(names[i], *members);
      auto risk = look_at(group, x->nodes);
      if (risk.what != stop_risk::kind::behind) {
        x->found.add(std::move(risk));
        continue;
      }
      x->names.push_back(names[i]);
      x->groups.push_back(groups[i]);
      x->before.push_back(std::move(group));
    } else if (members->leader == 0 && members->is_member) {
      x->found.add({.what = stop_risk::kind::leaderless, .group = names[i]});
    }
  }
  if (x->groups.empty())
    return x->done(x->found);
  questions_.wait(x->groups.front(), between_looks, [this, x] {
    questions_.ask(x->groups, group_questions::about::members, replicas_limit,
                   [this, x](const auto& again) { take_second_look(x, again); });
  });
}

void stop_page::take_second_look(const std::shared_ptr<survey>& x,
                                 const std::vector<replica_answer>& told) {
  for (size_t i = 0; i < told.size(); ++i) {
    const auto& members = told[i].members;
    x->found.add(members && members->is_leader
                   ? look_again(x->before[i], describe(x->names[i], *members), x->nodes)
                   : untold(x->names[i]));
  }
  x->done(x->found);
}

stop_risk stop_page::untold(const std::string& group) const {
  return {.what = stop_risk::kind::untold, .group = group, .nodes = {node_.options.id}};
}

led_group stop_page::describe(const std::string& name, const group_members& told) const {
  led_group x{.name = name, .members = {}, .time_ms = steady_ms()};
  if (const auto gauge = node_.board.find(name)) {
    if (const auto members = gauge->members())
      x.members = *members;
    x.committed = gauge->committed;
    x.last = gauge->last;
  }
  for (const auto& member : told.members)
    x.all[node_id{member.node}] = {.match = member.match, .is_active = member.is_active};
  return x;
}

} // namespace caucus
