#pragma once

// Member functions as messages: their types, their names, and the checks of their arguments.

#include "caucus/detail/classes/dialect.hpp"
#include "caucus/detail/version_scope.hpp"

namespace caucus {

class call;

namespace classes {

template <class... Ts>
struct type_list {
  static constexpr size_t size = sizeof...(Ts);
};

template <class Returned>
struct reply_value : std::type_identity<Returned> {};
template <class T>
struct reply_value<reply<T>> : std::type_identity<T> {};

template <class... Parameters>
struct parameter_list {
  using call_parameter = void;
  using arguments = type_list<std::decay_t<Parameters>...>;
  static constexpr bool takes_values =
    (std::is_convertible_v<std::decay_t<Parameters>, Parameters> && ...);
  static constexpr bool has_late_call = (std::is_same_v<std::decay_t<Parameters>, call> || ...);
};
template <class First, class... Rest>
requires std::is_same_v<std::decay_t<First>, call>
struct parameter_list<First, Rest...> : parameter_list<Rest...> {
  using call_parameter = First;
};

template <class Class, bool IsCommand, class Returned, class... Parameters>
struct function_shape : parameter_list<Parameters...> {
  using owner = Class;
  using result = typename reply_value<std::decay_t<Returned>>::type;
  static constexpr bool is_function = true;
  static constexpr bool is_command = IsCommand;
  static constexpr bool can_refuse = !std::is_same_v<result, std::decay_t<Returned>>;
};

template <class Pointer>
struct member_shape : function_shape<void, true, void> {
  static constexpr bool is_function = false;
};
template <class Class, class Returned, bool IsNoexcept, class... Parameters>
struct member_shape<Returned (Class::*)(Parameters...) noexcept(IsNoexcept)>
  : function_shape<Class, true, Returned, Parameters...> {};
template <class Class, class Returned, bool IsNoexcept, class... Parameters>
struct member_shape<Returned (Class::*)(Parameters...) const noexcept(IsNoexcept)>
  : function_shape<Class, false, Returned, Parameters...> {};

template <auto Member>
using shape_of = member_shape<decltype(Member)>;
template <auto Member>
using result_of = typename shape_of<Member>::result;
template <auto Member>
using arguments_of = typename shape_of<Member>::arguments;

/// Its address identifies a member. It isn't const, so that no linker merges two of them.
template <auto Member>
inline char member_key = 0;

template <class Given, class Parameter>
concept fills_optional =
  archive::is_optional<Parameter> && !archive::is_one_of<Given, Parameter, std::nullopt_t>;

/// Whether an argument may become a parameter. Conversions that lose data are refused, except from
/// `int`, which most literals have. `convert_argument` checks an integer's value.
template <class Given, class Parameter>
constexpr bool converts() {
  constexpr bool has_parts = archive::is_optional<Given> || archive::is_tuple<Given>;
  if constexpr (fills_optional<Given, Parameter>)
    return converts<Given, typename Parameter::value_type>();
  else if constexpr (has_parts || std::is_same_v<Parameter, bool> || std::is_null_pointer_v<Given>)
    return std::is_same_v<Given, Parameter>;
  else if constexpr (std::is_integral_v<Parameter>)
    return std::is_integral_v<Given> && sizeof(Given) <= sizeof(std::common_type_t<Parameter, int>);
  else if constexpr (std::is_same_v<Given, std::string_view>)
    return std::is_constructible_v<Parameter, Given>;
  else
    return std::is_convertible_v<const Given&, Parameter>;
}

/// Whether the arguments fit the first parameters, and the other parameters are exactly `Tail`.
template <class Parameters, class Tail, class... Given>
inline constexpr bool fits = sizeof...(Given) == 0 && std::is_same_v<Parameters, Tail>;
template <class Parameter, class... Parameters, class Tail, class First, class... Given>
inline constexpr bool fits<type_list<Parameter, Parameters...>, Tail, First, Given...> =
  converts<First, Parameter>() && fits<type_list<Parameters...>, Tail, Given...>;

template <auto Member>
constexpr bool check_function() {
  static_assert(shape_of<Member>::is_function,
                "caucus: a message is a member function such as &account::deposit, neither static "
                "nor qualified with & or &&");
  return shape_of<Member>::is_function;
}

template <auto Member, class... Given>
constexpr bool check_arguments() {
  constexpr bool is_function = check_function<Member>();
  constexpr bool has_count = arguments_of<Member>::size == sizeof...(Given);
  constexpr bool has_types = fits<arguments_of<Member>, type_list<>, Given...>;
  static_assert(!is_function || has_count,
                "caucus: the number of arguments differs from the message's number of parameters");
  static_assert(
    !is_function || !has_count || has_types,
    "caucus: an argument doesn't convert to the message's parameter, or would lose data");
  return is_function && has_types;
}

[[noreturn]] void throw_out_of_range();

template <class Parameter, class Given>
Parameter convert_argument(const Given& given) {
  auto converted = static_cast<Parameter>(given);
  // Whether a `char` has a sign depends on the platform.
  if constexpr (std::is_integral_v<Parameter> && !archive::is_one_of<char, Parameter, Given>)
    if (std::cmp_not_equal(+converted, +given))
      throw_out_of_range();
  return converted;
}
template <class Parameter, fills_optional<Parameter> Given>
Parameter convert_argument(const Given& given) {
  return convert_argument<typename Parameter::value_type>(given);
}

template <class Parameters>
void write_arguments(writer&, Parameters) {}
template <class Parameter, class... Parameters, class First, class... Given>
void write_arguments(writer& to, type_list<Parameter, Parameters...>, const First& first,
                     const Given&... given) {
  if constexpr (std::is_same_v<First, Parameter>)
    to(first);
  else
    to(convert_argument<Parameter>(first));
  write_arguments(to, type_list<Parameters...>{}, given...);
}

/// Whether `lowered` is read as other values than `whole`. Both may lack the last values.
bool loses_fields(std::initializer_list<const value_thunks*> types, std::string_view lowered,
                  std::string_view whole);

template <auto Member, class... Given>
std::string encode_arguments(const type_versions* limits, const Given&... given) {
  std::string bytes;
  writer to{bytes, nullptr, limits}; // Without a sink it can't fail.
  write_arguments(to, arguments_of<Member>{}, given...);
  if (limits != nullptr && !limits->empty())
    [&]<class... Parameters>(type_list<Parameters...>) {
      has_lost_field |= loses_fields({thunks_of<Parameters>...}, bytes,
                                     encode_arguments<Member>(nullptr, given...));
    }(arguments_of<Member>{});
  return bytes;
}

/// A member function that the program uses as a message.
struct message_use {
  const definition& (*actor)();
  const char* key;
  const char* (*spelling)(); ///< The compiler's words for a function that has it as `Member`.
};

struct message_name {
  const definition* actor = nullptr;
  std::string signature{}; ///< Such as `deposit(int64)`.
  uint32_t id = 0;
};

/// Throws `std::logic_error` if the class's `define` lacks the message.
message_name find_message(const message_use& use);
/// Adds the versioned types of the arguments, and returns the signature.
std::string describe_message(const message_use& use, type_versions& types);
/// Has each offer check that the message is defined.
bool register_use(const message_use& use);

template <auto Member>
const char* spell_member() {
  return __PRETTY_FUNCTION__;
}

template <auto Member>
struct used_message {
  static constexpr message_use use{definition_of<typename shape_of<Member>::owner>,
                                   &member_key<Member>, spell_member<Member>};

  static const message_name& name() {
    static const auto found = find_message(use);
    return found;
  }
  // Taking the address of a flag has it initialized before `main`.
  static const message_name& name_in_handler() {
    [[maybe_unused]] const bool* const registered = &is_used;
    return name();
  }
  static const message_name& name_to_send() {
    [[maybe_unused]] const bool* const registered = &is_sent;
    return name_in_handler();
  }

private:
  static std::string describe(type_versions& types) { return describe_message(use, types); }

  static inline const bool is_used = register_use(use);
  static inline const bool is_sent = handlers::register_sent(describe);
};

template <class Actor, auto Message, class... Args>
encoded_request encode_request(const Args&... args) {
  static_assert(archive::is_one_of<typename shape_of<Message>::owner, Actor, void>,
                "caucus: this message belongs to another class than the actor");
  if constexpr (check_arguments<Message, Args...>())
    return {used_message<Message>::name().id, encode_arguments<Message>(nullptr, args...)};
  else
    return {};
}

} // namespace classes

} // namespace caucus
