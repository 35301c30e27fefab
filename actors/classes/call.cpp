#include "actors/call/visitor.hpp"
#include "actors/classes/definition.hpp"

namespace caucus {

namespace {

constexpr size_t timer_name_bytes_max = 1024;

void add_naming(effects& out, handlers::timer_naming naming) {
  // A longer name from before this limit can still be cancelled.
  if (out.is_limited() && naming.id != 0 && naming.name.size() > timer_name_bytes_max)
    throw std::length_error{"a timer's name has at most " + std::to_string(timer_name_bytes_max)
                            + " bytes"};
  out.count(naming.id == 0 ? 1 : 0, naming.name.size());
  out.timer_namings().push_back(std::move(naming));
}

} // namespace

bool classes::loses_fields(std::initializer_list<const value_thunks*> types,
                           std::string_view lowered, std::string_view whole) {
  if (lowered == whole)
    return false;
  std::string kept;
  reader from{lowered};
  writer to{kept};
  for (const auto* type : types)
    if (from.at_end() || type->copy(&from, &to))
      break;
  return kept != whole;
}

std::string call::name() const { return std::string{out_.name()}; }
bool call::exists() const noexcept { return out_.exists(); }
call::time_point call::time() const noexcept { return out_.time(); }
uint32_t call::version() const noexcept { return out_.version(); }
uint64_t call::random() const noexcept { return out_.random(); }
uint64_t call::random_below(uint64_t bound) const noexcept { return out_.random_below(bound); }
named_timer call::timer(std::string timer_name) { return {*this, std::move(timer_name)}; }
void call::cancel(uint64_t id) { out_.cancel(id); }
uint64_t call::next_id() const noexcept { return out_.next_id(); }
void call::erase() noexcept { out_.erase(); }
const type_versions* call::type_limits() const noexcept { return out_.type_limits(); }

const end_user& call::user() const {
  return out_.sender() != nullptr ? out_.sender()->user() : trusted_sender();
}

size_t call::send(std::string_view to, content message) {
  return out_.add_message({message.name.actor->name,
                           std::string{to},
                           {message.name.signature, std::move(message.arguments)}});
}

size_t call::send(const group_address& to, content message) {
  const auto position = send(to.name, std::move(message));
  out_.messages().back().kind.clear();
  return position;
}

void call::require_own(const content& message) const {
  if (message.name.actor != actor_)
    throw std::logic_error{
      "a timer or continuation must be a message of the actor's own class, but "
      + message.name.signature + " belongs to '" + message.name.actor->name + "'"};
}

void call::continue_with(size_t position, bool is_for_error, content message) {
  require_own(message);
  out_.count(0, message.arguments.size());
  auto& asked = out_.messages().at(position);
  auto& answer = is_for_error ? asked.on_error : asked.on_result;
  answer.name = message.name.signature;
  answer.arguments = std::move(message.arguments);
}

uint64_t call::add_timer(time_point start, std::chrono::nanoseconds delay, content message) {
  require_own(message);
  return out_.add_encoded(effect::kind::after, {}, handlers::due_time(start, delay),
                          {message.name.signature, std::move(message.arguments)});
}

void named_timer::give_name(uint64_t id, std::chrono::nanoseconds period, bool is_daily) {
  if (id == 0) // The group's version doesn't have the message, so the old timer has to stay.
    return;
  auto& out = call_.out_;
  if (keeps_names())
    add_naming(out, {name_, id, period.count(), is_daily});
  else if (period.count() != 0)
    out.note_dropped();
}

void named_timer::cancel() {
  if (keeps_names())
    add_naming(call_.out_, {name_});
}

bool named_timer::keeps_names() const {
  const auto* scope = call_.out_.scope();
  return scope != nullptr && scope->undoes_refusals;
}

std::chrono::nanoseconds named_timer::delay_until(std::chrono::nanoseconds time_of_day) const {
  constexpr std::chrono::nanoseconds day = std::chrono::days{1};
  const auto delay = (time_of_day % day - call_.time().time_since_epoch() % day) % day;
  return delay.count() > 0 ? delay : delay + day;
}

std::chrono::nanoseconds named_timer::to_period(std::chrono::nanoseconds wanted) {
  return std::max<std::chrono::nanoseconds>(wanted, period_min);
}

} // namespace caucus
