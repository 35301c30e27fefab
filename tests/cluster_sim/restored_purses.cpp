#include "tests/cluster_sim/restored_purses.hpp"

#include "actors/call/envelope.hpp"
#include "actors/interfaces/machine_image.hpp"
#include "actors/modules/dead_letters/commands.hpp"
#include "actors/modules/mail/commands.hpp"
#include "actors/replicated/machine/actor_machine.hpp"
#include "caucus/payload.hpp"
#include "persistence/snapshots/snapshot_reader.hpp"
#include "testing/disk/memory_directory.hpp"
#include "tests/cluster_sim/history_checker.hpp"
#include "tests/cluster_sim/purse.hpp"

namespace caucus::cluster_sim {

namespace {

template <class T>
T or_violation(result<T> x) {
  if (!x)
    throw violation{"a backup can't be restored: " + x.reason().what};
  if constexpr (!std::is_void_v<T>)
    return *std::move(x);
}

class backup_payload final : public snapshot_source {
public:
  explicit backup_payload(persistence::snapshot_reader reader) : reader_{std::move(reader)} {}
  result<size_t> read(std::span<std::byte> into) override { return reader_.read(into); }

private:
  persistence::snapshot_reader reader_;
};

class restored_shards {
public:
  explicit restored_shards(const std::vector<std::string>& backups) {
    auto table = make_purse().table();
    table.is_sharded = true;
    const auto count = static_cast<uint32_t>(backups.size());
    for (uint32_t number = 0; number < count; ++number) {
      testing::memory_disk disk;
      const auto bytes = std::as_bytes(std::span{backups[number]});
      disk.put("backup", {bytes.begin(), bytes.end()});
      const auto directory = or_violation(disk.open());
      backup_payload payload{or_violation(
        persistence::snapshot_reader::open(or_violation(directory->open("backup")), "backup"))};
      or_violation(read_sessions(payload, raft::session_table::replies::kept));
      auto& shard =
        shards_.emplace_back(make_machine(table, {}, shard_name(purse_kind, {number, count}))());
      or_violation(shard->restore(payload));
      apply(*shard, encode_nothing()); // The backup's hold has expired by now.
    }
  }

  /// @returns whether there were any messages.
  bool deliver_some() {
    bool has_any = false;
    for (const auto& sender : shards_)
      for (const auto& batch :
           ask<messaging::outgoing_page>(*sender, commands::outgoing, messaging::outgoing_query{})
             .batches) {
        has_any = true;
        if (batch.type != messaging::queue_type::routed) {
          const messaging::resolution found{batch.queue, true,
                                            static_cast<uint32_t>(shards_.size())};
          apply(*sender, encode_own(commands::resolve, found));
          continue;
        }
        auto& receiver = *shards_.at(parse_shard_name(batch.destination)->number);
        const auto receipt = messaging::decode<messaging::receipt>(
          apply(receiver, encode_own(commands::deliver, batch.content)).view());
        apply(*sender, encode_own(commands::settle, messaging::settlement{{batch.queue, receipt}}));
      }
    return has_any;
  }

  void check_no_dead_letters() {
    for (const auto& shard : shards_)
      for (const auto& letter : ask<std::vector<messaging::dead_letter>>(
             *shard, commands::list_dead_letters, uint64_t{0}))
        throw violation{"a restored backup has a dead letter: " + letter.reason};
  }

  int64_t cents_of(const std::string& name) {
    const auto shard = shard_for(hash_actor_name(name), static_cast<uint32_t>(shards_.size()));
    const auto query =
      named_prefix(name) + std::string{payload_of<purse_actor>(caf::get_atom{}).view()};
    return *answer_of<int64_t>(
      or_violation(shards_[shard.number]->query(shared_bytes::copy_of(query))));
  }

private:
  shared_bytes apply(state_machine& shard, const shared_bytes& command) {
    now_.index = now_.index + 1;
    return or_violation(shard.apply(now_, command));
  }
  template <class Answer, class Query>
  static Answer ask(const state_machine& shard, own_command kind, const Query& query) {
    return messaging::decode<Answer>(or_violation(shard.query(encode_own(kind, query))).view());
  }

  apply_context now_{index_t{uint64_t{1} << 40}, term_t{uint64_t{1} << 40}, INT64_MAX / 2};
  std::vector<std::unique_ptr<state_machine>> shards_;
};

} // namespace

int64_t total_after_restore(const std::vector<std::string>& backups, uint64_t accounts) {
  restored_shards shards{backups};
  for (int rounds = 0; shards.deliver_some(); ++rounds)
    if (rounds == 10'000)
      throw violation{"the messages of a restored backup are never all delivered"};
  shards.check_no_dead_letters();
  int64_t total = 0;
  for (uint64_t number = 0; number < accounts; ++number)
    total += shards.cents_of(purse_name(number));
  return total;
}

} // namespace caucus::cluster_sim
