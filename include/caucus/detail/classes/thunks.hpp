#pragma once

// From the members of a class to the functions that the library calls.

#include "caucus/call.hpp"
#include <new>

namespace caucus::classes {

struct collection_thunks;

/// The functions for JSON are null for a removed field. So is `write`, if it has no getter.
struct field_thunks {
  codec_error (*write)(writer& to, void* object) = nullptr;
  codec_error (*read)(reader& from, void* object) = nullptr;
  codec_error (*write_json)(json_writer& to, void* object, std::string_view name,
                            bool is_required) = nullptr;
  codec_error (*read_json)(json_reader& from, void* object, std::string_view name,
                           bool is_required) = nullptr;
  const value_thunks* removed_type = nullptr;
  const collection_thunks* collection = nullptr; ///< If it is one, `read_json` is null.
};

template <class T, auto Member>
struct field_functions {
  template <class Archive>
  static codec_error visit(Archive& archive, void* object) {
    return archive(static_cast<T*>(object)->*Member);
  }
  template <class Archive>
  static codec_error visit_named(Archive& archive, void* object, std::string_view name,
                                 bool is_required) {
    return archive.named(name, static_cast<T*>(object)->*Member, is_required);
  }

  static constexpr field_thunks thunks{visit<writer>, visit<reader>, visit_named<json_writer>,
                                       visit_named<json_reader>};
};

template <class T, auto Take, auto Give, class Old>
field_thunks thunks_of_removed(type_list<Old>) {
  static_assert(
    !requires { typename Old::stored_value; },
    "caucus: a collection can't be removed: keep its field, and clear it");
  field_thunks made{.removed_type = thunks_of<Old>};
  made.read = [](reader& from, void* object) {
    Old value{};
    const auto failed = from(value);
    if (!failed)
      (static_cast<T*>(object)->*Take)(std::move(value));
    return failed;
  };
  if constexpr (!std::is_null_pointer_v<decltype(Give)>)
    made.write = [](writer& to, void* object) {
      const Old value = (static_cast<const T*>(object)->*Give)();
      return to(value);
    };
  return made;
}

struct message_thunks {
  void (*run)(void* state, call& current, reader& arguments, std::string& result);
  const value_thunks* const* arguments;
  size_t argument_count;
  const value_thunks* result; ///< Null for `void`.
  const char* key;
  bool is_command;
  bool can_refuse;
};

/// Throws `unreadable_command` unless the arguments were read, and nothing follows them.
void require_read(codec_error failed, reader& arguments);
void write_refusal(const refusal& reason, std::string& result);

template <auto Member, class Arguments = arguments_of<Member>>
struct message_functions;
template <auto Member, class... Args>
struct message_functions<Member, type_list<Args...>> {
  using shape = shape_of<Member>;
  using result = result_of<Member>;

  static decltype(auto) invoke(void* state, [[maybe_unused]] call& current, Args&... args) {
    auto& actor = *static_cast<typename shape::owner*>(state);
    if constexpr (std::is_void_v<typename shape::call_parameter>)
      return (actor.*Member)(std::move(args)...);
    else
      return (actor.*Member)(current, std::move(args)...);
  }

  static void run_with(void* state, call& current, reader& from, std::string& to, Args... args) {
    require_read(from(args...), from);
    constexpr uint8_t success_tag = 0;
    const auto* limits = current.type_limits();
    writer write{to, nullptr, limits};
    [[maybe_unused]] const auto write_result = [&](const auto& value) {
      const auto first = to.size() + sizeof success_tag;
      write(success_tag, value);
      if (limits == nullptr || limits->empty())
        return;
      std::string whole;
      writer{whole}(value);
      has_lost_result |=
        loses_fields({thunks_of<result>}, std::string_view{to}.substr(first), whole);
    };
    if constexpr (shape::can_refuse) {
      const auto& returned = invoke(state, current, args...);
      if (const auto* reason = returned.refused())
        write_refusal(*reason, to);
      else if constexpr (std::is_void_v<result>)
        write(success_tag);
      else
        write_result(returned.value());
    } else if constexpr (std::is_void_v<result>) {
      invoke(state, current, args...);
      write(success_tag);
    } else {
      write_result(invoke(state, current, args...));
    }
  }
  static void run(void* state, call& current, reader& from, std::string& to) {
    run_with(state, current, from, to, Args{}...);
  }

  static constexpr const value_thunks* arguments[] = {thunks_of<Args>..., nullptr};
  static constexpr message_thunks thunks{run,
                                         arguments,
                                         sizeof...(Args),
                                         thunks_of<result>,
                                         &member_key<Member>,
                                         shape::is_command,
                                         shape::can_refuse};
};

struct state_thunks {
  size_t size = 0;
  size_t alignment = 0;
  void (*make)(void* place) = nullptr;
  void (*copy)(void* place, const void* state) = nullptr;
  void (*destroy)(void* state) = nullptr;
  codec_error (*write_json)(const void* state, json_writer& to) = nullptr;
  const value_thunks* value = nullptr;
};

template <class T>
state_thunks thunks_of_state() {
  state_thunks made{.size = sizeof(T), .alignment = alignof(T), .value = thunks_of<T>};
  made.make = [](void* place) { ::new (place) T(); };
  if constexpr (std::is_copy_constructible_v<T>)
    made.copy = [](void* place, const void* state) {
      ::new (place) T(*static_cast<const T*>(state));
    };
  made.destroy = [](void* state) { static_cast<T*>(state)->~T(); };
  made.write_json = [](const void* state, json_writer& to) {
    return to(*static_cast<const T*>(state));
  };
  return made;
}

} // namespace caucus::classes
