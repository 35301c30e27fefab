#include "actors/modules/effects/pending_effects.hpp"
#include "actors/modules/common/late_calls.hpp"

#include <nlohmann/json.hpp>

namespace caucus::modules {

pending_effects::pending_effects(machine_context& context, dead_letters& letters)
  : context_{context}, letters_{letters} {
  letters.resend_effect = [this](auto letter) { return resend(std::move(letter)); };
}

void pending_effects::declare(command_table& table) {
  constexpr size_t page_bytes = size_t{1} << 20;
  table.add_command<std::vector<uint64_t>>(commands::arrived, [this](const auto& ids) {
    for (const auto id : ids)
      remove(id);
  });
  table.add_command<found_actor>(commands::found, [this](auto x) {
    head.waiting.note_found(x.id, std::move(x.who));
    changed_.add(x.id);
  });
  table.add_command<abandoned_effects>(commands::abandon,
                                       [this](const auto& x) { return abandon(x); });
  table.add_query<uint64_t>(commands::effects_after,
                            [this](uint64_t id) { return head.waiting.after(id, page_bytes); });
}

void pending_effects::declare_copies(copy_table& table) {
  table.add_changes(
    heads::effects, [this] { return take_changes(); },
    [this](changes taken) { copy(std::move(taken)); });
}

std::optional<pending_effects::changes> pending_effects::take_changes() {
  const auto next_id = head.waiting.next_id();
  if (std::exchange(logged_next_id_, next_id) == next_id && changed_.is_empty())
    return std::nullopt;
  return changes{next_id, changed_.take([this](uint64_t id) {
                   const auto* found = head.waiting.find(id);
                   return found != nullptr ? std::optional{owned_effect{head.owners.at(id), *found}}
                                           : std::nullopt;
                 })};
}

void pending_effects::copy(changes taken) {
  auto& [next_id, items] = taken;
  std::vector<uint64_t> removed;
  bool has_late = false;
  for (auto& [id, item] : items) {
    const bool was_there = remove(id).has_value();
    if (!item) {
      removed.push_back(id);
      continue;
    }
    has_late = has_late || (!was_there && id < head.waiting.next_id());
    set_owner(id, item->actor);
    head.waiting.add(std::move(item->content));
  }
  head.waiting.skip_to(next_id);
  if (!items.empty() && context_.listener.on_effects)
    context_.listener.on_effects(removed);
  if (has_late && context_.listener.on_late_effects)
    context_.listener.on_late_effects();
}

std::optional<error> pending_effects::refusal_if_full() const {
  if (!head.waiting.is_full())
    return std::nullopt;
  return error{errc::machine_busy,
               "too many messages are waiting for actors that don't accept them, the first for "
                 + head.waiting.first_receiver()};
}

result<void> pending_effects::admit(const change_set& change) const {
  if (change.call.is_from_outside
      && std::ranges::contains(change.asked.asked(), effect::kind::send, &effect::kind))
    if (auto refused = refusal_if_full())
      return *std::move(refused);
  return {};
}

void pending_effects::take(effects& asked, std::string_view actor) {
  if (context_.shard && asked.changes_effects())
    assign(asked, std::string{actor});
  const bool has_changed = !asked.asked().empty() || !asked.cancelled().empty();
  head.waiting.take(asked);
  if (has_changed && context_.listener.on_effects)
    context_.listener.on_effects(asked.cancelled());
}

void pending_effects::assign(effects& asked, const std::string& actor) {
  for (const auto& x : asked.asked())
    set_owner(x.id, actor);
  auto& cancelled = asked.cancelled();
  std::erase_if(cancelled, [&](uint64_t id) { return !owned_.contains({actor, id}); });
  if (asked.is_erased()) {

    for (auto at = owned_.lower_bound({actor, 0}); at != owned_.end() && at->first == actor; ++at) {
      const auto id = at->second;
      const auto* older = head.waiting.find(id);
      const auto& one =
        older != nullptr ? *older : *std::ranges::lower_bound(asked.asked(), id, {}, &effect::id);
      if (one.kind != effect::kind::send)
        cancelled.push_back(id);
    }
  }
  for (const auto id : cancelled)
    forget_owner(id);
}

std::optional<pending_effects::owned_effect> pending_effects::remove(uint64_t id) {
  auto removed = head.waiting.remove(id);
  if (!removed)
    return std::nullopt;
  return owned_effect{forget_owner(id), *std::move(removed)};
}

void pending_effects::set_owner(uint64_t id, const std::string& actor) {
  head.owners.emplace(id, actor);
  owned_.emplace(actor, id);
  changed_.add(id);
}

std::string pending_effects::forget_owner(uint64_t id) {
  changed_.add(id);
  auto owner = head.owners.extract(id);
  if (!owner)
    return {};
  owned_.erase({owner.mapped(), id});
  return std::move(owner.mapped());
}

result<void> pending_effects::abandon(const abandoned_effects& x) {
  if (auto refused = context_.refusal_before_layout())
    return *std::move(refused);
  for (const auto id : x.ids) {
    auto removed = remove(id);
    if (!removed)
      continue;
    auto& [actor, sent] = *removed;
    auto letter = context_.to_itself(actor, {std::move(sent.message), std::move(sent.arguments)});
    letter.message.kind = messaging::ordinary_actor_kind;
    letter.message.name = std::move(sent.to);
    constexpr bool is_in_doubt = true; // An earlier leader may have sent it.
    letters_.add(std::move(letter), x.reason, is_in_doubt);
  }
  return {};
}

bool pending_effects::resend(messaging::envelope letter) {
  if (head.waiting.is_full())
    return false;
  effects asked{context_.now, head.waiting.next_id()};
  asked.add_encoded(effect::kind::send, std::move(letter.message.name), {},
                    std::move(letter.message.content));
  take(asked, letter.sender_name);
  return true;
}

void pending_effects::describe_actor(std::string_view /*actor*/, nlohmann::json& page) const {
  if (!context_.layout && !head.waiting.timer_ids().empty()) // The page lacks these timers.
    page["is_complete"] = false;
}

void pending_effects::on_restore() {
  if (context_.draft)
    head.waiting.skip_to(context_.late->first_free_effect_id());
  owned_.clear();
  for (const auto& [id, actor] : head.owners)
    owned_.emplace(actor, id);
  if (context_.listener.on_effects)
    context_.listener.on_effects({});
}

} // namespace caucus::modules
