#include "actors/modules/states/single_state.hpp"

#include "actors/data/state_bytes.hpp"
#include "actors/modules/common/handler_run.hpp"
#include "actors/modules/states/state_view.hpp"
#include "caucus/named_actors.hpp"

#include <nlohmann/json.hpp>

namespace caucus::modules {

namespace {

/// Ends the writing of a state at its first large piece.
class refusing_sink final : public archive_sink {
public:
  caf::error take(std::string_view) override { return caf::make_error(caf::sec::runtime_error); }
};

class counting_sink final : public archive_sink {
public:
  caf::error take(std::string_view bytes) override {
    count += bytes.size();
    return {};
  }

  uint64_t count = 0;
};

/// A larger state isn't written after commands, neither to reset its new fields nor for the trace.
constexpr size_t small_state_bytes_max = size_t{16} << 10;
/// On average, the trace costs each command the writing of so many bytes.
constexpr size_t traced_bytes_per_command = 64;
/// In `trace::untraced_commands`: the state has been too large, so results are traced in its place.
constexpr uint32_t traces_results = UINT32_MAX;

/// False for a result that is at most a number, because the check needs a copy of the state.
bool must_check_answer(const invocation& x) {
  constexpr std::array<std::string_view, 8> small_results{
    "nothing", "bool", "int32", "int64", "uint32", "uint64", "float32", "float64"};
  if (x.origin == nullptr || !x.origin->needs_fitting_answer || is_step(*x.origin))
    return false;
  return !std::ranges::contains(small_results, x.row->result)
         || x.origin->message.on_result.arguments.size() + sizeof(uint64_t)
              > actor_message_bytes_max;
}

} // namespace

void single_state::declare(command_table& table) {
  table.add_query(commands::nothing, [this]() -> apply_result {
    std::string bytes;
    if (auto failed = type_.save(state_.get(), bytes, nullptr, nullptr))
      return error{errc::machine_failed, to_string(failed)};
    return shared_bytes::copy_of(bytes);
  });
}

std::string single_state::evaluate(const invocation& x) const {
  auto about = effects_.effects_for(x);
  auto reply = run_handler(context_.terms.get(), x, state_.get(), about);
  if (must_check_answer(x))
    require_fitting_answer(x, reply);
  return reply;
}

result<std::string> single_state::execute(const invocation& x) {
  const auto thrown = context_.program.thrown;
  // Only the handler knows whom it sends to, so the command may have to be taken back.
  const bool may_be_refused = x.is_from_outside && all_.has_full_queue();
  const bool checks_answer = must_check_answer(x);
  state_operations::pointer before;
  if (may_be_refused || checks_answer || thrown == on_throw::reject
      || (x.row->can_refuse && context_.undoes_refusals()))
    before = copy_state();
  change_set change{x, effects_.effects_for(x)};
  std::string reply;
  try {
    reply = run_handler(context_.terms.get(), x, state_.get(), change.asked);
    if (is_undone(context_, reply)) {
      state_ = std::move(before);
      return reply;
    }
    versions_.check_messages(change.asked);
    if (change.asked.is_erased())
      throw std::logic_error{"only a named actor can erase itself"};
  } catch (...) {
    if (thrown == on_throw::quarantine)
      throw;
    reply = result_of_thrown(*x.row);
    state_ = std::move(before);
    return reply;
  }
  try {
    if (checks_answer)
      require_fitting_answer(x, reply);
  } catch (const std::length_error&) { // No fault of the handler, so it never stops the group.
    state_ = std::move(before);
    return result_of_thrown(*x.row);
  }
  if (auto admitted = may_be_refused ? all_.admit(change) : result<void>{}; !admitted) {
    state_ = std::move(before);
    return admitted.reason();
  }
  if (resets_after_commands_)
    reset_after_command();
  const auto traced_state = take_turn_in_trace();
  if (traced_state)
    change.traced = *traced_state;
  else if (trace_.untraced_commands == traces_results && !change.asked.has_read_replay()
           && reply.front() == 0) // The bytes of an error depend on the version of CAF.
    change.traced = reply;
  all_.commit(change);
  return reply;
}

std::optional<std::string> single_state::take_turn_in_trace() {
  if (!context_.layout)
    return std::nullopt;
  auto& untraced = trace_.untraced_commands;
  std::optional<std::string> state;
  if (untraced == 0) {
    state = write_if_small();
    untraced =
      state ? static_cast<uint32_t>(state->size() / traced_bytes_per_command) : traces_results;
  } else if (untraced != traces_results) {
    --untraced;
  }
  // A new program doesn't hide its new fields in a large state.
  if (untraced == traces_results ? !context_.terms->scope.limits.empty()
                                 : context_.terms->limits_state && !resets_after_commands_)
    trace_.value.is_comparable = false;
  return state;
}

std::optional<std::string> single_state::write_if_small() const {
  std::string bytes;
  refusing_sink limit;
  try {
    if (type_.save(state_.get(), bytes, &limit, context_.type_limits())
        || bytes.size() > small_state_bytes_max)
      return std::nullopt;
  } catch (const std::bad_alloc&) {
    throw;
  } catch (...) { // The application's `inspect`. That fails a snapshot, but no command.
    return std::nullopt;
  }
  return bytes;
}

std::optional<std::string> single_state::stored_state(std::string_view /*actor*/) const {
  return trace_.untraced_commands == traces_results ? std::nullopt : write_if_small();
}

std::string single_state::save(const type_versions* limits) const {
  std::string bytes;
  if (auto failed = type_.save(state_.get(), bytes, nullptr, limits))
    throw std::runtime_error{to_string(failed)};
  return bytes;
}

void single_state::load(state_operations::pointer& into, std::string_view bytes) const {
  into = type_.make(context_.group); // This frees a large old state before the new one grows.
  load_state(type_, into.get(), bytes);
}

state_operations::pointer single_state::copy_state() const {
  if (type_.copy != nullptr)
    return type_.copy(state_.get());
  state_operations::pointer copy;
  load(copy, save(nullptr));
  return copy;
}

void single_state::reset_after_command() {
  const auto bytes = write_if_small();
  resets_after_commands_ = bytes.has_value();
  if (!bytes)
    return;
  versions_.look_for_discarded_write(state_.get(), *bytes);
  load(state_, *bytes);
}

void single_state::before_switch(const upgrades::version_terms* previous,
                                 const upgrades::version_terms& next) {
  // What the log has before its first record, this program may have executed with all its fields.
  if (const auto& terms = previous != nullptr ? *previous : next; terms.limits_state)
    load(state_, save(&terms.scope.limits));
}

void single_state::on_version_change() {
  format_ = 0;
  resets_after_commands_ = context_.terms && context_.terms->limits_state;
}

uint64_t single_state::digest_format() const {
  if (format_ == 0)
    format_ = state_format(context_);
  return format_;
}

void single_state::write(archive_sink& into) const {
  if (auto done = write_state(type_, state_.get(), context_.type_limits(), into); !done)
    throw std::runtime_error{done.reason().what};
}

std::unique_ptr<snapshot_view> single_state::take_view() const {
  return take_state_view(type_, state_.get(), context_.terms);
}

result<void> single_state::restore(snapshot_source& from) {
  // What keeps itself can't be there twice, and replaces what it has.
  auto fresh = context_.is_self_persisting() ? state_ : type_.make({});
  auto done = read_state(type_, fresh.get(), from);
  if (done)
    state_ = std::move(fresh);
  return done;
}

std::optional<index_t> single_state::applied_index() const {
  return type_.applied_index ? std::optional{index_t{type_.applied_index(state_.get())}}
                             : std::nullopt;
}

std::string single_state::describe() const {
  return type_.describe ? type_.describe(state_.get()) : "{}";
}

void single_state::describe_actor(std::string_view /*actor*/, nlohmann::json& page) const {
  counting_sink bytes;
  write(bytes);
  page["exists"] = true;
  page["state_bytes"] = bytes.count;
}

} // namespace caucus::modules
