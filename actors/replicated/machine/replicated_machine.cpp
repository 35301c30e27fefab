#include "actors/replicated/machine/replicated_machine.hpp"

#include "actors/replicated/machine/hashing_sink.hpp"
#include "actors/replicated/machine/state_bytes.hpp"
#include "caucus/detail/handler_values.hpp"

#include <algorithm>
#include <array>

namespace caucus {

namespace {

/// Hands on to a snapshot; keeps what it said of a failure.
class passing_sink final : public archive_sink {
public:
  explicit passing_sink(snapshot_sink& into) : into_{into} {}

  caf::error take(std::string_view bytes) override {
    if (auto done = into_.write(std::as_bytes(std::span{bytes})); !done) {
      failure = std::move(done).reason();
      return caf::make_error(caf::sec::runtime_error);
    }
    return {};
  }

  error failure{errc::machine_failed, "the state can't be written"};

private:
  snapshot_sink& into_;
};

class passing_source final : public archive_source {
public:
  explicit passing_source(snapshot_source& from) : from_{from} {}

  caf::error give(std::string& to) override {
    constexpr size_t piece = size_t{64} << 10;
    const auto before = to.size();
    to.resize(before + piece);
    auto got = from_.read(std::as_writable_bytes(std::span{to}).subspan(before));
    to.resize(before + (got ? *got : 0));
    if (got)
      return {};
    failure = std::move(got).reason();
    return caf::make_error(caf::sec::runtime_error);
  }

  error failure;

private:
  snapshot_source& from_;
};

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
/// In `untraced_commands_`: the state has been too large, so results are traced in its place.
constexpr uint32_t traces_results = UINT32_MAX;

result<void> write_all(const state_operations& of, const void* state, const type_versions* limits,
                       archive_sink& into) {
  std::string gathered;
  if (auto failed = of.save(state, gathered, &into, limits))
    return error{errc::machine_failed, to_string(failed)};
  if (auto failed = into.take(gathered))
    return error{errc::machine_failed, to_string(failed)};
  return {};
}

std::optional<std::string> write_if_small(const state_operations& of, const void* state,
                                          const type_versions* limits) {
  std::string bytes;
  refusing_sink limit;
  try {
    if (of.save(state, bytes, &limit, limits) || bytes.size() > small_state_bytes_max)
      return std::nullopt;
  } catch (const std::bad_alloc&) {
    throw;
  } catch (...) { // The application's `inspect`. That fails a snapshot, but no command.
    return std::nullopt;
  }
  return bytes;
}

/// What stands before the state: what the last command's handler knew, and how many bytes of
/// effects follow.
using snapshot_head = std::array<uint64_t, 4>;
/// Set in the last of these if the group's messages stand between the effects and the state.
constexpr uint64_t has_messages_flag = uint64_t{1} << 63;
/// Set in the same if a section with the program's version stands right behind the effects.
constexpr uint64_t has_version_flag = uint64_t{1} << 62;
/// Set in the same if a section with the layout and the trace follows that.
constexpr uint64_t has_layout_flag = uint64_t{1} << 61;

std::string bytes_of(const outbox& x) {
  std::string bytes;
  if (archive_writer{bytes}(x))
    throw std::runtime_error{"the effects can't be written"};
  return bytes;
}

/// A copy of the state, or, of one that can't be copied, its bytes.
class state_view final : public snapshot_view {
public:
  state_view(const state_operations& of, const void* state, const apply_context& last,
             const outbox& left, const messaging::message_state* messages,
             upgrades::terms_ptr terms, std::string layout)
    : of_{of},
      terms_{std::move(terms)},
      layout_{std::move(layout)},
      effects_{bytes_of(left)},
      head_{last.index.value(), last.term.value(), static_cast<uint64_t>(last.wall_ns),
            effects_.size() | (messages != nullptr ? has_messages_flag : 0)
              | (terms_ ? has_version_flag : 0) | (layout_.empty() ? 0 : has_layout_flag)},
      messages_{messages != nullptr ? messages->take_view() : nullptr} {
    if (of.copy != nullptr)
      copy_ = of.copy(state);
    else if (auto failed = of.save(state, bytes_, nullptr, limits()))
      throw std::runtime_error{to_string(failed)};
  }

  result<void> write(snapshot_sink& into) const override {
    if (auto done = into.write(std::as_bytes(std::span{head_})); !done)
      return done;
    if (auto done = into.write(std::as_bytes(std::span{effects_})); !done)
      return done;
    if (terms_)
      if (auto done = messaging::write_section(into, messaging::encode(terms_->record)); !done)
        return done;
    if (!layout_.empty())
      if (auto done = messaging::write_section(into, layout_); !done)
        return done;
    if (auto done = messages_ ? messages_->write(into) : result<void>{}; !done)
      return done;
    if (!copy_)
      return into.write(std::as_bytes(std::span{bytes_}));
    passing_sink passing{into};
    return write_all(of_, copy_.get(), limits(), passing) ? result<void>{} : passing.failure;
  }

private:
  [[nodiscard]] const type_versions* limits() const {
    return terms_ ? &terms_->scope.limits : nullptr;
  }

  state_operations of_;
  upgrades::terms_ptr terms_;
  std::string layout_;
  std::string effects_;
  snapshot_head head_;
  std::unique_ptr<snapshot_view> messages_;
  state_operations::pointer copy_;
  std::string bytes_;
};

result<outbox> read_outbox(snapshot_source& from, uint64_t size) {
  const auto bytes = messaging::read_bytes(from, size);
  if (!bytes)
    return bytes.reason();
  auto left = messaging::try_decode<outbox>(*bytes);
  if (!left)
    return error{errc::malformed, "its effects don't decode"};
  return *std::move(left);
}

result<upgrades::version_record> read_version(snapshot_source& from) {
  const auto bytes = messaging::read_section(from);
  if (!bytes)
    return bytes.reason();
  auto record = messaging::try_decode<upgrades::version_record>(*bytes);
  if (!record)
    return error{errc::malformed, "its program's version doesn't decode"};
  return *std::move(record);
}

shared_bytes request_bytes(const handler_row& row, std::string_view arguments) {
  std::string bytes(reinterpret_cast<const char*>(&row.id), sizeof row.id);
  return shared_bytes::copy_of(bytes.append(arguments));
}

} // namespace

shared_bytes encode_request(const handler_row& row, const spelling::content& asked,
                            std::string_view prefix) {
  thread_local std::string bytes; // Keeps its memory from request to request.
  bytes.assign(prefix).append(reinterpret_cast<const char*>(&row.id), sizeof row.id);
  if (auto failed = row.write_arguments(asked, bytes))
    throw std::invalid_argument{to_string(failed)};
  return shared_bytes::copy_of(bytes);
}

result<void> check_message_names(const handler_table& table) {
  if (table.objection != nullptr)
    return error{errc::invalid_argument, table.objection};
  if (table.model != nullptr && !table.is_sharded)
    return error{
      errc::invalid_argument,
      "only named actors have collections and indexes, or are workflows: use offer_actors"};
  for (const auto& row : table.rows)
    if (row.id == 0 || row.id == upgrades::undoes_refusals_id || table.find(row.id) != &row)
      return error{errc::invalid_argument, "two messages of its interface have names with the same "
                                           "hash: rename one"};
  std::set<std::string_view> exposed;
  for (const auto& x : table.exposed_messages()) {
    if (!exposed.insert(x.name).second)
      return error{errc::invalid_argument, "two exposed messages are called '" + x.name
                                             + "': expose only one, or give it another name"};
    const std::set<std::string_view> arguments{x.argument_names.begin(), x.argument_names.end()};
    if (arguments.size() != x.argument_names.size() || arguments.contains(""))
      return error{errc::invalid_argument,
                   "each argument of the exposed message '" + x.name + "' needs a name of its own"};
  }
  return {};
}

apply_result replicated_machine::apply_request(std::string_view command) {
  if (effects_.is_full()) // On every replica alike.
    return error{errc::machine_busy,
                 "too many messages are waiting for actors that don't accept them, the first for "
                   + effects_.first_receiver()};
  return execute_request(read_request(command));
}

void replicated_machine::reset_new_fields(const type_versions& limits, bool /*is_first*/) {
  std::string bytes;
  if (auto failed = table_.state.save(state_.get(), bytes, nullptr, &limits))
    throw std::runtime_error{to_string(failed)};
  state_ = table_.state.make(group_);
  load_state(table_.state, state_.get(), bytes);
}

std::optional<std::string> replicated_machine::stored_state(std::string_view) const {
  if (untraced_commands_ == traces_results)
    return std::nullopt;
  return write_if_small(table_.state, state_.get(), type_limits());
}

std::optional<uint64_t> replicated_machine::state_bytes(std::string_view) const {
  counting_sink bytes;
  if (auto done = write_all(table_.state, state_.get(), type_limits(), bytes); !done)
    throw std::runtime_error{done.reason().what};
  return bytes.count;
}

void replicated_machine::reset_after_command() {
  const auto bytes = write_if_small(table_.state, state_.get(), type_limits());
  resets_after_commands_ = bytes.has_value();
  if (!bytes)
    return;
  look_for_discarded_write(state_.get(), *bytes);
  state_ = table_.state.make(group_);
  load_state(table_.state, state_.get(), *bytes);
}

void replicated_machine::trace_command(std::string_view result, effects& asked) {
  std::optional<std::string> state;
  if (layout_ && untraced_commands_ == 0) {
    state = stored_state({});
    untraced_commands_ =
      state ? static_cast<uint32_t>(state->size() / traced_bytes_per_command) : traces_results;
  } else if (layout_ && untraced_commands_ != traces_results) {
    --untraced_commands_;
  }
  const bool is_large = untraced_commands_ == traces_results;
  // A new program doesn't hide its new fields in a large state.
  if (layout_
      && (is_large ? !terms_->scope.limits.empty()
                   : terms_->limits_state && !resets_after_commands_))
    trace_.is_comparable = false;
  // The bytes of an error depend on the version of CAF.
  const bool has_traced_result = is_large && result.front() == 0 && !asked.has_read_replay();
  add_to_trace(state ? *state : has_traced_result ? result : std::string_view{}, asked);
}

uint64_t replicated_machine::digest_format() const {
  if (format_ == 0)
    format_ = state_format();
  return format_;
}

void replicated_machine::on_version_change() {
  format_ = 0;
  resets_after_commands_ = terms_ && terms_->limits_state;
}

state_operations::pointer replicated_machine::copy_state() const {
  if (table_.state.copy != nullptr)
    return table_.state.copy(state_.get());
  std::string bytes;
  auto copy = table_.state.make(group_);
  if (auto failed = table_.state.save(state_.get(), bytes, nullptr, nullptr))
    throw std::runtime_error{to_string(failed)};
  load_state(table_.state, copy.get(), bytes);
  return copy;
}

result<std::string> replicated_machine::execute(const invocation& x) {
  // Only the handler knows whom it sends to, so the command may have to be taken back.
  const bool may_be_refused =
    x.is_from_outside && messages_
    && (messages_->outgoing().has_full_queue() || messages_->calls().has_full_queue());
  const bool may_be_undone =
    table_.thrown == on_throw::reject || (x.row->can_refuse && undoes_refusals());
  auto before = may_be_refused || may_be_undone ? copy_state() : nullptr;
  auto asked = effects_for(group_, x);
  std::string result;
  try {
    result = run_handler(x, state_.get(), asked);
    if (is_undone(result)) {
      state_ = std::move(before);
      return result;
    }
    check_own_messages(asked);
    if (asked.is_erased())
      throw std::logic_error{"only a named actor can erase itself"};
  } catch (...) {
    if (table_.thrown == on_throw::quarantine)
      throw;
    result = result_of_thrown(*x.row);
    state_ = std::move(before);
    return result;
  }
  if (may_be_refused)
    if (auto admitted = admit_messages(asked, {}); !admitted) {
      state_ = std::move(before);
      return admitted.reason();
    }
  if (resets_after_commands_)
    reset_after_command();
  note_change({});
  trace_command(result, asked);
  take_timers(asked, x);
  pause_if_flooding(asked, x);
  take_effects(asked, {}, group_);
  return result;
}

std::string replicated_machine::evaluate(const invocation& x) const {
  auto about = effects_for(group_, x);
  return run_handler(x, state_.get(), about);
}

std::optional<shared_bytes> replicated_machine::heard_as(const shared_bytes& command) const {
  if (!command.view().starts_with(own_prefix))
    return command;
  if (was_denied_)
    return std::nullopt;
  if (is_own(command, own_command::visitor))
    return shared_bytes::copy_of(without_visitor(command.view()));
  if (const auto keyed = split_keyed(command.view()); keyed && !was_repetition_)
    return shared_bytes::copy_of(without_visitor(keyed->request));
  if (!due_)
    return std::nullopt;
  return request_bytes(*table_.find_command(due_->message), due_->arguments);
}

apply_result replicated_machine::answer_request(const shared_bytes& question) const {
  if (question.view() == own_prefix) {
    std::string state;
    if (auto failed = table_.state.save(state_.get(), state, nullptr, nullptr))
      return error{errc::machine_failed, to_string(failed)};
    return shared_bytes::copy_of(state);
  }
  return evaluate_request(read_request(question.view()));
}

uint64_t replicated_machine::digest() const {
  hashing_sink hash;
  if (hash.take(bytes_of(effects_)))
    throw std::runtime_error{"the effects have no digest"};
  if (auto done = write_all(table_.state, state_.get(), type_limits(), hash); !done)
    throw std::runtime_error{done.reason().what};
  return hash.hash() + (messages_ ? messages_->digest() : 0);
}

std::string replicated_machine::describe() const {
  return table_.state.describe ? table_.state.describe(state_.get()) : state_machine::describe();
}

std::optional<index_t> replicated_machine::applied_index() const {
  return table_.state.applied_index
           ? std::optional{index_t{table_.state.applied_index(state_.get())}}
           : std::nullopt;
}

std::unique_ptr<snapshot_view> replicated_machine::take_view() const {
  return std::make_unique<state_view>(table_.state, state_.get(), last_, effects_, messages_.get(),
                                      terms_, save_layout());
}

result<void> replicated_machine::restore(snapshot_source& from) {
  snapshot_head head{};
  if (auto done = read_exactly(from, std::as_writable_bytes(std::span{head})); !done)
    return done;
  auto left =
    read_outbox(from, head[3] & ~(has_messages_flag | has_version_flag | has_layout_flag));
  if (!left)
    return left.reason();
  const auto version =
    (head[3] & has_version_flag) != 0 ? read_version(from) : upgrades::version_record{};
  if (auto done = version ? restore_version(*version) : version.reason(); !done)
    return done;
  const auto layout =
    (head[3] & has_layout_flag) != 0 ? messaging::read_section(from) : std::string{};
  if (auto done = layout ? restore_layout(*layout) : layout.reason(); !done)
    return done;
  messages_.reset();
  changes_.reset();
  if ((head[3] & has_messages_flag) != 0)
    if (auto done = messages().restore(from); !done)
      return done;
  passing_source passing{from};
  // What keeps itself can't be there twice, and replaces what it has.
  auto fresh = table_.state.applied_index ? state_ : table_.state.make({});
  if (auto failed = table_.state.load(fresh.get(), passing))
    return passing.failure.code != errc::none ? passing.failure
                                              : error{errc::malformed, to_string(failed)};
  state_ = std::move(fresh);
  effects_ = *std::move(left);
  last_ = {index_t{head[0]}, term_t{head[1]}, static_cast<int64_t>(head[2])};
  finish_restore();
  return {};
}

machine_factory make_machine(const handler_table& table, machine_listener tells,
                             const std::string& actor) {
  return [table, tells = std::move(tells), actor] {
    return std::make_unique<replicated_machine>(table, tells, actor);
  };
}

} // namespace caucus
