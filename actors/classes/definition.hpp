#pragma once

#include "actors/data/data_model.hpp"
#include "caucus/detail/classes/builder.hpp"
#include "caucus/detail/handler_table.hpp"
#include "caucus/group_options.hpp"

#include <mutex>
#include <span>

namespace caucus::classes {

struct field_definition {
  std::string name;
  field_thunks thunks;
  uint32_t first_version = 1;
  uint32_t end_version = layout_sink::no_end;

  [[nodiscard]] bool is_in(uint32_t version) const noexcept {
    return version >= first_version && version < end_version;
  }
};

/// The types of a message's arguments, of a result or of a state. Writing the list writes a default
/// value of each type.
struct value_list {
  using is_visitable = void;

  std::span<const value_thunks* const> types{};

  codec_error copy(reader* from, writer* to) const;
  codec_error visit(writer& to) const { return copy(nullptr, &to); }
};

/// Writes the values again, within the limits of `how`.
caf::error convert_values(const value_list& values, std::string_view bytes, conversion& how);

struct message_definition {
  using untyped_handler = void (*)(const message_definition& message, void* state, effects& out,
                                   std::string_view arguments, std::string& result);

  const definition* actor;
  std::string name;
  std::vector<std::string> argument_names;
  const message_thunks* thunks;
  value_list arguments;
  value_list result;              ///< Empty for `void`.
  std::string stored_signature{}; ///< Empty: it follows from the name and the arguments.
  exposure access{};
  std::map<std::string, uint16_t> refusals{};

  const message_use* rule_query = nullptr;

  // Only of a workflow. The last two are as in `handler_row`.
  untyped_handler run_untyped = nullptr; ///< Takes the place of `message_thunks::run`.
  uint32_t awaited_query = 0;
  bool takes_any_bytes = false;

  /// Runs the `define` of the arguments' types, so a `define` must not call it.
  [[nodiscard]] std::string signature() const;
};

struct definition {
  const std::type_info* type = nullptr;
  std::string name{};
  std::string stored_name{}; ///< Of the versioned type.
  uint32_t type_version = 1;
  bool is_versioned = true;
  std::vector<field_definition> fields{};
  size_t data_amount = 0;                         ///< 0: its members aren't checked.
  std::map<const char*, size_t> member_amounts{}; ///< By `member_key`.
  std::string mistake{};                          ///< The first one in its `define`.

  // Only of an actor class.
  state_thunks state{};
  value_list state_type{};
  std::vector<message_definition> messages{};
  data_model model{};
  kind_options options{};
  handler_table settings{}; ///< Without rows and state.
  mutable std::once_flag table_made{};
  mutable std::shared_ptr<const handler_table> table{};
};

/// While it exists, it collects the definitions of the records that this thread writes.
class record_search {
public:
  record_search() { current = this; }
  ~record_search() { current = nullptr; }
  record_search(const record_search&) = delete;
  record_search& operator=(const record_search&) = delete;

  static inline thread_local record_search* current = nullptr;
  std::vector<const definition*> found;
};

/// The first mistake in the class, in the types that it stores, or in the messages that the
/// program's handlers use. Empty if there is none. Runs the constructors of these types.
std::string find_mistake(const definition& actor);

} // namespace caucus::classes
