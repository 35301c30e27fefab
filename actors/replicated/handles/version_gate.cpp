#include "actors/replicated/handles/version_gate.hpp"

#include "actors/call/envelope.hpp"
#include "actors/interfaces/caller.hpp"
#include "actors/messaging/formats.hpp"
#include "actors/modules/mail/commands.hpp"
#include "actors/modules/versions/conversion.hpp"

namespace caucus {

bool version_gate::holds_query(const shared_bytes& query) const {
  const auto call = is_open() ? std::nullopt : call_envelope::parse(query.view());
  return call && version_->holds_query(call->message);
}

bool version_gate::holds_delivery(const shared_bytes& command) const noexcept {
  if (!version_ || !is_own(command, commands::deliver))
    return false;
  try { // The application's `inspect`.
    const auto terms = version_->in_force();
    const auto delivery = body_of<messaging::delivery>(command.view());
    return std::ranges::any_of(delivery.messages, [&](const messaging::envelope& x) {
      const auto& content = x.message.content;
      const auto* row = find_row(rows_, handlers::hash_of(content.name));
      if (row == nullptr || x.is_unreadable)
        return false;
      // The sender may be a group of the same program that has switched a moment earlier.
      return terms->takes(row->id) ? terms->are_newer(*row, content.arguments)
                                   : !version_->has_older_node();
    });
  } catch (...) {
    return false;
  }
}

void version_gate::convert(std::span<command> commands) const {
  if (is_open())
    return;
  const auto terms = version_->in_force();
  for (auto& x : commands)
    if (auto older = convert_request(rows_, x.payload.view(), terms->scope.limits))
      x.payload = *std::move(older);
}

const error& version_gate::obstacle_or(const error& other) const {
  static const error no_version{
    errc::proposal_dropped,
    "the cluster hasn't recorded the actor's first version; for that, all nodes must be running "
    "(see caucus kinds)"};
  return version_ && version_->awaits_first_record() && version_->agreed()->id == 0 ? no_version
                                                                                    : other;
}

outcome version_gate::refusal_for_now() const {
  static const error stalled{errc::no_leader, "the group isn't serving requests (see caucus why)"};
  static const error switching{
    errc::proposal_dropped,
    "the group is checking or switching the version of its program (see caucus kinds)"};
  const auto& why = obstacle_or(version_->is_stalled() ? stalled : switching);
  return failed_outcome(why.code, why.what);
}

} // namespace caucus
