#pragma once

// What is left of a replicated actor's types at run time. Made by replicated.hpp; used by the
// library, which needs no template of its own for it.

#include "caucus/detail/archive.hpp"
#include "caucus/detail/thunk.hpp"
#include "caucus/effects.hpp"

#include <caf/message.hpp>

#include <atomic>
#include <cstdint>
#include <memory>
#include <set>
#include <span>
#include <stdexcept>
#include <string>

namespace caucus {

/// A command that this program can't read, while others may: it must not go on with a state of its
/// own.
struct unreadable_command : std::runtime_error {
  using std::runtime_error::runtime_error;
};

/// The versioned types in a message's arguments, or in its result.
struct versioned_value {
  type_versions types{};
  /// Null if `types` is empty. A result's bytes are those behind its first one.
  thunk<caf::error(std::string_view bytes, conversion& how)> convert{};
};

/// One message of the interface and its handler.
struct handler_row {
  uint32_t id = 0;  ///< In the log: hash of `name`, so that it outlives a changed interface.
  std::string name; ///< `deposit(int64_t)`.
  bool is_command = false;
  thunk<bool(const spelling::content& asked)> matches{};
  /// Appends the arguments.
  caf::error (*write_arguments)(const spelling::content& asked, std::string& to) = nullptr;
  /// Whether bytes are arguments of this message, and nothing more.
  thunk<bool(std::string_view arguments)> can_read{};
  /// Runs the handler and appends its result. Throws what the handler throws, and
  /// `unreadable_command` for bytes that are none of its arguments. A query's state isn't changed.
  thunk<void(void* state, effects& about, std::string_view arguments, std::string& result)> run{};
  /// The response: the result, or the handler's error.
  caf::error (*read_result)(std::string_view result, caf::message& response) = nullptr;
  std::string result{}; ///< Its type's name, `int64`; empty: it has none.
  versioned_value versioned_arguments{};
  versioned_value versioned_result{};
  thunk<caf::error(layout_sink& into)> describe_layout{}; ///< Of the arguments.
  bool can_refuse = false; ///< The type of the handler's result allows an error.
  /// Appends the last argument, which is the answer to an outside call. Null in the form with
  /// atoms.
  thunk<caf::error(json_codec::cursor& from, const type_versions* limits, std::string& to)>
    read_last_argument{};
  /// The query that gives the result later, if the handler says that it is unfinished; or 0.
  uint32_t awaited_query = 0;
  bool takes_any_bytes = false; ///< It gets the answer to an outside call as JSON.
};

/// Which visitors and callers may send a message. One part that holds is enough.
struct access_rule {
  bool allows_everybody = false;
  bool allows_users = false;
  bool allows_owner = false;
  bool allows_callers = true; ///< False if the message has rules, but no `expose`.
  std::vector<std::string> roles{};
  uint32_t query = 0; ///< The id of the query that decides for other users; 0 if there is none.

  friend bool operator==(const access_rule&, const access_rule&) = default;
};

/// A message that callers reach over HTTP, as JSON.
struct exposed_message {
  using names = std::vector<std::string>;

  uint32_t id = 0;      ///< Of its `handler_row`.
  std::string name;     ///< `deposit`: the last part of its path.
  names argument_names; ///< Empty if the arguments have none.
  size_t argument_count = 0;
  /// Appends the arguments as the log has them.
  thunk<caf::error(json_codec::cursor& from, const names& named, std::string& to)> read_arguments{};
  /// Of the bytes of a value that the handler has returned.
  thunk<caf::error(std::string_view bytes, json_codec::sink& to)> write_result{};
  // These two write default values, from which a sink makes a schema.
  thunk<caf::error(const names& named, json_codec::sink& to)> describe_arguments{};
  thunk<caf::error(json_codec::sink& to)> describe_result{};
  std::map<std::string, uint16_t> refusals{}; ///< The status of each declared code.
  access_rule rule{};
};

/// What can be done with a state without its type.
struct state_operations {
  using pointer = std::shared_ptr<void>;

  thunk<pointer(const std::string& actor)> make{};
  thunk<pointer(const void* state)> copy{}; ///< Null: it can't be copied.
  thunk<caf::error(const void* state, std::string& gathered, archive_sink* into,
                   const type_versions* limits)>
    save{};
  thunk<caf::error(void* state, archive_source& from)> load{};
  /// How such states are laid out: the same for all programs whose digests can be compared.
  thunk<caf::error(std::string& to, const type_versions* limits)> outline{};
  /// As `archive_writer::list_types`. Null: the state keeps itself.
  thunk<uint32_t(type_versions& found, const type_versions* limits)> list_types{};
  thunk<caf::error(std::string_view bytes, conversion& how)> convert{}; ///< Null likewise.
  std::string (*describe)(const void* state) = nullptr;   ///< Null: it has no such function.
  uint64_t (*applied_index)(const void* state) = nullptr; ///< Null: it doesn't keep itself.
  thunk<caf::error(const void* state, json_codec::sink& to)> write_json{};
  thunk<caf::error(layout_sink& into)> describe_layout{}; ///< Null: the state keeps itself.
  // For exports and imports of named actors. Both leave out collections.
  thunk<caf::error(const void* state, json_codec::sink& to)> export_json{};
  thunk<caf::error(void* state, json_codec::cursor& from)> import_json{};
};

/// What becomes of a command whose handler throws.
enum class on_throw : uint8_t {
  quarantine, ///< The group stops on every replica, with the reason: a bug wants to be seen.
  reject,     ///< The state is as before, and the caller gets the reason. Each command is preceded
              ///< by a copy of the state: for small ones.
};

struct data_model;

struct handler_table {
  std::span<const handler_row> rows;
  state_operations state;
  on_throw thrown = on_throw::quarantine;
  bool has_own_thread = false;
  bool is_sharded = false; ///< A group runs many named actors of this type, not one actor.
  std::shared_ptr<const std::vector<exposed_message>> exposed{}; ///< Null: none is.
  uint32_t version = 1;              ///< As the program has declared it.
  bool undoes_refusals = false;      ///< It asks for `version_scope::undoes_refusals`.
  const char* objection = nullptr;   ///< What is wrong with the definition of its class.
  const data_model* model = nullptr; ///< Null if it has neither collections nor indexes.

  [[nodiscard]] const handler_row* find(const spelling::content& asked) const;
  [[nodiscard]] const handler_row* find(uint32_t id) const;
  /// By its name; null: there is none, or it is a query's.
  [[nodiscard]] const handler_row* find_command(const std::string& name) const;
  [[nodiscard]] std::span<const exposed_message> exposed_messages() const {
    return exposed ? std::span{*exposed} : std::span<const exposed_message>{};
  }
};

/// How a state looks after an entry.
struct state_digest {
  uint64_t index = 0;
  uint64_t digest = 0;
  uint64_t format = 0; ///< Only digests of the same format can be compared.
};

struct machine_services;
namespace upgrades {
class group_version;
}

/// Hears from a replicated actor's machine, on its thread.
struct machine_listener {
  /// There are new effects, and some were taken back.
  std::function<void(const std::vector<uint64_t>& cancelled)> on_effects{};
  /// How the state looks after every `compare_entries` entries; 0 or null: never.
  std::function<void(const state_digest&)> on_digest{};
  const std::atomic<uint64_t>* compare_entries = nullptr; ///< Has to outlive the machine.
  std::shared_ptr<const machine_services> services{}; ///< Null: the machine runs without a node.
  std::shared_ptr<upgrades::group_version> version{}; ///< Null: the machine makes its own.
  /// The machine's agenda has an item that is due at this log time.
  std::function<void(int64_t due_ns)> on_agenda{};
  /// A log line, beginning with `event=`, which the leader writes.
  std::function<void(std::string line)> on_warning{};
  /// A slow handler has added effects whose ids are lower than those of earlier ones.
  std::function<void()> on_late_effects{};
};

/// Runs a table's handlers as a state machine. `actor`: its name, for a state that keeps itself.
machine_factory make_machine(const handler_table& table, machine_listener tells = {},
                             const std::string& actor = {});

} // namespace caucus
