#pragma once

#include "actors/upgrades/layout.hpp"
#include "actors/upgrades/upgrade_rule.hpp"
#include "actors/upgrades/version_terms.hpp"
#include "base/result.hpp"

#include <atomic>
#include <mutex>

namespace caucus::upgrades {

class group_version;

/// The name under which the version of an actor from `spawn_replicated` is decided. That of a kind
/// is the kind itself.
inline std::string own_actor_key(const std::string& group) { return "_/" + group; }
inline bool is_own_actor_key(std::string_view key) { return key.starts_with("_/"); }

/// What a node tells the others about one kind.
struct program_report {
  std::string key{};
  std::optional<program_schema> program{}; ///< Nothing: the node doesn't run it.
  version_record agreed{};
};

template <class F>
auto inspect(F& f, program_report& x) {
  return f(x.key, x.program, x.agreed);
}

/// Asks a node for the reports that have changed.
struct program_query {
  uint64_t process = 0; ///< Of the last answer. Another process answers with all reports.
  uint64_t after_revision = 0;
};

template <class F>
auto inspect(F& f, program_query& x) {
  return f(x.process, x.after_revision);
}

struct program_page {
  uint64_t process = 0;
  uint64_t revision = 0;
  bool has_more = false;
  bool defers = false;
  std::vector<program_report> reports{};
  std::map<std::string, uint64_t>
    unswitched{}; ///< Replicas on that node, by key; at most 256 keys.
};

template <class F>
auto inspect(F& f, program_page& x) {
  return f(x.process, x.revision, x.has_more, x.defers, x.reports, x.unswitched);
}

/// For each kind and own actor: this node's program, and the version that the cluster has agreed
/// on. The `upgrade_coordinator` exchanges both with the other nodes. Thread-safe.
class program_registry : public std::enable_shared_from_this<program_registry> {
public:
  using schema_ptr = std::shared_ptr<const program_schema>;

  /// What is derived once from the handlers of this node's program.
  struct own_program {
    schema_ptr schema;
    type_versions used_types;
    program_layout layout;
    layout_ptr encoded_layout;
  };
  using own_program_ptr = std::shared_ptr<const own_program>;

  struct setup {
    uint64_t process = 0; ///< Random.
    bool defers = false;
    /// Wakes the coordinator, for one group if that is named. Called on any thread. Null: nobody
    /// decides, so nothing waits for a decision.
    std::function<void(const std::string& group)> on_demand{};
    std::set<std::string> accepted_changes{};
  };
  /// One key, at one moment.
  struct status {
    std::string key;
    schema_ptr program; ///< Null: this node doesn't run it.
    terms_ptr agreed;
    bool has_dropped = false;        ///< A handler has asked for a message that is too new.
    uint32_t unreadable_version = 0; ///< A group has data of this version, too new for the program.
    own_program_ptr own{};           ///< Null like `program`.
    layout_ptr recorded_layout{};    ///< Null if none is known.
    bool has_discarded = false;      ///< A handler has written to a field that is too new.
    std::string unproven{};          ///< See `set_unproven`.
    bool has_waiting_calls = false;  ///< A named actor's call has waited for the switch.
  };

  explicit program_registry(setup how) : how_{std::move(how)} {}

  /// This node's program runs the key's groups. Refused if it is older than the agreed version, or
  /// would misread their data. A state that keeps itself has no versions.
  result<void> enter(const std::string& key, const handler_table& table);
  /// For a replica that is being opened. Null if the key wasn't entered.
  std::shared_ptr<group_version> open(const std::string& key, const std::string& group);
  /// For a machine without a node.
  static std::shared_ptr<group_version> open_alone(const handler_table& table);

  /// Merges a decision into what this node knows.
  void adopt(const std::string& key, const version_record& record);
  /// `may_wait`: commands go on waiting for a verdict that isn't certain.
  void take_verdict(const std::string& key, const upgrade_verdict& x, bool may_wait);
  void set_unswitched(std::map<std::string, uint64_t> counts);
  /// While `reason` isn't empty, the node's replicas haven't shown that they can run its new
  /// program. Other nodes aren't told of that program meanwhile, so that none of them decides on
  /// the switch.
  void set_unproven(const std::string& key, std::string reason);
  /// The layout with which this node has stored the key's data.
  void adopt_layout(const std::string& key, layout_ptr layout);

  [[nodiscard]] program_page answer(const program_query& x) const;
  [[nodiscard]] std::optional<status> find(const std::string& key) const;
  [[nodiscard]] std::vector<status> all() const;
  /// The keys whose program on this node isn't the agreed one. A kind needs no first record
  /// before it has a group here.
  [[nodiscard]] std::vector<status> undecided() const;
  [[nodiscard]] bool has_undecided() const;
  /// The groups that were opened, or whose key has got another record, since the last call.
  std::vector<std::weak_ptr<group_version>> take_changed_groups();
  /// The shards whose calls wouldn't have to wait if the old program led them.
  std::vector<std::weak_ptr<group_version>> take_groups_for_old_leaders();
  /// Counts the changes of agreed records and of recorded layouts.
  [[nodiscard]] uint64_t changes() const noexcept { return changes_; }
  /// Counts those that end the way back to an earlier program.
  [[nodiscard]] uint64_t switches() const noexcept { return switches_; }

  /// What a program that is too old is told. Empty if it can run the record.
  static std::string describe_refusal(const std::string& key, const own_program& own,
                                      const version_record& record);

private:
  friend group_version;

  struct entry {
    std::string key;
    own_program_ptr own; ///< Null until this node's program has entered the key.
    layout_ptr recorded_layout;
    std::string unproven;
    handler_table table;
    terms_ptr agreed = std::make_shared<version_terms>();
    uint64_t revision = 0;
    uint32_t unreadable_version = 0;
    std::vector<std::weak_ptr<group_version>> groups;
    // Read without the lock, on the path of commands.
    std::atomic<uint64_t> agreed_id{0};
    std::atomic<bool> is_limited{false};  ///< The program isn't the agreed one.
    std::atomic<bool> is_deciding{false}; ///< Commands wait for a verdict.
    std::atomic<bool> has_older_node{false};
    std::atomic<bool> has_dropped{false};
    std::atomic<bool> has_discarded{false};
    std::atomic<bool> has_waiting_calls{false};
  };

  [[nodiscard]] result<void> check_layout(const std::string& key, const own_program& own,
                                          std::string_view recorded) const;

  // These hold the lock.
  void note_report_changed(entry& x);
  entry& entry_of(const std::string& key);
  void set_agreed(entry& x, version_record record);
  void adopt(entry& x, const version_record& record);
  static status status_of(const entry& x);

  const setup how_;
  std::atomic<uint64_t> changes_{0};
  std::atomic<uint64_t> switches_{0};
  mutable std::mutex mutex_; ///< Guards what follows. Entries are never removed.
  std::map<std::string, entry> entries_;
  std::map<uint64_t, const entry*> by_revision_;
  std::set<std::string> undecided_;
  /// By the first row and the declared version, because thousands of own actors may have one type.
  std::map<std::pair<const handler_row*, uint32_t>, own_program_ptr> own_programs_;
  std::vector<std::weak_ptr<group_version>> changed_groups_;
  std::vector<std::weak_ptr<group_version>> groups_for_old_leaders_;
  std::map<std::string, uint64_t> unswitched_;
  uint64_t revision_ = 0;
};

} // namespace caucus::upgrades
