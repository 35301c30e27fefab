#include "tests/cluster_sim/machines.hpp"

#include "persistence/disk/scratch_files.hpp"
#include "persistence/log/last_segment.hpp"

namespace caucus::cluster_sim {

using namespace std::chrono_literals;

namespace {

void shrink_limits(node_options& x) {
  x.snapshot_entries = 12;
  x.segment_bytes = 64 << 10;
  x.spare_segments = 0;
  x.proposal_timeout_ms = 4000;
  x.drain_timeout_ms = 0; // No time passes while a node loses power.
  x.join_groups = true;
}

template <class Type>
void open_journals(node& on, const Type& type) {
  // A program that is too old goes on without its groups, until the operator replaces it.
  if (const auto offered = on.offer(placed_kind, type);
      !offered && offered.reason().code != errc::version_mismatch)
    throw violation{offered.reason().what};
  on.spawn_replicated(own_group, type);
}

} // namespace

program journal_program(bool has_zones) {
  const auto adjust = [has_zones](node_options& x) {
    shrink_limits(x);
    x.compare_entries = 16;
    if (has_zones)
      x.zone = "zone-" + std::to_string(testing::key_of(x) % 3);
  };
  return {adjust, [](node& on) { open_journals(on, make_journal()); },
          [](node& on) { open_journals(on, make_counted_journal()); }};
}

machines::machines(uint64_t seed, uint64_t founders, bool uses_init, program what)
  : virtual_nodes{{.nodes = founders,
                   .seed = seed,
                   .adjust = what.adjust,
                   .is_one_cluster = false, // A restored group has its name and terms again.
                   .has_directory = true,
                   .make_probe = what.make_probe}},
    uses_init_{uses_init},
    program_{std::move(what)} {
  network().set_refusing(seed % 3 == 0);
  auto started = uses_init ? init() : result<void>{};
  for (uint64_t key = 1; key <= founders && started && !uses_init; ++key)
    started = start(key);
  if (!started)
    throw violation{"the cluster doesn't start: " + started.reason().what};
  for (uint64_t key = 1; key <= founders; ++key)
    run_program(key);
}

machines::~machines() {
  while (!running_.empty())
    power_off(*running_.begin());
  advance(10s); // Handles outlive their nodes, and need time to end.
}

bool machines::try_start(uint64_t key, uint64_t via) {
  tell(key, "starts, asking machine " + std::to_string(via));
  const auto started = key <= size() && !uses_init_ ? start(key) : join(key, via);
  if (started)
    run_program(key);
  else
    tell(key, "doesn't start: " + started.reason().what);
  return started.ok();
}

void machines::run_program(uint64_t key) {
  node started{node_of(key).shared_from_this()};
  running_.insert(key);
  ids_[key] = started.id().value();
  (is_upgraded(key) ? program_.on_upgraded_start : program_.on_start)(started);
}

void machines::install(uint64_t key, bool is_upgraded) {
  tell(key, is_upgraded ? "gets the new program" : "gets the old program");
  if (is_upgraded)
    upgraded_.insert(key);
  else
    upgraded_.erase(key);
}

void machines::power_off(uint64_t key) {
  tell(key, "loses power");
  running_.erase(key);
  crash(key);
}

void machines::shut_down(uint64_t key) {
  tell(key, "stops in order");
  running_.erase(key);
  stop(key);
}

void machines::wipe(uint64_t key) {
  tell(key, "loses its disk");
  disk(key).roll_back({});
  change_directory_of(key);
}

void machines::put_back(uint64_t key, const testing::disk_image& old_copy) {
  tell(key, "gets an old copy of its disk");
  disk(key).roll_back(old_copy);
  change_directory_of(key);
}

void machines::set_disk_full(uint64_t key, bool is_full) {
  tell(key, is_full ? "has a full disk" : "has room");
  disk(key).on_call([is_full](const testing::disk_call& call) -> std::optional<error> {
    if (is_full && call.kind == testing::disk_call::kind::allocate)
      return error{errc::no_space, "the disk is full"};
    return std::nullopt;
  });
}

void machines::leave_no_room_for_files(uint64_t key) {
  tell(key, "has no room for files");
  disk(key).on_call([](const testing::disk_call& call) -> std::optional<error> {
    const bool takes_room = call.kind == testing::disk_call::kind::write
                            || call.kind == testing::disk_call::kind::allocate;
    const bool has_its_room =
      call.name.starts_with("wal-") || call.name == persistence::last_segment_file;
    if (takes_room && !has_its_room)
      return error{errc::no_space, "the disk is full"};
    return std::nullopt;
  });
}

void machines::fail_scratch_reads(uint64_t key) {
  tell(key, "can't read its scratch files");
  disk(key).on_call([](const testing::disk_call& call) -> std::optional<error> {
    if (call.kind == testing::disk_call::kind::read
        && call.name.starts_with(persistence::scratch_prefix))
      return error{errc::io_failed, "input/output error"};
    return std::nullopt;
  });
}

size_t machines::damage_snapshots(uint64_t key) {
  tell(key, "has damaged snapshots");
  size_t damaged = 0;
  for (const auto& name : disk(key).names()) {
    auto content = name.starts_with("snap-") || name.starts_with("db-") ? disk(key).content(name)
                                                                        : std::vector<std::byte>{};
    if (content.empty())
      continue;
    content[content.size() / 2] ^= std::byte{4};
    disk(key).put(name, std::move(content));
    ++damaged;
  }
  return damaged;
}

void machines::tell_catalogs() {
  for (const auto key : running_) {
    const auto gauge = node_of(key).parts().reports->catalog_gauge();
    const auto members = gauge ? gauge->members() : nullptr;
    if (!members) {
      tell(key, "has no catalog");
      continue;
    }
    tell(key, "has the catalog: term " + std::to_string(gauge->term) + ", leader "
                + std::to_string(gauge->leader) + ", committed " + std::to_string(gauge->committed)
                + " of " + std::to_string(gauge->last) + ", voters "
                + membership::founded_by(members->voters).members
                + (gauge->is_newcomer ? ", no vote" : ""));
  }
}

void machines::pass(std::chrono::milliseconds time) {
  network().redial();
  advance(time);
}

bool machines::pass_until(const std::function<bool()>& is_reached, std::chrono::seconds limit) {
  for (auto left = std::chrono::milliseconds{limit}; left > 0ms; left -= 500ms) {
    if (run_until(is_reached, 500ms))
      return true;
    network().redial();
  }
  return false;
}

} // namespace caucus::cluster_sim
