#include "actors/cluster/service.hpp"

#include "actors/cluster/call_front.hpp"
#include "actors/cluster/group_route.hpp"
#include "actors/cluster/group_settings.hpp"
#include "actors/cluster/steward.hpp"
#include "actors/replicated/connected_handle.hpp"
#include "actors/replicated/replicated_machine.hpp"

#include <caf/send.hpp>

namespace caucus::cluster {

namespace {

constexpr uint64_t orders_max = 16384;
constexpr size_t kinds_max = 256;
/// The process that asks has its answer within a second.
constexpr std::chrono::milliseconds join_patience{700};

error has_stopped() { return {errc::stopping, "the node is stopped"}; }

} // namespace

service::service(const setup& how)
  : at_{how.node, how.host, how.runner, how.calls_runner},
    steward_{std::make_unique<steward>(at_)},
    orders_{std::make_shared<budget>(orders_max)} {
  at_.runner->on_end = [this] { steward_->close(); };
  at_.calls_runner->on_end = [this] { at_.calls.close(); };
  at_.node.on_call = [this](group_received x) {
    at_.calls_runner->post([this, x = std::move(x)] { at_.calls.receive(x); });
  };
  at_.calls.on_survey = [this](uint64_t from, survey asked, const callback<call_answer>& done) {
    at_.runner->post([this, from, asked, done] {
      at_.calls_runner->post(
        [done, told = steward_->answer(from, asked)] { done(call_answer{told}); });
    });
  };
}

service::~service() = default;

void service::start(std::vector<persistence::recovered_group> stored) {
  at_.runner->post([this, all = std::make_shared<decltype(stored)>(std::move(stored))] {
    steward_->start(std::move(*all));
  });
}

void service::stop() {
  *is_stopped_ = true;
  for (const auto& runner : {at_.runner, at_.calls_runner})
    caf::anon_send_exit(caf::actor_cast<caf::actor>(runner.actor()),
                        caf::exit_reason::user_shutdown);
}

result<void> service::offer(const std::string& kind, const handler_table& table) {
  const auto refuse = [&](const std::string& why) {
    return error{errc::invalid_argument, "kind '" + kind + "': " + why};
  };
  if (auto sound = check_kind(kind); !sound)
    return sound;
  if (!has_clear_names(table))
    return refuse(
      "two messages of its interface have names with the same hash: rename the atom of one");
  if (table.state.applied_index != nullptr)
    return refuse(
      "the cluster can't delete a state that keeps itself (applied_index): use spawn_replicated");
  const std::lock_guard guard{mutex_};
  if (const auto known = offered_.find(kind); known != offered_.end())
    return known->second == table.rows.data() ? result<void>{}
                                              : refuse("another type is offered under this name");
  if (offered_.size() >= kinds_max)
    return refuse("a node offers at most " + std::to_string(kinds_max) + " kinds");
  offered_.emplace(kind, table.rows.data());
  at_.runner->post([this, kind, table] { steward_->offer(kind, table); });
  return {};
}

result<void> service::check(const group_command& x) const {
  if (x.name.size() > 255)
    return error{errc::invalid_argument, "a group's name has 1 to 255 bytes"};
  const auto known = at_.copy.find(x.name);
  if (x.verb == group_verb::erase && known && !is_placed(known->generation)
      && at_.node.board.find(x.name))
    return error{errc::invalid_change, "this node's program opens the group '" + x.name
                                         + "' itself: take it out of the program first"};
  if (x.verb != group_verb::begin)
    return {};
  if (replicas_of(x) > membership::members_max || (x.replicas != 0 && x.replicas < x.nodes.size()))
    return error{errc::invalid_argument,
                 "a group has at most 128 replicas, and at least as many as nodes are named"};
  if (const auto options = with_settings({}, x.settings); !options)
    return options.reason();
  return check_group_name(x.name);
}

void service::submit(order what, const callback<uint64_t>& done) {
  if (const auto* command = std::get_if<group_command>(&what))
    if (const auto sound = check(*command); !sound)
      return done(sound.reason());
  post(std::move(what), std::chrono::milliseconds{at_.node.options.proposal_timeout_ms}, done);
}

void service::submit(node_wish what, uint64_t node, const callback<uint64_t>& done) {
  const bool is_known = at_.copy.all()->find(node) != nullptr;
  if (is_known && what == node_wish::remove && is_alive(at_.node, node))
    return done(
      error{errc::invalid_change, node_name(node) + " is running: use leave, or stop it first"});
  if (is_known && what == node_wish::leave && !is_alive(at_.node, node))
    return done(
      error{errc::invalid_change,
            node_name(node) + " doesn't answer: start it, or use remove if it is gone for good"});
  submit(node_command{what == node_wish::drain  ? node_verb::drain
                      : what == node_wish::keep ? node_verb::keep
                                                : node_verb::leave,
                      node},
         done);
}

void service::post(order what, std::chrono::milliseconds patience, const callback<uint64_t>& done) {
  if (*is_stopped_)
    return done(has_stopped());
  if (!orders_->take(1))
    return done(error{errc::proposal_dropped,
                      "too many requests wait for the cluster's directory; try again later"});
  auto answer = surely<uint64_t>([room = orders_, done](const result<uint64_t>& told) {
    room->give_back(1);
    done(told);
  });
  at_.runner->post([this, what = std::move(what), patience, answer = std::move(answer)] {
    steward_->take(what, std::chrono::nanoseconds{patience}.count(), answer);
  });
}

void service::welcome(std::string_view request, const callback<shared_bytes>& done) {
  const auto refuse = [&](const std::string& why) { done(error{errc::invalid_change, why}); };
  const auto asked = read_join_request(request);
  const auto& name = at_.node.options.cluster;
  if (!asked)
    return done(error{errc::invalid_proposal, asked.reason().what});
  if (asked->cluster != name)
    return refuse("the cluster there is called '" + name + "', not '" + asked->cluster.substr(0, 64)
                  + "'");
  const auto answer = [this, done](const result<uint64_t>& id) {
    if (!id)
      return done(id.reason());
    const auto founding = at_.node.peers->founding();
    join_answer told{*id, founding.id.value(), founding.members};
    for (const auto all = at_.copy.all(); const auto& [other, node] : all->nodes)
      told.nodes.emplace(other, node.address);
    told.nodes[at_.self()] = to_string(at_.node.own_address());
    done(shared_bytes::copy_of(to_bytes(told)));
  };
  if (asked->founding != 0 && asked->founding != at_.node.peers->founding().id.value())
    return done(
      error{errc::not_member,
            "the node there isn't of the cluster that this node's data directory belongs to"});
  if (at_.copy.all()->removed.contains(asked->node))
    return refuse(
      node_name(asked->node)
      + " was removed from the cluster for good: wipe its data directory to join as a new node");
  if (asked->node != 0)
    return answer(asked->node);
  const auto where = parse_endpoint(asked->address);
  if (!where || is_unspecified(*where) || where->port == 0
      || where->host.size() > membership::host_bytes_max)
    return refuse("the others couldn't reach the new node at its address");
  post(node_command{node_verb::join, at_.node.peers->highest_id().value(), to_string(*where)},
       join_patience, answer);
}

caf::strong_actor_ptr service::make_front(const std::string& name, uint64_t generation,
                                          std::span<const handler_row> messages) {
  const auto route = std::make_shared<group_route>(
    group_route::setup{at_.node, at_.copy, at_.calls, name, generation, messages});
  const auto runner = at_.calls_runner;
  const std::shared_ptr<void> closer{
    nullptr, [runner, route](void*) { runner->post([route] { route->close_sessions(); }); }};
  return call_front::make(runner->home_system(),
                          [runner, route, closer, is_stopped = is_stopped_](
                            call_request what, const callback<call_answer>& done) {
                            if (*is_stopped)
                              return done(has_stopped());
                            runner->post([route, what = std::move(what), done]() mutable {
                              route->ask(std::move(what), done);
                            });
                          });
}

caf::strong_actor_ptr service::make_handle(const std::string& name, uint64_t generation,
                                           std::span<const handler_row> messages) {
  return make_handle_of(at_.runner->home_system(), messages,
                        {caf::actor_cast<group_actor>(make_front(name, generation, messages)),
                         std::chrono::milliseconds{at_.node.options.proposal_timeout_ms}, true,
                         at_.node.environment->boot_clock_ns});
}

caf::strong_actor_ptr service::front_for_visitor(const std::string& name) {
  if (const auto group = at_.copy.find(name); group && is_placed(group->generation))
    return make_front(name, group->generation, {});
  if (name != join_desk_name)
    return nullptr;
  return call_front::make(at_.runner->home_system(), [this](const call_request& what,
                                                            const callback<call_answer>& done) {
    const auto* batch = std::get_if<command_batch>(&what);
    welcome(
      batch != nullptr && batch->commands.size() == 1 ? batch->commands.front().payload.view() : "",
      [done](const result<shared_bytes>& told) {
        if (told)
          done(call_answer{std::vector{outcome{.kind = outcome_kind::committed, .reply = *told}}});
        else
          done(told.reason());
      });
  });
}

} // namespace caucus::cluster
