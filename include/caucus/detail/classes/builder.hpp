#pragma once

#include "caucus/detail/classes/collection.hpp"
#include "caucus/detail/classes/data_amount.hpp"
#include "caucus/detail/classes/index_thunks.hpp"
#include "caucus/detail/classes/thunks.hpp"
#include <typeinfo>

namespace caucus::classes {

/// A message or an index of a `definition`.
struct entry_point {
  size_t position = 0;
  bool is_index = false;
};

/// Fills a `definition`. The first mistake is kept, and refuses each offer.
class builder {
public:
  explicit builder(const std::type_info& type);

  void set_name(std::string_view name);
  void set_stored_type(std::string_view name, uint32_t version);
  /// Each amount is a `data_amount`. Those of the members must add up to that of the class.
  void set_data_amount(size_t amount);
  void add_member(const char* key, size_t amount);
  void add_field(std::string_view name, const field_thunks& thunks);
  /// Of the last field: the versions [first, end) have it.
  void set_field_versions(uint32_t first, uint32_t end);

  void set_state(const state_thunks& thunks);
  void set_version(uint32_t version);
  void set_shards(uint32_t count);
  void set_replicas(uint32_t count);
  void set_detached();
  void set_rejects_on_throw();

  /// Returns the message's position.
  size_t add_message(std::string_view name, std::initializer_list<std::string_view> argument_names,
                     const message_thunks& thunks);
  /// Returns the index's position.
  size_t add_index(std::string_view name, const index_thunks& thunks);
  void set_index_version(size_t index, uint32_t version);
  void expose(entry_point target);
  void allow_everybody(entry_point target);
  void allow_users(entry_point target);
  void allow_owner(entry_point target);
  void allow_role(entry_point target, std::string_view role);
  void allow_if(size_t message, const message_use& query);
  void add_refusal(size_t message, std::string_view code, uint16_t status);
  void set_signature(size_t message, std::string_view signature);

  /// Call this in a `catch` block.
  void note_exception();
  /// The result lasts as long as the program.
  const definition& finish();

  // For the library's workflows, whose handlers are no member functions.
  [[nodiscard]] definition& unfinished() noexcept { return made_; }
  void note_mistake(const std::string& mistake);

private:
  void check_members();
  void list_collections();

  definition& made_;
};

template <class T, auto Member, size_t Names>
constexpr bool check_message() {
  using shape = shape_of<Member>;
  using context = typename shape::call_parameter;
  constexpr bool never = sizeof(T) == 0;
  if constexpr (!check_function<Member>())
    return false;
  else if constexpr (!std::is_same_v<typename shape::owner, T>)
    static_assert(never, "caucus: a message must be declared in the actor's own class; for an "
                         "inherited function, add one that calls it");
  else if constexpr (shape::has_late_call || !archive::is_one_of<context, void, call&, const call&>)
    static_assert(never, "caucus: caucus::call must be the first parameter, and a reference");
  else if constexpr (!shape::is_command && std::is_same_v<context, call&>)
    static_assert(never, "caucus: a const member function is a query, which can't send messages or "
                         "set timers, so it takes a const caucus::call&");
  else if constexpr (!shape::takes_values)
    static_assert(never, "caucus: a message takes its arguments by value or by const reference");
  else if constexpr (!are_storable(static_cast<const arguments_of<Member>*>(nullptr)))
    static_assert(never, "caucus: a parameter's type can't be stored: use numbers, std::string, "
                         "containers, or a struct with a define function");
  else if constexpr (archive::is_one_of<result_of<Member>, refusal, std::optional<refusal>>)
    static_assert(
      never, "caucus: a handler that refuses must return caucus::reply<T> or caucus::reply<void>");
  else if constexpr (!std::is_void_v<result_of<Member>> && !is_storable<result_of<Member>>())
    static_assert(never, "caucus: the result's type can't be stored: use numbers, std::string, "
                         "containers, or a struct with a define function");
  else if constexpr (Names != 0 && Names != arguments_of<Member>::size)
    static_assert(
      never, "caucus: after the message's name, give a name to each of its arguments, or to none");
  else
    return true;
  return false;
}

} // namespace caucus::classes
