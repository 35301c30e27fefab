#pragma once

#include "base/result.hpp"
#include "membership/configuration.hpp"

#include <memory>
#include <string>
#include <tuple>
#include <vector>

namespace caucus {

/// Why a replica has stopped. Advice follows from `code` and `is_of_command`, never from `text`.
struct replica_fault {
  errc code = errc::none;
  bool is_of_command = false; ///< A handler threw, and will throw again on every replica.
  std::string text{};

  static replica_fault of(const error& reason, bool is_of_command = false) {
    constexpr size_t text_bytes_max = 1024; // A handler may throw any text.
    const auto text = reason.code == errc::machine_failed ? reason.what : to_string(reason);
    return {reason.code, is_of_command, text.substr(0, text_bytes_max)};
  }

  friend bool operator==(const replica_fault&, const replica_fault&) = default;
};

/// What a replica reports about itself. It changes rarely, and not at all while the group sleeps.
struct replica_facts {
  /// The facts that a healthy replica doesn't have.
  struct trouble {
    replica_fault fault{};         ///< A text without a code says how the replica's state differs.
    std::vector<node_id> silent{}; ///< Leader: the members that don't answer.
    std::vector<node_id> behind{}; ///< Leader: those that lack what was committed a while ago.

    friend bool operator==(const trouble&, const trouble&) = default;
  };

  uint64_t generation = 0;
  uint64_t term = 0;
  node_id leader{};           ///< 0: it knows none.
  uint64_t configuration = 0; ///< The number of `members`.
  membership::configuration_ptr members{};
  std::shared_ptr<const trouble> troubles{}; ///< Null if there are none.
  bool is_open = false;                      ///< Otherwise it is only on disk.
  bool has_entries = false;
  bool has_vote = false;     ///< False while it may have forgotten one.
  bool has_state = true;     ///< False while its snapshots are damaged.
  bool is_replaying = false; ///< It is loading a snapshot, or executing its log again.
  bool is_configuration_committed = false;

  [[nodiscard]] const trouble& get_troubles() const {
    static const trouble none;
    return troubles ? *troubles : none;
  }
  [[nodiscard]] bool has_failed() const { return get_troubles().fault.code != errc::none; }
  [[nodiscard]] bool is_differing() const {
    return !has_failed() && !get_troubles().fault.text.empty();
  }

  friend bool operator==(const replica_facts& a, const replica_facts& b) {
    const auto plain = [](const replica_facts& x) {
      return std::tie(x.generation, x.term, x.leader, x.configuration, x.members, x.is_open,
                      x.has_entries, x.has_vote, x.has_state, x.is_replaying,
                      x.is_configuration_committed);
    };
    return plain(a) == plain(b) && a.get_troubles() == b.get_troubles();
  }
};

} // namespace caucus
