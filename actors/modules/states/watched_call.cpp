#include "actors/modules/states/watched_call.hpp"

#include "actors/data/actor_loader.hpp"
#include "actors/modules/common/handler_run.hpp"

#include "actors/workers/worker.hpp"

namespace caucus::modules {

handler_result watched_call::execute() {
  const auto& call = input_.call;
  const auto* services = context_.listener.services.get();
  made_.state = load_actor(context_.program, input_.stored, &reader_, context_.type_limits());
  made_.owned = reader_.owned();
  reader_.set_stops_early(input_.is_in_draft);

  auto& watch = late_calls_->watch;
  if (!watch.is_armed || is_workflow(context_.program)) { // Their handlers are Caucus's own.
    call_handler();
    return std::move(made_);
  }

  const auto delay_ns =
    services != nullptr && services->probe ? services->probe->simulated_delay_ns(call.actor) : 0;
  const bool is_slow =
    delay_ns != 0 || (!late_calls_->is_empty() && late_calls_->is_known_as_slow(call));
  reader_.set_mutex(watch.mutex);
  watch.begin(*this);
  if (is_slow) {
    watch.detach(*this);
    worker::step_aside();
  }
  call_handler();
  if (watch.end(*this))
    return std::move(made_);

  const auto waited_ns = is_slow ? 0 : outcomes::handler_watch::patience_ns;
  late_calls_->finish(late_, std::move(made_),
                      watch.connected().now_ns() - detached_ns_ + waited_ns, delay_ns);
  throw outcomes::run_abandoned{};
}

void watched_call::call_handler() noexcept {
  has_lost_field = has_lost_result = false;
  try {
    const auto call = [this] {
      return run_handler(terms_.get(), input_.call, made_.state.get(), made_.asked);
    };
    made_.reply = has_collections_ ? reader_.limited(call) : call();
  } catch (const std::bad_alloc& why) { // From the log, only this replica would refuse the command.
    made_.thrown = input_.is_in_draft ? std::make_exception_ptr(std::runtime_error{why.what()})
                                      : std::current_exception();
  } catch (...) {
    made_.thrown = std::current_exception();
  }
  made_.loses_result = has_lost_result;
  if (has_lost_field && input_.is_in_draft)
    made_.asked.note_dropped();
}

void watched_call::on_detached() {
  late_ = late_calls_->add(input_, first_effect_id_);
  report_ = context_.report_late(input_.call.actor, input_.call.row->name);
  detached_ns_ = late_calls_->watch.connected().now_ns();
  reader_.freeze(elements_);
}

} // namespace caucus::modules
