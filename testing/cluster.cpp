#include "caucus/testing.hpp"

#include "actors/classes/node_access.hpp"
#include "actors/classes/plain_calls.hpp"
#include "actors/gateway/paths.hpp"
#include "testing/determinism_check.hpp"
#include "testing/simulated_visit.hpp"
#include "testing/virtual_nodes.hpp"

#include <caf/event_based_actor.hpp>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <stdexcept>

namespace caucus::testing {

/// To the actor that asks for the test.
struct question {
  caf::strong_actor_ptr to;
  caf::message what;
  caf::behavior listener;
};

} // namespace caucus::testing

CAUCUS_BEGIN_LOCAL_MESSAGES(caucus_testing, 550)
CAUCUS_LOCAL_MESSAGE(caucus_testing, caucus::testing::question)
CAUCUS_END_LOCAL_MESSAGES(caucus_testing)

namespace caucus::testing {

namespace {

/// One for all questions, so that they keep the order of the test's calls. The argument is there
/// because CAF 0.17 dereferences a null tuple for functions without any.
caf::behavior asking(caf::event_based_actor* self, int) {
  return {[self](question& x) {
    auto sent = self->request(caf::actor_cast<caf::actor>(x.to), caf::infinite, std::move(x.what));
    self->add_multiplexed_response_handler(sent.id(), std::move(x.listener));
  }};
}

} // namespace

// -- answer -------------------------------------------------------------------

std::string to_string(const answer<void>& x) {
  if (!x.has_come())
    return "no answer yet";
  return x.error() ? caf::to_string(x.error()) : "done";
}

void answer<void>::fail() const { throw std::runtime_error{"no result: " + to_string(*this)}; }

// -- cluster ------------------------------------------------------------------

class simulated_cluster::state {
public:
  explicit state(const cluster_options& how)
    : nodes{{.nodes = how.nodes,
             .seed = how.seed,
             .adjust =
               [this, adjust = how.adjust](node_options& x) {
                 if (adjust)
                   adjust(x);
                 compares_in_log = x.compare_entries != 0;
               },
             .has_directory = true,
             .make_probe =
               [this, checks = how.checks_determinism] {
                 return checks && !compares_in_log ? determinism.make_probe() : nullptr;
               }}},
      asker{nodes.system().spawn(asking, 0)} {
    for (uint64_t id = 1; id <= how.nodes; ++id)
      start(id);
  }

  ~state() {
    nodes.services().stop();
    if (std::uncaught_exceptions() == 0) {
      let_followers_execute();
      if (const auto finding = determinism.take_finding(); !finding.empty()) {
        std::fprintf(stderr, "caucus::testing: %s\n", finding.c_str());
        std::abort();
      }
    }
    for (auto& [name, actor] : actors)
      actor.handles->clear(); // The test may still have them when the actor system is gone.
    caf::anon_send_exit(asker, caf::exit_reason::user_shutdown);
    nodes.settle();
  }

  void start(uint64_t id) {
    check(id, false);
    if (auto started = nodes.start(id); !started)
      throw std::runtime_error{to_string(started.reason())};
    for (auto& [name, actor] : actors)
      open(id, name);
    try {
      for (const auto& [kind, offer] : offers)
        make_offer(id, offer);
    } catch (const std::invalid_argument&) {
      nodes.stop(id);
      throw;
    }
    nodes.settle();
  }

  caucus::node node_of(uint64_t id) { return caucus::node{nodes.node_of(id).shared_from_this()}; }

  void make_offer(uint64_t id, const std::function<result<void>(caucus::node&)>& offer) {
    auto node = node_of(id);
    if (const auto offered = offer(node); !offered)
      throw std::invalid_argument{offered.reason().what};
  }

  void open(uint64_t id, const std::string& name) {
    auto& actor = actors.at(name);
    actor.handles->insert_or_assign(id,
                                    nodes.node_of(id).groups().open_replicated(name, actor.table));
  }

  std::shared_ptr<const handles_by_node> spawn(const std::string& name,
                                               const handler_table& table) {
    auto [actor, is_new] = actors.try_emplace(name, replicated_actor{table});
    if (!is_new)
      throw std::logic_error{"there is a replicated actor " + name + " already"};
    for (uint64_t id = 1; id <= nodes.size(); ++id)
      if (nodes.is_running(id))
        open(id, name);
    return actor->second.handles;
  }

  void add_offer(const std::string& kind, std::function<result<void>(caucus::node&)> offer) {
    if (!offers.contains(kind))
      for (uint64_t id = 1; id <= nodes.size(); ++id)
        if (nodes.is_running(id))
          make_offer(id, offer);
    offers.insert_or_assign(kind, std::move(offer));
  }

  /// One more entry tells them of the last commit. No time passes, so no timer comes.
  void let_followers_execute() {
    for (uint64_t id = 1; id <= nodes.size(); ++id)
      for (const auto& name : determinism.groups())
        if (nodes.is_running(id))
          if (const auto group = nodes.node_of(id).groups().find_group(name))
            caf::anon_send(*group, close_session{});
    nodes.settle();
  }

  void throw_finding() {
    nodes.services().rethrow();
    if (const auto finding = determinism.take_finding(); !finding.empty())
      throw std::logic_error{finding};
  }

  /// Throws unless there is such a node, and it is running or not.
  void check(uint64_t id, bool is_running) const {
    if (id == 0 || id > nodes.size())
      throw std::invalid_argument{"there is no node " + std::to_string(id)};
    if (nodes.is_running(id) != is_running)
      throw std::logic_error{"node " + std::to_string(id)
                             + (is_running ? " isn't running" : " is running already")};
  }

  struct replicated_actor {
    handler_table table;
    std::shared_ptr<handles_by_node> handles = std::make_shared<handles_by_node>();
  };

  determinism_check determinism;
  bool compares_in_log = false; ///< Such a test expects a replica that differs to stop.
  virtual_nodes nodes;
  std::map<std::string, replicated_actor> actors;
  std::map<std::string, std::function<result<void>(caucus::node&)>> offers; ///< By kind.
  caf::actor asker;
  classes::simulated_waiting waiting{nodes.system(), [this](const auto& is_done) {
                                       nodes.run_until(is_done, std::chrono::minutes{1});
                                       throw_finding();
                                     }};
};

simulated_cluster::simulated_cluster(const cluster_options& how)
  : state_{std::make_unique<state>(how)} {}

simulated_cluster::~simulated_cluster() = default;

std::shared_ptr<const handles_by_node> cluster::spawn(const std::string& name,
                                                      const handler_table& table) {
  return state_->spawn(name, table);
}

std::shared_ptr<const handles_by_node> cluster::replace(const std::string& name,
                                                        const handler_table& table) {
  const auto found = state_->actors.find(name);
  if (found == state_->actors.end())
    throw std::invalid_argument{"there is no replicated actor " + name};
  found->second.table = table;
  return found->second.handles;
}

void cluster::add_offer(const std::string& kind, std::function<result<void>(caucus::node&)> offer) {
  state_->add_offer(kind, std::move(offer));
}

void simulated_cluster::offer_class(const classes::definition& type, const kind_options* how) {
  state_->add_offer(
    name_of(type),
    [&type, layout = how != nullptr ? std::optional{*how} : std::nullopt](caucus::node& on) {
      return layout ? classes::node_access::offer_actors(on, type, *layout)
                    : classes::node_access::offer(on, type);
    });
}

void simulated_cluster::spawn_class(const classes::definition& type, const std::string& name) {
  const auto& table = table_of(type);
  if (table.objection != nullptr)
    throw std::invalid_argument{table.objection};
  if (const auto known = state_->actors.find(name); known != state_->actors.end())
    known->second.table = table;
  else
    state_->spawn(name, table);
}

classes::actor_pointer simulated_cluster::find_actor(const classes::definition& type,
                                                     std::string_view name, uint64_t node) {
  state_->check(node, true);
  return classes::node_access::find_actor(state_->node_of(node), type, name).get();
}

classes::actor_pointer simulated_cluster::find_group(const classes::definition& type,
                                                     const std::string& name, uint64_t node) {
  state_->check(node, true);
  if (const auto spawned = state_->actors.find(name); spawned != state_->actors.end())
    return spawned->second.handles->at(node).get();
  const auto placed = classes::node_access::begin_group(state_->node_of(node), type, name);
  if (!placed)
    throw std::runtime_error{to_string(placed.reason())};
  return placed->get();
}

void simulated_cluster::answer_calls(const std::string& destination, service_function answer,
                                     const destination_options& how) {
  state_->nodes.answer_calls(destination, std::move(answer), how);
}

http_result simulated_cluster::visit(const end_user& user, const http::request& request,
                                     const std::string& idempotency_key, uint64_t through_node) {
  state_->check(through_node, true);
  auto& node = state_->nodes.node_of(through_node);
  run_until(
    [&] { return node.parts().peers->gate->agreed() == node.parts().peers->gate->speaks(); });
  const auto exchange = std::make_shared<simulated_visit>(user, request, idempotency_key);
  node.pages().serve(exchange);
  run_until([&] { return exchange->is_over(); });
  const auto response = exchange->response.value_or(http::response{.status = 0});
  return {response.status, response.body.substr(0, response.body.rfind('\n'))};
}

http_result simulated_cluster::call_as(const end_user& user, const std::string& path,
                                       const std::string& json, const std::string& idempotency_key,
                                       uint64_t through_node) {
  return visit(user, {"POST", std::string{gateway::actors_root} + path, "", json}, idempotency_key,
               through_node);
}

http_result simulated_cluster::search_as(const end_user& user, const std::string& path,
                                         const std::string& query, uint64_t through_node) {
  return visit(user, {"GET", std::string{gateway::search_root} + path, query}, {}, through_node);
}

void simulated_cluster::start_feed(const std::string& kind_name, uint64_t through_node) {
  const auto done =
    visit({.is_trusted = true}, {"POST", "/v1/kinds/" + kind_name + "/feed", "state=on"}, {},
          through_node);
  if (done.status != 200)
    throw std::runtime_error{"the feed doesn't start: " + done.body};
}

caucus::node cluster::node(uint64_t id) {
  state_->check(id, true);
  return state_->node_of(id);
}

void cluster::post(const caf::strong_actor_ptr& to, caf::message what, caf::behavior listener) {
  caf::anon_send(state_->asker, question{to, std::move(what), std::move(listener)});
}

void simulated_cluster::cut(const std::vector<uint64_t>& side, const std::vector<uint64_t>& other) {
  for (auto here : side)
    for (uint64_t there = 1; there <= state_->nodes.size(); ++there)
      if (other.empty() ? !std::ranges::contains(side, there) : std::ranges::contains(other, there))
        state_->nodes.network().cut(node_id{here}, node_id{there});
}

void simulated_cluster::silence(uint64_t from, uint64_t to) {
  state_->nodes.network().silence(node_id{from}, node_id{to});
}

void simulated_cluster::heal() {
  auto& network = state_->nodes.network();
  network.heal_all();
  for (uint64_t from = 1; from <= state_->nodes.size(); ++from)
    for (uint64_t to = 1; to <= state_->nodes.size(); ++to)
      network.unsilence(node_id{from}, node_id{to});
}

void cluster::set_published(const std::string& address, const caf::strong_actor_ptr& who) {
  state_->nodes.publish(address, who);
}

void simulated_cluster::crash(uint64_t node) {
  state_->check(node, true);
  state_->nodes.crash(node);
}

void simulated_cluster::stop(uint64_t node) {
  state_->check(node, true);
  state_->nodes.stop(node);
}

void simulated_cluster::wipe(uint64_t node) {
  state_->check(node, false);
  state_->nodes.disk(node).roll_back({});
  state_->nodes.change_directory_of(node);
}

void simulated_cluster::start(uint64_t node) { state_->start(node); }

void simulated_cluster::advance(std::chrono::milliseconds time) {
  state_->nodes.advance(time);
  state_->throw_finding();
}

void simulated_cluster::jump(std::chrono::milliseconds time) {
  state_->nodes.jump(time);
  state_->throw_finding();
}

bool simulated_cluster::run_until(const std::function<bool()>& condition,
                                  std::chrono::milliseconds limit) {
  const bool holds = state_->nodes.run_until(condition, limit);
  state_->throw_finding();
  return holds;
}

uint64_t simulated_cluster::leader(const std::string& name) {
  const bool is_placed = state_->offers.contains(name.substr(0, name.find('/')));
  if (!is_placed && !state_->actors.contains(name))
    throw std::invalid_argument{"there is no replicated actor " + name};
  auto& nodes = state_->nodes;
  uint64_t found = 0;
  run_until([&] {
    std::map<uint64_t, group_actor> replicas;
    uint64_t voters = 0;
    for (uint64_t id = 1; id <= nodes.size(); ++id) {
      if (!nodes.is_running(id))
        continue;
      if (auto group = nodes.node_of(id).groups().find_group(name))
        replicas.emplace(id, *std::move(group));
      if (const auto members = nodes.node_of(id).parts().reports->board.members_of(name))
        voters = std::max<uint64_t>(voters, members->voters.size());
    }
    return (found = nodes.leader(replicas, voters)) != 0;
  });
  return found;
}

caf::actor_system& cluster::system() { return state_->nodes.system(); }

const std::string& simulated_cluster::log() const { return state_->nodes.log(); }

} // namespace caucus::testing
