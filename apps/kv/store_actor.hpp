#pragma once

// The store as a replicated actor. The rest of the program connects clients to this actor.

#include "apps/kv/state_copy.hpp"
#include "apps/kv/store_messages.hpp"

#include <caucus/effects.hpp>
#include <caucus/replicated.hpp>

#include <map>

CAF_BEGIN_TYPE_ID_BLOCK(kv, caf::first_custom_type_id)
CAF_ADD_TYPE_ID(kv, (kv::range_query))
CAF_ADD_TYPE_ID(kv, (kv::range_answer))
CAF_ADD_TYPE_ID(kv, (kv::put_request))
CAF_ADD_TYPE_ID(kv, (kv::put_answer))
CAF_ADD_TYPE_ID(kv, (kv::erase_request))
CAF_ADD_TYPE_ID(kv, (kv::erase_answer))
CAF_ADD_TYPE_ID(kv, (kv::transaction))
CAF_ADD_TYPE_ID(kv, (kv::transaction_answer))
CAF_ADD_TYPE_ID(kv, (kv::lease_answer))
CAF_ADD_TYPE_ID(kv, (kv::leases_answer))
CAF_ADD_TYPE_ID(kv, (kv::store_limits))
CAF_ADD_TYPE_ID(kv, (kv::changes_answer))
CAF_ADD_TYPE_ID(kv, (kv::store_about))
CAF_ADD_ATOM(kv, kv, compact_atom, "compact")
CAF_ADD_ATOM(kv, kv, grant_atom, "grant")
CAF_ADD_ATOM(kv, kv, revoke_atom, "revoke")
CAF_ADD_ATOM(kv, kv, renew_atom, "renew")
CAF_ADD_ATOM(kv, kv, lease_atom, "lease")
CAF_ADD_ATOM(kv, kv, leases_atom, "leases")
CAF_ADD_ATOM(kv, kv, changes_atom, "changes")
CAF_ADD_ATOM(kv, kv, tidy_atom, "tidy")
CAF_ADD_ATOM(kv, kv, about_atom, "about")
CAF_ADD_ATOM(kv, kv, announce_atom, "announce")
CAF_ADD_TYPE_ID(kv, (kv::adopt_rules))
CAF_ADD_ATOM(kv, kv, within_atom, "within")
CAF_ADD_TYPE_ID(kv, (kv::credentials))
CAF_ADD_TYPE_ID(kv, (kv::access_change))
CAF_ADD_TYPE_ID(kv, (kv::access_query))
CAF_ADD_TYPE_ID(kv, (kv::access_answer))
CAF_ADD_TYPE_ID(kv, (kv::login_request))
CAF_ADD_TYPE_ID(kv, (kv::change_answer))
CAF_ADD_TYPE_ID(kv, (kv::alarm_change))
CAF_ADD_TYPE_ID(kv, (kv::member_record))
CAF_ADD_ATOM(kv, kv, rules_3_atom, "rules_3")
CAF_ADD_ATOM(kv, kv, token_atom, "token")
CAF_ADD_ATOM(kv, kv, forget_atom, "forget")
CAF_ADD_ATOM(kv, kv, retain_atom, "retain")
CAF_ADD_ATOM(kv, kv, copy_atom, "copy")
CAF_END_TYPE_ID_BLOCK(kv)

namespace kv {

using store_actor = caucus::interface<
  caf::result<range_answer>(range_query), caf::result<put_answer>(put_request),
  caf::result<erase_answer>(erase_request), caf::result<transaction_answer>(transaction),
  caf::result<lease_answer>(compact_atom, int64_t),
  // The lease's id (0 lets the store choose) and its TTL in seconds.
  caf::result<lease_answer>(grant_atom, int64_t, int64_t),
  caf::result<lease_answer>(revoke_atom, int64_t), caf::result<lease_answer>(renew_atom, int64_t),
  caf::result<lease_answer>(lease_atom, int64_t), caf::result<leases_answer>(leases_atom),
  caf::result<changes_answer>(changes_atom, int64_t), caf::result<void>(store_limits),
  caf::result<void>(tidy_atom), caf::result<store_about>(about_atom),
  caf::result<void>(announce_atom, uint64_t, std::string), // A node's id and its client address.
  caf::result<void>(adopt_rules),
  // Variants of the requests above that are refused if the answer exceeds the given number of
  // bytes. For `lease_atom`, a limit of 0 omits the lease's keys.
  caf::result<range_answer>(within_atom, uint64_t, range_query),
  caf::result<leases_answer>(within_atom, uint64_t, leases_atom),
  caf::result<put_answer>(within_atom, uint64_t, put_request),
  caf::result<erase_answer>(within_atom, uint64_t, erase_request),
  caf::result<transaction_answer>(within_atom, uint64_t, transaction),
  caf::result<lease_answer>(within_atom, uint64_t, lease_atom, int64_t),
  // Switches to version 3 of the rules. Until then, users, alarms and member records can't change.
  caf::result<void>(rules_3_atom),
  // Variants for a client with credentials. The requests above are those of an anonymous client.
  caf::result<range_answer>(credentials, within_atom, uint64_t, range_query),
  caf::result<leases_answer>(credentials, within_atom, uint64_t, leases_atom),
  caf::result<put_answer>(credentials, within_atom, uint64_t, put_request),
  caf::result<erase_answer>(credentials, within_atom, uint64_t, erase_request),
  caf::result<transaction_answer>(credentials, within_atom, uint64_t, transaction),
  caf::result<lease_answer>(credentials, within_atom, uint64_t, lease_atom, int64_t),
  caf::result<lease_answer>(credentials, compact_atom, int64_t),
  caf::result<lease_answer>(credentials, grant_atom, int64_t, int64_t),
  caf::result<lease_answer>(credentials, revoke_atom, int64_t),
  caf::result<lease_answer>(credentials, renew_atom, int64_t),
  // Users, roles and alarms.
  caf::result<access_answer>(credentials, access_query),
  caf::result<change_answer>(credentials, access_change), caf::result<change_answer>(login_request),
  caf::result<change_answer>(credentials, alarm_change),
  // Renews a token: its digest, and its new lifetime in milliseconds.
  caf::result<void>(token_atom, std::string, int64_t),
  // Replace and remove a member's record.
  caf::result<change_answer>(member_record), caf::result<change_answer>(forget_atom, uint64_t),
  // Sets `store_about::history_revisions`.
  caf::result<void>(retain_atom, int64_t),
  // Changes from a revision on, with the access rules if they are newer than the given generation.
  caf::result<changes_answer>(changes_atom, int64_t, uint64_t),
  // Delivers a copy of the state to the `state_copy_ticket` with this number.
  caf::result<change_answer>(copy_atom, uint64_t)>;

/// The replicated actor's state and handlers: the store, its users and limits, and the timer that
/// expires leases and tokens and prunes the history.
class store_state {
public:
  store_state() { content_.set_bytes_max(limits_.bytes_max); }
  /// The state of a new cluster that takes over another store's data. Unlike a restored backup, it
  /// goes on with the next revision. The time of its leases and its history begins with its first
  /// leader.
  store_state(store content, access_rules access, const store_limits& limits);

  // Anonymous clients.
  range_answer operator()(const range_query& request) const {
    return (*this)(within_atom_v, UINT64_MAX, request);
  }
  put_answer operator()(caucus::effects& effects, put_request request) {
    return (*this)(effects, within_atom_v, UINT64_MAX, std::move(request));
  }
  erase_answer operator()(caucus::effects& effects, const erase_request& request) {
    return (*this)(effects, within_atom_v, UINT64_MAX, request);
  }
  transaction_answer operator()(caucus::effects& effects, transaction request) {
    return (*this)(effects, within_atom_v, UINT64_MAX, std::move(request));
  }
  lease_answer operator()(const caucus::context& context, lease_atom, int64_t id) {
    return (*this)(context, within_atom_v, UINT64_MAX, lease_atom_v, id);
  }
  leases_answer operator()(leases_atom) const {
    return (*this)(within_atom_v, UINT64_MAX, leases_atom_v);
  }
  range_answer operator()(within_atom, uint64_t bytes, const range_query& request) const {
    return (*this)(credentials{}, within_atom_v, bytes, request);
  }
  put_answer operator()(caucus::effects& effects, within_atom, uint64_t bytes,
                        put_request request) {
    return (*this)(effects, credentials{}, within_atom_v, bytes, std::move(request));
  }
  erase_answer operator()(caucus::effects& effects, within_atom, uint64_t bytes,
                          const erase_request& request) {
    return (*this)(effects, credentials{}, within_atom_v, bytes, request);
  }
  transaction_answer operator()(caucus::effects& effects, within_atom, uint64_t bytes,
                                transaction request) {
    return (*this)(effects, credentials{}, within_atom_v, bytes, std::move(request));
  }
  lease_answer operator()(const caucus::context& context, within_atom, uint64_t bytes, lease_atom,
                          int64_t id) {
    return (*this)(context, credentials{}, within_atom_v, bytes, lease_atom_v, id);
  }
  leases_answer operator()(within_atom, uint64_t bytes, leases_atom) const {
    return (*this)(credentials{}, within_atom_v, bytes, leases_atom_v);
  }
  lease_answer operator()(caucus::effects& effects, compact_atom, int64_t revision) {
    return (*this)(effects, credentials{}, compact_atom_v, revision);
  }
  lease_answer operator()(caucus::effects& effects, grant_atom, int64_t id, int64_t ttl_s) {
    return (*this)(effects, credentials{}, grant_atom_v, id, ttl_s);
  }
  lease_answer operator()(const caucus::context& context, revoke_atom, int64_t id) {
    return (*this)(context, credentials{}, revoke_atom_v, id);
  }
  lease_answer operator()(const caucus::context& context, renew_atom, int64_t id) {
    return (*this)(context, credentials{}, renew_atom_v, id);
  }

  // store_actor_keys.cpp: keys and leases.
  range_answer operator()(const credentials& caller, within_atom, uint64_t bytes,
                          const range_query& request) const;
  put_answer operator()(caucus::effects& effects, const credentials& caller, within_atom,
                        uint64_t bytes, put_request request);
  erase_answer operator()(caucus::effects& effects, const credentials& caller, within_atom,
                          uint64_t bytes, const erase_request& request);
  transaction_answer operator()(caucus::effects& effects, const credentials& caller, within_atom,
                                uint64_t bytes, transaction request);
  lease_answer operator()(caucus::effects& effects, const credentials& caller, compact_atom,
                          int64_t revision);
  lease_answer operator()(caucus::effects& effects, const credentials& caller, grant_atom,
                          int64_t id, int64_t ttl_s);
  lease_answer operator()(const caucus::context& context, const credentials& caller, revoke_atom,
                          int64_t id);
  lease_answer operator()(const caucus::context& context, const credentials& caller, renew_atom,
                          int64_t id);
  /// This read is a command, because only commands know the log's time.
  lease_answer operator()(const caucus::context& context, const credentials& caller, within_atom,
                          uint64_t bytes, lease_atom, int64_t id);
  leases_answer operator()(const credentials& caller, within_atom, uint64_t bytes,
                           leases_atom) const;
  /// Includes the access rules.
  changes_answer operator()(changes_atom, int64_t first_revision) const {
    return (*this)(changes_atom_v, first_revision, uint64_t{0});
  }
  changes_answer operator()(changes_atom, int64_t first_revision, uint64_t known_generation) const;

  // store_actor_access.cpp: users, tokens and alarms.
  access_answer operator()(const credentials& caller, const access_query& query) const;
  change_answer operator()(const credentials& caller, const access_change& change);
  change_answer operator()(caucus::effects& effects, const login_request& request);
  void operator()(const caucus::context& context, token_atom, const std::string& digest,
                  int64_t lifetime_ms);
  change_answer operator()(const credentials& caller, const alarm_change& change);

  // store_actor.cpp: the requests of the nodes themselves.
  void operator()(caucus::effects& effects, const store_limits& limits);
  void operator()(caucus::effects& effects, retain_atom, int64_t revisions);
  void operator()(caucus::effects& effects, const adopt_rules& rules);
  void operator()(rules_3_atom) { has_rules_3_ = content_.has_rules_2(); }
  void operator()(caucus::effects& effects, tidy_atom);
  store_about operator()(about_atom) const;
  change_answer operator()(copy_atom, uint64_t ticket) const;
  void operator()(announce_atom, uint64_t node, std::string address);
  change_answer operator()(member_record member);
  change_answer operator()(forget_atom, uint64_t node);

  /// Returns a summary in JSON for the group's status.
  [[nodiscard]] std::string describe() const;

  template <class F>
  friend auto inspect(F& f, store_state& x) {
    using caucus::field;
    using caucus::since;
    const std::tuple first_fields{
      field("content", x.content_),     field("limits", x.limits_),
      field("timer", x.timer_),         field("timer_ms", x.timer_ms_),
      field("addresses", x.addresses_), field("last_lease", x.last_lease_)};
    const auto identity = since<2>("identity", x.identity_);
    const auto last_pruned = since<2>("forgot_ms", x.last_pruned_ms_);
    if (!F::is_loading && !x.has_rules_3_)
      return caucus::versioned_when<2>(f, "store_state", x.content_.has_rules_2(), first_fields,
                                       identity, last_pruned);
    return caucus::versioned_when<3>(
      f, "store_state", true, first_fields, identity, last_pruned,
      since<3>("has_rules_3", x.has_rules_3_), since<3>("access", x.access_),
      since<3>("members", x.members_), since<3>("alarms", x.alarms_),
      since<3>("history_revisions", x.history_revisions_), since<3>("imported_ms", x.imported_ms_));
  }

private:
  /// The value of `imported_ms_` until the new cluster has had a leader.
  static constexpr int64_t import_pending = INT64_MAX;

  enum class prune_cause : uint8_t { write, timer, compaction, new_limits };

  static command_time time_of(const caucus::context& context);
  /// Returns why the caller may not make this request, or why no key can be used at all.
  template <class Request>
  [[nodiscard]] store_error admit(const credentials& caller, const Request& request) const;
  /// What counts against `store_limits::bytes_max`.
  [[nodiscard]] uint64_t used_bytes() const noexcept {
    return content_.bytes()
           + (limits_.counts_history() ? content_.keys().history_quota_bytes() : 0);
  }
  [[nodiscard]] bool has_alarm(alarm_type type) const;
  [[nodiscard]] change_answer outcome_of(store_error error) const {
    return {error, content_.keys().revision()};
  }
  /// Prunes a few revisions of the history, or many for the timer and a compaction. The timer
  /// prunes the rest.
  void prune_history(caucus::effects& effects, prune_cause cause);
  /// Schedules the timer for this log time, unless it is already due earlier.
  void set_timer(caucus::effects& effects, std::optional<int64_t> due_ms);
  [[nodiscard]] lease_answer lease_status(int64_t id, store_error error = store_error::none) const;

  store content_;
  store_limits limits_;
  uint64_t timer_ = 0;
  int64_t timer_ms_ = 0; ///< When the timer is due, or 0 if it isn't set.
  std::map<uint64_t, std::string> addresses_;
  int64_t last_lease_ = 0; ///< The last lease id that the store generated.
  store_identity identity_;
  /// When a revision was last pruned. Not set under version 1 of the rules.
  int64_t last_pruned_ms_ = 0;

  // Version 3 of the rules.
  bool has_rules_3_ = false;
  access_control access_;
  std::map<uint64_t, member_record> members_;
  std::vector<raised_alarm> alarms_;
  int64_t history_revisions_ = 0;
  /// The log time that stands for the age of imported revisions, or 0 if there was no import.
  int64_t imported_ms_ = 0;
};

inline auto make_store() { return caucus::replicated<store_actor, store_state>().by_class(); }

} // namespace kv
