#include "actors/node/startup/cluster_restore.hpp"

#include "actors/cluster/catalog/catalog.hpp"
#include "actors/cluster/catalog_actors/catalog_actor.hpp"
#include "actors/cluster/rules/catalog_founding.hpp"
#include "actors/cluster/rules/group_settings.hpp"
#include "actors/cluster/rules/next_step.hpp"
#include "actors/cluster/rules/placement.hpp"
#include "actors/node/startup/backup_index.hpp"
#include "actors/node/startup/group_founding.hpp"
#include "actors/storage/backup_reader.hpp"
#include "base/assert.hpp"

namespace caucus {

namespace {

/// The origin of the founding until all is written. On disk.
constexpr std::string_view unfinished_restore = "an unfinished restore";

class cluster_restorer {
public:
  cluster_restorer(persistence::directory& dir, const node_options& options,
                   persistence::opened_wal& into, const membership::founding& founding)
    : dir_{dir},
      options_{options},
      into_{into},
      mark_{make_directory_mark(rng::mix(founding.id.value()))} {
    for (const auto& [id, address] : options.members)
      nodes_.emplace(id.value(), to_string(address));
    const auto voters = cluster::first_catalog_voters(nodes_);
    into.log->add(
      membership::founded_by(ids_of(options.members), {1, std::string{unfinished_restore}}));
    into.log->add(persistence::group_descriptor{hash_group(directory_name, mark_), mark_,
                                                std::string{directory_name}, replica_uid{1},
                                                cluster::to_configuration(nodes_, voters)});
    // Without addresses: founders may have different ones for each other, but not different
    // entries.
    cluster::found_cluster found{founding.id.value()};
    for (const auto& node : nodes_)
      found.nodes.emplace(node.first, "");
    tell(found);
  }

  void restore_issuer(const cluster::issuer_record& users) {
    if (!users.issuer.empty())
      tell(cluster::node_command{.verb = cluster::node_verb::restore_issuer, .users = users});
  }

  result<void> restore(const backed_up_group& x) {
    constexpr size_t staged_bytes_max = size_t{16} << 20;
    if (x.is_missing)
      return record(x, cluster::group_verb::restore_as_lost);
    const auto self = x.replicas != 0
                        ? place(x)
                        : persistence::group_descriptor{hash_group(x.name, 1), 1, x.name,
                                                        replica_uid{into_.recovery.boot.value()},
                                                        founding_members(options_)};
    if (!self)
      return self.reason();
    if (self->members.is_member(options_.id)) {
      const auto path = options_.restore_file + "/" + x.file();
      auto file = open_sound_backup(path);
      if (!file)
        return file.reason();
      if (backup_identity(*file) != x.id || file->header().group_name != x.name)
        return error{errc::identity_mismatch, path + " is another backup than the index says"};
      if (auto done =
            restore_group(dir_, *file, hash_cluster_name(options_.cluster), *self, *into_.log);
          !done)
        return done;
    }
    return into_.log->staged_bytes() > staged_bytes_max ? into_.log->commit(true) : result<void>{};
  }

private:
  template <class Command>
  void tell(const Command& x) {
    const auto told = books_(x);
    CAUCUS_ASSERT(told.code == errc::none);
    last_ = last_ + 1;
    raft::persist_batch batch;
    batch.hard = raft::hard_state{term_t{1}, {}, last_};
    batch.entries.push_back(std::make_shared<raft::entry>(
      raft::entry{.id = {last_, term_t{1}}, .body = {.payload = to_entry(x)}}));
    into_.log->add(hash_group(directory_name, mark_), batch);
  }

  result<void> record(const backed_up_group& x, cluster::group_verb verb) {
    if (const auto sound = cluster::check_group_name(x.name); !sound)
      return sound.reason();
    if (const auto sound = cluster::with_settings({}, x.settings); !sound)
      return sound.reason();
    tell(cluster::group_command{
      .verb = verb, .name = x.name, .mark = mark_, .replicas = x.replicas, .settings = x.settings});
    return {};
  }

  result<persistence::group_descriptor> place(const backed_up_group& x) {
    using cluster::group_verb;
    if (const auto recorded = record(x, group_verb::restore); !recorded)
      return recorded.reason();
    if (x.is_closed)
      tell(cluster::group_command{group_verb::close, x.name});
    const auto& group = *books_.find(x.name);
    auto members = nodes_;
    std::erase_if(members, [&](const auto& node) { return group.on(node.first) == nullptr; });
    return persistence::group_descriptor{hash_group(x.name, group.generation), group.generation,
                                         x.name, replica_uid{revision_of(group.generation)},
                                         cluster::to_configuration(members, group.voters())};
  }

  persistence::directory& dir_;
  const node_options& options_;
  persistence::opened_wal& into_;
  const uint64_t mark_;
  cluster::address_book nodes_;
  cluster::catalog books_;
  index_t last_;
};

} // namespace

result<bool> restore_cluster(persistence::directory& dir, const node_options& options,
                             const persistence::wal_options& how, logger& log, uint64_t seed) {
  const auto index = read_backup_index(options.restore_file);
  if (!index)
    return index.reason();
  const auto& groups = index->groups;
  if (!index->users.issuer.empty() && spoken_level(options) < feature_level::release_0_4)
    return error{errc::invalid_argument,
                 "--restore: the backup has an issuer, which needs a feature-level of 15 or more"};
  const auto origin = origin_of({hash_group(write_backup_index(*index), 0).value()}, seed);
  auto begun = begin_restored(
    dir, origin, options, how, log,
    [&](persistence::opened_wal& into, const membership::founding& founding) -> result<void> {
      cluster_restorer restorer{dir, options, into, founding};
      restorer.restore_issuer(index->users);
      for (const auto& x : groups)
        if (const auto done = restorer.restore(x); !done)
          return error{done.reason().code,
                       "--restore: group '" + x.name + "': " + done.reason().what};
      return {};
    });
  if (!begun || !*begun)
    return begun;
  log.info("event=cluster_restored groups="
           + std::to_string(std::ranges::count(groups, false, &backed_up_group::is_missing)));
  if (const auto missing = find_missing_groups(groups); !missing.empty())
    log.error("event=backup_was_partial missing=" + std::to_string(missing.size()) + " first="
              + *missing.begin() + " action=\"these groups count as lost: see caucus status\"");
  return begun;
}

result<void> check_not_half_restored(const persistence::wal_recovery& found,
                                     const std::string& path) {
  if (membership::origin_name(found.founding) == unfinished_restore)
    return error{errc::already_exists, "a restore into " + path
                                         + " didn't finish: empty the directory and restore again"};
  return {};
}

} // namespace caucus
