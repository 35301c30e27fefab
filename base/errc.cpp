#include "base/errc.hpp"

namespace caucus {

std::string_view to_string(errc code) noexcept {
  switch (code) {
    case errc::none: return "none";
    case errc::not_leader: return "not_leader";
    case errc::no_leader: return "no_leader";
    case errc::proposal_dropped: return "proposal_dropped";
    case errc::proposal_too_large: return "proposal_too_large";
    case errc::overwritten: return "overwritten";
    case errc::session_expired: return "session_expired";
    case errc::session_gap: return "session_gap";
    case errc::session_window: return "session_window";
    case errc::sessions_exhausted: return "sessions_exhausted";
    case errc::session_stale: return "session_stale";
    case errc::stopping: return "stopping";
    case errc::no_such_group: return "no_such_group";
    case errc::rejected_by_machine: return "rejected_by_machine";
    case errc::invalid_proposal: return "invalid_proposal";
    case errc::read_unconfirmed: return "read_unconfirmed";
    case errc::handing_over: return "handing_over";
    case errc::invalid_target: return "invalid_target";
    case errc::transfer_failed: return "transfer_failed";
    case errc::change_in_flight: return "change_in_flight";
    case errc::change_too_early: return "change_too_early";
    case errc::configuration_mismatch: return "configuration_mismatch";
    case errc::invalid_change: return "invalid_change";
    case errc::change_without_majority: return "change_without_majority";
    case errc::not_member: return "not_member";
    case errc::snapshot_failed: return "snapshot_failed";
    case errc::storage_full: return "storage_full";
    case errc::machine_busy: return "machine_busy";
    case errc::call_deferred: return "call_deferred";
    case errc::timeout: return "timeout";
    case errc::leadership_lost: return "leadership_lost";
    case errc::snapshot_passed: return "snapshot_passed";
    case errc::node_stopped: return "node_stopped";
    case errc::cancelled: return "cancelled";
    case errc::reply_lost: return "reply_lost";
    case errc::left_group: return "left_group";
    case errc::wal_io_failed: return "wal_io_failed";
    case errc::wal_corrupt: return "wal_corrupt";
    case errc::invariant_violated: return "invariant_violated";
    case errc::machine_failed: return "machine_failed";
    case errc::history_differs: return "history_differs";
    case errc::io_failed: return "io_failed";
    case errc::wal_truncated: return "wal_truncated";
    case errc::no_space: return "no_space";
    case errc::invalid_argument: return "invalid_argument";
    case errc::invalid_option: return "invalid_option";
    case errc::identity_mismatch: return "identity_mismatch";
    case errc::in_use: return "in_use";
    case errc::not_found: return "not_found";
    case errc::version_mismatch: return "version_mismatch";
    case errc::malformed: return "malformed";
    case errc::unreachable: return "unreachable";
    case errc::already_exists: return "already_exists";
  }
  return "unknown_code";
}

std::optional<errc> parse_errc(std::string_view name) noexcept {
  for (unsigned number = 1; number <= UINT8_MAX; ++number)
    if (to_string(static_cast<errc>(number)) == name)
      return static_cast<errc>(number);
  return std::nullopt;
}

std::string_view explain(errc code) noexcept {
  switch (code) {
    case errc::not_leader: return "this node doesn't lead the group; ask the leader";
    case errc::no_leader:
      return "the group has no leader now; a majority of its members must run, not be quarantined, "
             "and reach one another";
    case errc::proposal_too_large:
      return "it is larger than proposal-bytes-max; send less at once, or raise that on all nodes";
    case errc::proposal_dropped: return "too much is waiting already; try again later";
    case errc::overwritten: return "the leader was replaced before a majority stored it; try again";
    case errc::session_expired: return "the session has expired or was closed; open another one";
    case errc::session_gap: return "an earlier command of the session is missing; send it first";
    case errc::session_window:
      return "too many commands of the session are unanswered; take their answers first";
    case errc::sessions_exhausted:
      return "as many sessions are open as the group allows: wait until one expires, close some, "
             "or restart the nodes with a larger --sessions-max";
    case errc::stopping: return "the node or the group is stopping; ask another node";
    case errc::read_unconfirmed: return "no majority confirmed the leader in time; try again";
    case errc::handing_over: return "the leader is handing over to another; try again";
    case errc::transfer_failed:
      return "the other node didn't take over in time, but may still do so; check it and its disk, "
             "then try again";
    case errc::not_member:
      return "this node isn't a member of the group; add it to the group, or ask a member";
    case errc::storage_full: return "the node's disk is full; free some of it or ask another node";
    case errc::call_deferred:
    case errc::machine_busy: return "the group accepts no commands for now; try again later";
    case errc::timeout:
      return "the deadline passed before it was decided; it may still be executed";
    case errc::leadership_lost:
      return "the leader was lost before it answered; it may have been executed";
    case errc::node_stopped: return "the node stopped before it was decided; it may be executed";
    case errc::snapshot_passed:
      return "a snapshot replaced the part of the log that held the answer; it may be executed";
    case errc::reply_lost: return "it was decided, but its answer is no longer known";
    case errc::left_group:
      return "the node left the group before it was decided; it may be executed";
    default: return "";
  }
}

} // namespace caucus
