#include "testing/virtual_nodes.hpp"

#include "actors/cluster/service.hpp"
#include "base/assert.hpp"
#include "caucus/node_connector.hpp"
#include "raft/core_status.hpp"

#include <caf/event_based_actor.hpp>

#include <algorithm>
#include <array>
#include <cinttypes>
#include <cstdio>
#include <cstdlib>

namespace caucus::testing {

namespace {

/// Far more than any test needs at one point in time.
constexpr uint64_t steps_to_rest_max = 500'000;

/// What stands for other processes.
caf::behavior finding(caf::event_based_actor*,
                      const std::map<std::string, caf::strong_actor_ptr>* published) {
  return {[published](const connect_to& x) -> caf::result<caf::strong_actor_ptr> {
            const auto found = published->find(to_string(x.where));
            if (found == published->end())
              return caf::make_error(caf::sec::cannot_connect_to_node);
            return found->second;
          },
          [](const disconnect_from&) {}};
}

} // namespace

uint64_t mix_text(uint64_t hash, std::string_view text) {
  for (char c : text)
    hash = rng::mix(hash ^ static_cast<uint8_t>(c));
  return hash;
}

class virtual_nodes::recording_events final : public event_log {
public:
  recording_events(virtual_nodes& all, uint64_t node) : all_{all}, node_{node} {}

  void role_changed(std::string_view group, const raft::soft_state& now) override {
    all_.trace(std::string{group} + std::to_string(node_) + std::string{to_string(now.role)}
               + std::to_string(now.term.value()));
    if (now.role != raft::role::leader || !all_.how_.is_one_cluster)
      return;
    auto [found, is_first] =
      all_.leaders_.try_emplace({std::string{group}, now.term.value()}, node_);
    CAUCUS_ASSERT(found->second == node_); // Election safety, over the whole run.
  }

private:
  virtual_nodes& all_;
  uint64_t node_;
};

virtual_nodes::config::config() { setup(*this); }

virtual_nodes::virtual_nodes(options how)
  : how_{std::move(how)},
    random_{how_.seed},
    network_{transport::memory_network::make(how_.seed)},
    system_(make_test_system(config_)),
    scheduler_{dynamic_cast<test_scheduler&>(system_.scheduler())} {
  for (uint64_t id = 1; id <= how_.nodes; ++id)
    add_machine(id);
}

void virtual_nodes::add_machine(uint64_t id) {
  disks_.emplace(id, std::make_unique<memory_disk>("disk" + std::to_string(id)));
  logs_.emplace(id, std::make_shared<recording_logger>([this, id](auto x) { note(id, x); }));
}

virtual_nodes::~virtual_nodes() {
  services_->stop();
  for (auto& [id, running] : nodes_) // Whatever they still told each other, nobody wants to know.
    network_->crash(running->parts().node->options.id);
  while (!nodes_.empty())
    stop(nodes_.begin()->first);
  published_.clear();
  settle();
  // The actor system's destructor waits for all actors, and nobody would run them then. Clients
  // with unanswered requests need time to give up.
  const auto have_ended = [this] { return system_.registry().running() == 0; };
  if (run_until(have_ended, std::chrono::hours{1}))
    return;
  std::fprintf(stderr,
               "caucus::testing: %zu actors still run at the end of the cluster, which would wait "
               "for them for ever. Destroy handles, and end the test's own actors, before the "
               "cluster.\n",
               static_cast<size_t>(system_.registry().running()));
  std::abort();
}

void virtual_nodes::trace(std::string_view event) { trace_ = mix_text(trace_, event); }

void virtual_nodes::note(uint64_t id, std::string_view line) {
  const auto passed = std::chrono::duration<double>{scheduler_.clock().now() - begin_};
  std::array<char, 64> head{};
  std::snprintf(head.data(), head.size(), "%8.3f  node %" PRIu64 "  ", passed.count(), id);
  log_of_all_.append(head.data()).append(line).append("\n");
}

int64_t virtual_nodes::now_ns() const {
  const std::chrono::nanoseconds now = scheduler_.clock().now().time_since_epoch();
  return (now + suspended_).count();
}

std::shared_ptr<node_environment> virtual_nodes::make_environment(uint64_t id) {
  auto environment = std::make_shared<node_environment>();
  environment->open_directory = [this, id](const node_options&) { return disks_.at(id)->open(); };
  environment->make_transport =
    [this](const node_options& x) -> result<std::unique_ptr<transport::transport>> {
    transport::transport_limits limits;
    limits.frame_bytes_max = static_cast<uint32_t>(x.frame_bytes_max);
    limits.queue_bytes_max = x.link_queue_bytes_max;
    return network_->make_endpoint(limits);
  };
  environment->open_event_log = [this,
                                 id](const node_options&) -> result<std::unique_ptr<event_log>> {
    return std::unique_ptr<event_log>{std::make_unique<recording_events>(*this, id)};
  };
  environment->wall_clock_ns = [this, &error = clock_errors_[id]] {
    return now_ns() + clocks_ahead_.count() + error.count();
  };
  environment->boot_clock_ns = [this] { return now_ns(); };
  if (how_.on_pause)
    environment->pause = [this](std::chrono::nanoseconds time) {
      scheduler_.clock().current_time += time;
      how_.on_pause(time);
    };
  environment->spawn_connector = [this](caf::actor_system& system) {
    return system.spawn(finding, &published_);
  };
  environment->call_service = [this](const endpoint& at, std::string_view service_name,
                                     const shared_bytes& request) {
    return call_service(at.port, service_name, request);
  };
  environment->log = logs_.at(id);
  environment->seed = how_.seed;
  environment->new_directory = directory_id{
    how_.seed * 1000 + directories_[id] * (how_.has_directory ? 1'000'000'007 : 10) + id};
  environment->is_cooperative = true;
  environment->has_cluster_layer = how_.has_directory;
  environment->network = outside_;
  environment->probe = how_.make_probe ? how_.make_probe() : nullptr;
  environment->wait_until = [this](const std::function<bool()>& done,
                                   std::chrono::milliseconds limit) {
    return run_until(done, std::min<std::chrono::milliseconds>(limit, std::chrono::seconds{60}));
  };
  return environment;
}

result<void> virtual_nodes::start(uint64_t id) {
  node_options with;
  with.id = node_id{id};

  for (uint64_t other = 1; other <= how_.nodes; ++other)
    with.members.emplace(node_id{other}, endpoint{"memory", static_cast<uint16_t>(other)});
  return start_with(id, std::move(with));
}

result<void> virtual_nodes::init() {
  plan_ = caucus::cluster::founding_plan{.seed = rng::mix(how_.seed) | 1};
  for (uint64_t id = 1; id <= how_.nodes; ++id)
    plan_->nodes.emplace(id, "memory:" + std::to_string(id));
  result<void> started;
  for (uint64_t id = 1; id <= how_.nodes && started; ++id)
    started = join(id, 1);
  plan_.reset();
  return started;
}

result<void> virtual_nodes::join(uint64_t key, uint64_t at) {
  add_machine(key);
  node_options with;
  with.join_at = {{"memory", static_cast<uint16_t>(at)}};
  with.advertise = {"memory", static_cast<uint16_t>(key)};
  return start_with(key, std::move(with));
}

result<shared_bytes> virtual_nodes::call_service(uint64_t at, std::string_view service_name,
                                                 const shared_bytes& request) {
  if (plan_) { // In place of the node that has taken `caucus init`.
    const auto asked = caucus::cluster::read_entry_request(request.view());
    plan_->ids = {{asked->process, parse_endpoint(asked->address)->port}};
    caucus::cluster::entry_answer answer;
    answer.plan = *plan_;
    return shared_bytes::copy_of(to_bytes(answer));
  }
  const auto answer = std::make_shared<std::optional<result<shared_bytes>>>();
  if (is_running(at)) {
    (*node_of(at).cluster_service())->admit(service_name, request.view(), [answer](const auto& x) {
      *answer = x;
    });
    run_until([&] { return answer->has_value(); }, std::chrono::seconds{1});
  }
  return answer->value_or(error{errc::unreachable, "no answer"});
}

result<void> virtual_nodes::start_with(uint64_t id, node_options with) {
  with.data_directory = "memory";
  with.segment_bytes = 1 << 20;
  if (how_.adjust)
    how_.adjust(with);
  auto started = node_runtime::start(system_, with, make_environment(id));
  if (!started)
    return started.reason();
  nodes_.insert_or_assign(id, *std::move(started));
  return {};
}

void virtual_nodes::crash(uint64_t id) {
  // Once disk and network are gone nothing that the node still does can be seen.
  network_->crash(nodes_.at(id)->parts().node->options.id);
  disks_.at(id)->crash(random_.next());
  nodes_.at(id)->give_nothing_away();
  stop(id);
}

void virtual_nodes::stop(uint64_t id) {
  nodes_.at(id)->stop();
  nodes_.erase(id);
  settle();
}

bool virtual_nodes::step() {
  auto jobs = scheduler_.jobs.size();
  auto choices = jobs + (network_->pending() > 0 ? 1 : 0);
  if (choices == 0)
    return false;
  auto choice = random_.below(choices);
  if (choice == jobs) {
    network_->deliver_one();
    return true;
  }
  auto first = scheduler_.jobs.begin();
  std::rotate(first, first + static_cast<std::ptrdiff_t>(choice),
              first + static_cast<std::ptrdiff_t>(choice) + 1);
  scheduler_.run_once();
  return true;
}

void virtual_nodes::publish(const std::string& address, caf::strong_actor_ptr who) {
  if (!parse_endpoint(address))
    throw std::invalid_argument{"'" + address + "' is not an address; expected HOST:PORT"};
  published_.erase(address);
  if (who)
    published_.emplace(address, std::move(who));
}

void virtual_nodes::settle() {
  for (uint64_t steps = 0; step(); ++steps)
    if (steps == steps_to_rest_max)
      throw std::runtime_error{"the nodes never become idle: some answer each other for ever"};
}

void virtual_nodes::advance(std::chrono::milliseconds time) {
  settle();
  for (auto passed = std::chrono::milliseconds{0}; passed < time;
       passed += std::chrono::milliseconds{5}) {
    scheduler_.clock().advance_time(std::chrono::milliseconds{5});
    settle();
  }
}

int64_t virtual_nodes::next_due_ns() const {
  auto next_ns = INT64_MAX;
  for (const auto& [id, node] : nodes_) {
    auto& reports = *node->parts().reports;
    for (const auto& gauge : reports.actors->all())
      if (const auto replica = reports.board.find(gauge->group);
          replica && replica->role == raft::role::leader && !replica->has_failed) {
        next_ns = std::min(next_ns, gauge->next_due_ns.load());
        for (const auto& [destination, calls] : gauge->calls())
          if (outside_->destinations().contains(destination)) // Attempts ignore skipped time.
            next_ns = std::min(next_ns, calls.running != 0 ? 0 : calls.next_due_ns);
      }
  }
  return next_ns;
}

bool virtual_nodes::has_undelivered_messages() const {
  return std::ranges::any_of(nodes_, [](const auto& node) {
    return std::ranges::any_of(node.second->parts().reports->actors->all(),
                               [](const auto& x) { return x->undelivered != 0; });
  });
}

void virtual_nodes::jump(std::chrono::milliseconds time) {
  using namespace std::chrono_literals;
  using std::chrono::nanoseconds;
  constexpr auto settling_time = 5s; // For elections, and for messages that are under way.
  // A runner notices a jump after its nap.
  constexpr auto lead_time = effect_timers::nap_max + 100ms;
  constexpr std::chrono::years latest{290};
  if (time > latest - std::chrono::ceil<std::chrono::seconds>(nanoseconds{now_ns()}))
    throw std::invalid_argument{"a cluster's time ends after 290 years"};
  const auto end_ns = now_ns() + nanoseconds{std::max(time, 0ms)}.count();
  const auto advance_within = [&](nanoseconds most) {
    advance(
      std::chrono::ceil<std::chrono::milliseconds>(std::min(most, nanoseconds{end_ns - now_ns()})));
  };
  for (advance_within(settling_time); now_ns() < end_ns; advance_within(lead_time + 500ms)) {
    for (auto waited = 0s; waited < settling_time && has_undelivered_messages(); ++waited)
      advance_within(1s);
    const nanoseconds idle{std::min(next_due_ns(), end_ns) - now_ns()};
    suspend(std::max<nanoseconds>(idle - lead_time, 0ns));
  }
}

bool virtual_nodes::run_until(const std::function<bool()>& done, std::chrono::milliseconds limit) {
  settle();
  for (auto passed = std::chrono::milliseconds{0}; !done();
       passed += std::chrono::milliseconds{5}) {
    if (passed >= limit)
      return false;
    advance(std::chrono::milliseconds{5});
  }
  return true;
}

group_status virtual_nodes::status(const group_actor& group) {
  auto answer = std::make_shared<group_status>();
  system_.spawn(
    [answer](caf::event_based_actor* self, const group_actor& asked) {
      self->request(asked, caf::infinite, status_request{})
        .then([answer](group_status& x) { *answer = std::move(x); }, [](const caf::error&) {});
    },
    group);
  settle();
  trace(answer->role + std::to_string(answer->term) + std::to_string(answer->applied)
        + std::to_string(answer->digest));
  return *answer;
}

uint64_t virtual_nodes::leader(const std::map<uint64_t, group_actor>& replicas, uint64_t voters) {
  std::map<std::pair<uint64_t, uint64_t>, uint64_t> followers; // By (term, leader).
  for (const auto& [id, replica] : replicas) {
    auto seen = status(replica);
    if (seen.leader != 0
        && ++followers[{seen.term, seen.leader}] > (voters != 0 ? voters : how_.nodes) / 2
        && is_running(seen.leader))
      return seen.leader;
  }
  return 0;
}

} // namespace caucus::testing
