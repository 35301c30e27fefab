#pragma once

#include "actors/data/change_feed.hpp"
#include "actors/data/import_runs.hpp"
#include "actors/data/index_table.hpp"
#include "actors/named/shard_exporter.hpp"
#include "actors/replicated/machine/actor_machine.hpp"
#include "actors/shards/shard_names.hpp"

#include <set>

namespace caucus {

/// Runs the named actors of one shard. An actor's state is its bytes in the table: each call loads
/// an object from them, and a command stores it again (ADR 0038). So an exception or a refusal
/// leaves nothing behind, and what a replica has in memory can't influence a result.
class shard_machine : public actor_machine {
public:
  /// Throws unless `group` is the name of a shard.
  shard_machine(const handler_table& table, machine_listener tells, const std::string& group);

  [[nodiscard]] uint64_t digest() const override;
  [[nodiscard]] std::string describe() const override;
  [[nodiscard]] std::unique_ptr<snapshot_view> take_view() const override;
  result<void> restore(snapshot_source& from) override;
  [[nodiscard]] bool is_disk_bound() const noexcept override {
    return messages_->table().is_disk_bound();
  }
  void read_ahead(std::string_view request) const override;

protected:
  result<std::string> execute(const invocation& x) override;
  [[nodiscard]] std::string evaluate(const invocation& x) const override;
  [[nodiscard]] std::optional<std::string> stored_state(std::string_view actor) const override;
  void on_version_change() override;
  apply_result apply_data(std::string_view command) override;
  int64_t add_to_agenda(agenda& due, const agenda_query& asked) const override;
  [[nodiscard]] state_operations::pointer load(std::optional<std::string_view> stored) const;
  /// Is called for each changed state of a kind with collections, indexes or a feed. Returns
  /// whether its keys in the indexes may differ.
  virtual bool track_change(std::string_view /*actor*/,
                            const tables::record_table::value& /*before*/,
                            const tables::record_table::value& /*after*/) {
    return true;
  }

private:
  result<void> restore_records(snapshot_source& from);
  apply_result apply_request(std::string_view command) override;
  [[nodiscard]] apply_result answer_request(const shared_bytes& question) const override;
  [[nodiscard]] state_operations::pointer find_state(std::string_view actor) const override;
  [[nodiscard]] bool is_receiver(const handlers::addressed_message& x) const override;
  [[nodiscard]] std::optional<uint64_t> state_bytes(std::string_view actor) const override;
  [[nodiscard]] bool has_name(std::string_view actor) const override;
  result<void> erase_actor(const std::string& actor) override;
  void assign_effects(effects& asked, const std::string& actor) override;
  std::string forget_effect(uint64_t id) override;
  [[nodiscard]] uint64_t digest_format() const override { return format_history_; }
  void reset_new_fields(const type_versions& limits, bool is_first) override;

  /// `run_handler` within the limits for collections.
  [[nodiscard]] std::string run_limited(const invocation& x, void* state, effects& asked) const;
  /// Whether the outcome of a handler may become a part of the state.
  [[nodiscard]] result<void> admit(const invocation& x, effects& asked, size_t state_bytes) const;
  /// Adds the outcome of a handler to the replicated state.
  void commit(const invocation& x, const std::string& key,
              const tables::record_table::value& before, tables::record_table::value after,
              effects& asked, data::element_changes elements);
  void count_large_actors(size_t bytes_before, size_t bytes_after);
  void note_large_actor(std::string_view actor, size_t bytes);
  void store(const std::string& key, const tables::record_table::value& before,
             tables::record_table::value after);
  [[nodiscard]] std::string list_names(std::string_view request) const;

  // shard_machine_data.cpp
  [[nodiscard]] apply_result answer_data(std::string_view query) const override;
  /// Updates the collections, the indexes and the feed for a new state.
  void commit_data(std::string_view actor, const tables::record_table::value& before,
                   const tables::record_table::value& after, data::element_changes elements);
  [[nodiscard]] data::element_changes
  dropping_collections(const tables::record_table::value& stored) const;
  [[nodiscard]] data::index_table::entry_list
  index_entries(std::string_view actor, std::optional<std::string_view> stored) const;
  void publish_indexes();
  void maintain(const data::maintenance_step& step);
  [[nodiscard]] apply_result read_match(const data::match_query& query) const;
  [[nodiscard]] reply<data::shard_feed_page> read_feed(const data::feed_query& query) const;
  reply<data::import_counts> import_actors(data::import_batch batch);
  void install(const std::string& actor, const data::staged_actor& staged);
  /// Empty if the shard has used none of these.
  [[nodiscard]] std::string save_data() const;
  result<void> restore_data(std::string_view saved);

  struct data_parts {
    data_parts(tables::record_table& records, const handler_table& table)
      : reader{records, records.content()},
        elements{records, data_model::of(table)},
        indexes{records, data_model::of(table), reader},
        feed{records},
        imports{records, elements},
        exporter{records, table} {}

    data::element_reader reader;
    data::element_store elements;
    data::index_table indexes;
    data::change_feed feed;
    data::import_runs imports;
    shard_exporter exporter;
    int64_t next_step_ns = 0; ///< Paces the work in the background. It isn't replicated.
  };

  std::unique_ptr<data_parts> data_;
  std::string kind_;
  shard_id shard_;
  uint64_t actors_ = 0;
  uint64_t large_actors_ = 0; ///< Those above half of the limit for a state.
  int64_t next_large_actor_line_ns_ = 0;
  std::map<uint64_t, std::string> owners_;           ///< Of the effects, by their ids.
  std::set<std::pair<std::string, uint64_t>> owned_; ///< The same by actor.
  uint64_t format_;                                  ///< In which this program writes states.
  /// During an upgrade replicas write the same state in different formats, and those bytes stay.
  /// These two tell such replicas apart, so that they aren't compared.
  uint64_t written_format_ = 0;
  uint64_t format_history_ = 0;
};

/// Like `make_machine`.
machine_factory make_shard_machine(const handler_table& table, machine_listener tells,
                                   const std::string& group);

} // namespace caucus
