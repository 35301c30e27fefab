#include "actors/named/named_handle.hpp"

#include "actors/call/envelope.hpp"
#include "actors/shards/shard_names.hpp"
#include "caucus/named_actors.hpp"
#include "caucus/outcome_error.hpp"

namespace caucus {

caf::strong_actor_ptr make_named_handle(const std::shared_ptr<kind_client>& kind,
                                        std::string_view name) {
  if (const auto valid = check_actor_name(name); !valid)
    return named_handle::make(kind, {.objection = valid.reason().what});
  return named_handle::make(kind, {named_prefix(name), hash_actor_name(name)});
}

caf::strong_actor_ptr named_handle::make(std::shared_ptr<kind_client> kind, target to) {
  auto& system = kind->system();
  return make_unscheduled<named_handle>(system, std::move(kind), std::move(to));
}

caf::strong_actor_ptr named_handle::reading(reading_terms terms) const {
  auto to = to_;
  to.terms = terms;
  return make(kind_, std::move(to));
}

void find_named_target(const std::shared_ptr<kind_client>& kind, std::string prefix, uint32_t hash,
                       const target_callback& done) {
  if (kind->is_ready())
    return done(actor_target{kind->shard_for(hash), std::move(prefix), hash});
  kind->when_ready([kind, prefix = std::move(prefix), hash, done](const result<void>& ready) {
    done(ready ? result{actor_target{kind->shard_for(hash), prefix, hash}} : ready.reason());
  });
}

void named_handle::find_target(const target_callback& done) const {
  if (to_.objection.empty())
    find_named_target(kind_, to_.prefix, to_.hash, done);
  else
    done(error{errc::invalid_proposal, to_.objection});
}

void named_handle::handle(caf::mailbox_element_ptr element, spelling::run_queue* /*host*/) {
  const auto* row =
    to_.only_row != nullptr ? to_.only_row : kind_->table().find(element->content());
  if (row == nullptr)
    return refuse_with(*element, caf::make_error(caf::sec::unexpected_message));
  if (!to_.objection.empty())
    return refuse_with(*element, make_response_error(errc::invalid_proposal, to_.objection));
  if (kind_->is_ready())
    return pass_on(*element, *row);
  kind_->when_ready([this, row, self = caf::strong_actor_ptr{ctrl()},
                     request = std::make_shared<caf::mailbox_element_ptr>(std::move(element))](
                      const result<void>& ready) {
    if (ready)
      pass_on(**request, *row);
    else
      refuse_with(**request, make_response_error(ready.reason().code, ready.reason().what));
  });
}

void named_handle::pass_on(caf::mailbox_element& request, const handler_row& row) {
  const auto shard = kind_->shard_for(to_.hash);
  static_cast<typed_handle*>(shard->get())->pass_on(request, row, to_.terms, to_.prefix, ctrl());
}

} // namespace caucus
