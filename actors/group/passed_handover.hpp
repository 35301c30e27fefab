#pragma once

#include "actors/interfaces/interfaces.hpp"
#include "actors/reports/legacy_words.hpp"
#include "membership/change_request.hpp"
#include "raft/entry.hpp"

#include <optional>

namespace caucus {

/// A wish for another leader on its one hop from the node that was asked to the leader. It travels
/// as a change of members that changes nobody, with flags that no other one has.
struct passed_handover {
  node_id target; ///< 0: whom the leader finds best.
  bool is_step_down = false;
  // What the asked node knew then:
  term_t term{};
  node_id leader{};
  int64_t deadline_ns = 0; ///< Of who asked.

  [[nodiscard]] membership::change_request to_request() const {
    return {.changes = {},
            .expected_id = index_t{target.value()},
            .mode = is_step_down ? membership::change_mode::simple : membership::change_mode::joint,
            .even_if_behind = true};
  }
  static std::optional<passed_handover> read(const raft::command& forwarded) {
    if (forwarded.kind != raft::entry_kind::configuration)
      return std::nullopt;
    const auto x = membership::decode_change_request(forwarded.payload.span());
    if (!x || !x->changes.empty() || !x->even_if_behind || !x->expected_id
        || x->mode == membership::change_mode::automatic)
      return std::nullopt;
    return passed_handover{.target = node_id{x->expected_id->value()},
                           .is_step_down = x->mode == membership::change_mode::simple};
  }

  /// What the asked node may tell, now that `leader` leads in `now`: nothing yet, whether another
  /// has taken over as it was wished, or not.
  [[nodiscard]] std::optional<bool> judge(term_t now, node_id leads) const {
    if (leads == node_id{} || (now == term && leads != target))
      return std::nullopt;
    return is_step_down || (target == node_id{} ? leads != leader : leads == target);
  }
};

/// The leader's answer to it. That another leads the asked node hears as all do.
class passed_answer final : public batch_answer {
public:
  passed_answer(transport_actor sender, group_id group, node_id to, request_id request)
    : batch_answer{{}, 0}, sender_{std::move(sender)}, group_{group}, to_{to}, request_{request} {}

  void set(size_t /*position*/, outcome result, spelling::run_queue* /*waker*/) override {
    if (result.reason == errc::timeout)
      result =
        failed_outcome(errc::transfer_failed, std::string{legacy_words::transfer_may_still_happen});
    if (result.kind != outcome_kind::not_executed)
      return;
    raft::forward_reply reply{.request = request_,
                              .refused = result.reason,
                              .leader = node_id{result.leader},
                              .detail = std::move(result.detail)};
    caf::anon_send(sender_, transport_send{group_, {{to_, std::move(reply)}}});
  }

private:
  transport_actor sender_;
  group_id group_;
  node_id to_;
  request_id request_;
};

} // namespace caucus
