#include "tests/support/virtual_cluster.hpp"

#include <algorithm>
#include <array>

namespace caucus::testing {

namespace {

/// The two numbers of a tally_machine.
class tally_view final : public snapshot_view {
public:
  explicit tally_view(std::array<uint64_t, 2> state) : state_{state} {}

  result<void> write(snapshot_sink& into) const override {
    return into.write(std::as_bytes(std::span{state_}));
  }

private:
  std::array<uint64_t, 2> state_;
};

} // namespace

// -- tally_machine ------------------------------------------------------------

apply_result tally_machine::apply(const apply_context& context, const shared_bytes& command) {
  if (command.view() == "throw")
    throw std::runtime_error{"told to throw"};
  if (command.view() == "refuse")
    return error{errc::rejected_by_machine, "told to refuse"};
  ++count_;
  digest_ = mix_text(digest_ ^ context.index.value(), command.view());
  return shared_bytes::copy_of(std::to_string(count_));
}

apply_result tally_machine::query(const shared_bytes& question) const {
  if (question.view() == "throw")
    throw std::runtime_error{"told to throw"};
  return shared_bytes::copy_of(std::to_string(count_));
}

std::string tally_machine::describe() const { return "{\"count\":" + std::to_string(count_) + "}"; }

std::unique_ptr<snapshot_view> tally_machine::take_view() const {
  return std::make_unique<tally_view>(std::array{count_, digest_});
}

result<void> tally_machine::restore(snapshot_source& from) {
  std::array<uint64_t, 2> state{};
  if (auto done = read_exactly(from, std::as_writable_bytes(std::span{state})); !done)
    return done;
  count_ = state[0];
  digest_ = state[1];
  return {};
}

// -- recording_client ---------------------------------------------------------

recording_client::recording_client(caf::actor_system& system)
  : system_{system}, outcomes_{std::make_shared<std::vector<std::optional<outcome>>>()} {
  // An argument, because CAF 0.17 dereferences a null tuple for functions without any.
  self_ = system_.spawn(
    [](caf::event_based_actor* self, kept_outcomes outcomes) -> caf::behavior {
      return {[=](recorded_request& x) { x.send(self, outcomes); },
              [=](group_actor group, caucus::cancel what) { self->send(group, what); }};
    },
    outcomes_);
}

recording_client::~recording_client() {
  caf::anon_send_exit(self_, caf::exit_reason::user_shutdown);
}

size_t recording_client::send(recorded_request what) {
  caf::anon_send(self_, std::move(what));
  return outcomes_->size() - 1;
}

size_t recording_client::propose(const group_actor& group, command what) {
  return request(group, std::move(what));
}

size_t recording_client::propose(const group_actor& group, std::string_view payload) {
  command what;
  what.payload = shared_bytes::copy_of(payload);
  return request(group, std::move(what));
}

size_t recording_client::open(const group_actor& group) { return request(group, open_session{}); }

size_t recording_client::close(const group_actor& group, uint64_t session) {
  return request(group, close_session{session});
}

void recording_client::cancel(const group_actor& group, caucus::cancel what) {
  caf::anon_send(self_, group, what);
}

size_t recording_client::answered() const {
  return static_cast<size_t>(
    std::count_if(outcomes_->begin(), outcomes_->end(), [](auto& x) { return x.has_value(); }));
}

size_t recording_client::committed() const {
  return static_cast<size_t>(std::count_if(outcomes_->begin(), outcomes_->end(), [](auto& x) {
    return x && x->kind == outcome_kind::committed;
  }));
}

// -- virtual_cluster ----------------------------------------------------------

virtual_cluster::virtual_cluster(options how)
  : virtual_nodes{{.nodes = how.nodes,
                   .seed = how.seed,
                   .adjust = std::move(how.adjust),
                   .is_one_cluster = how.is_one_cluster,
                   .on_pause = std::move(how.on_pause)}},
    machine_{std::move(how.machine)} {}

result<void> virtual_cluster::start(uint64_t id) {
  if (auto started = virtual_nodes::start(id); !started)
    return started;
  auto group = node_of(id).groups().create_group("tally", machine_);
  if (!group) {
    virtual_nodes::stop(id);
    return group.reason();
  }
  groups_.insert_or_assign(id, *std::move(group));
  settle();
  return {};
}

void virtual_cluster::start_all() {
  for (uint64_t id = 1; id <= size(); ++id)
    if (auto started = start(id); !started)
      throw std::runtime_error{to_string(started.reason())};
}

void virtual_cluster::crash(uint64_t id) {
  groups_.erase(id);
  virtual_nodes::crash(id);
}

void virtual_cluster::stop(uint64_t id) {
  groups_.erase(id);
  virtual_nodes::stop(id);
}

} // namespace caucus::testing
