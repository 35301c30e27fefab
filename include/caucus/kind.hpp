#pragma once

#include "caucus/detail/classes/builder.hpp"

namespace caucus {

/// Lists what is stored of a type. A struct in a state or a message gets one in its `static void
/// define(caucus::fields<T>&)`.
template <class T, class Derived = void>
class fields {
public:
  using self = std::conditional_t<std::is_void_v<Derived>, fields, Derived>;

  explicit fields(classes::builder& made) : made_{made} {}

  /// Required. It is stored, so it must stay, and no other type of the program may have it.
  self& name(std::string_view text) {
    made_.set_name(text);
    return chain();
  }

  /// Stores a data member. The order of the fields must stay. JSON shows their names.
  template <auto Member>
  self& field(std::string_view field_name) {
    if constexpr (check_data_member<Member>()) {
      add_field<Member, type_of<Member>>(field_name);
    }
    return transient<Member>();
  }
  /// The last field came with this version of the type. In older data it keeps its initial value.
  self& since(uint32_t version) {
    made_.set_field_versions(version, layout_sink::no_end);
    return chain();
  }
  /// Takes the place of a field that the versions [first, end) had. The member function `void
  /// Take(Old)` gets its value from such data. A rolling upgrade also needs `Old Give() const`,
  /// which returns the value for the old program.
  template <auto Take, auto Give = nullptr>
  self& removed(uint32_t first, uint32_t end) {
    constexpr bool takes_one = classes::arguments_of<Take>::size == 1;
    static_assert(takes_one,
                  "caucus: removed<> needs a member function that takes the old field's value");
    if constexpr (takes_one)
      made_.add_field({}, classes::thunks_of_removed<T, Take, Give>(classes::arguments_of<Take>{}));
    made_.set_field_versions(first, end);
    return chain();
  }
  /// A data member that isn't stored, and can return to its initial value between any two calls.
  template <auto Member>
  self& transient() {
    if constexpr (check_data_member<Member>()) {
      static_assert(!std::is_array_v<type_of<Member>>,
                    "caucus: use std::array in place of a built-in array");
      made_.add_member(&classes::member_key<Member>,
                       classes::data_amount<classes::lone_member<type_of<Member>>>());
    }
    return chain();
  }

  /// For data of the form with atoms: the name and version in its `caucus::versioned`. Version 0
  /// stands for an `inspect` without that.
  self& stored_as(std::string_view type_name, uint32_t version = 1) {
    made_.set_stored_type(type_name, version);
    return chain();
  }

protected:
  classes::builder& made_;

private:
  template <auto Member>
  using type_of = std::remove_reference_t<decltype(std::declval<T&>().*Member)>;

  template <auto Member>
  static constexpr bool check_data_member() {
    constexpr bool is_data = std::is_member_object_pointer_v<
                               decltype(Member)> && std::is_invocable_v<decltype(Member), T&>;
    static_assert(is_data,
                  "caucus: a field is a data member of this class, such as &account::cents");
    return is_data;
  }

  template <auto Member, class Type>
  void add_field(std::string_view field_name) {
    if constexpr (classes::is_collection<Type>) {
      static_assert(!std::is_void_v<Derived>,
                    "caucus: a collection must be a direct member of the actor class");
      made_.add_field(field_name, classes::collection_functions<T, Member, Type>::thunks);
    } else {
      constexpr bool is_storable = classes::is_storable<Type>();
      static_assert(is_storable, "caucus: this field's type can't be stored: use numbers, "
                                 "std::string, containers, or a struct with a define function");
      if constexpr (is_storable)
        made_.add_field(field_name, classes::field_functions<T, Member>::thunks);
    }
  }
  self& chain() { return static_cast<self&>(*this); }
};

/// Who may reach a message or an index over HTTP.
template <class Options>
class access_options {
public:
  access_options(classes::builder& made, classes::entry_point target)
    : made_{made}, target_{target} {}

  /// Opens it to all callers (docs/reference/http-actors.md).
  Options& expose() {
    made_.expose(target_);
    return chain();
  }

  // Each of these rules opens it to operators and to those that the rule names, but not to other
  // callers (docs/reference/end-users.md).
  Options& allow_everybody() {
    made_.allow_everybody(target_);
    return chain();
  }
  /// Any user who is signed in.
  Options& allow_users() {
    made_.allow_users(target_);
    return chain();
  }
  /// The user whose subject is the actor's name, or the first part of the key that is searched for.
  Options& allow_owner() {
    made_.allow_owner(target_);
    return chain();
  }
  /// Users and callers with this role.
  Options& allow_role(std::string_view role) {
    made_.allow_role(target_, role);
    return chain();
  }

protected:
  Options& chain() { return static_cast<Options&>(*this); }

  classes::builder& made_;
  classes::entry_point target_;
};

class index_options : public access_options<index_options> {
public:
  using access_options::access_options;

  /// Raise it whenever the index gives other keys for the same state. It is then filled anew.
  index_options& version(uint32_t number) {
    made_.set_index_version(target_.position, number);
    return *this;
  }
};

/// What else there is to say about one message.
class message_options : public access_options<message_options> {
public:
  using access_options::access_options;

  /// The users for whom this query returns true. It needs a `message` line of its own.
  template <auto Query>
  message_options& allow_if() {
    using shape = classes::shape_of<Query>;
    constexpr bool is_rule = !shape::is_command && shape::arguments::size == 0
                             && std::is_same_v<typename shape::result, bool>;
    static_assert(
      is_rule,
      "caucus: a rule is a member function such as 'bool is_member(const caucus::call&) const'");
    if constexpr (is_rule)
      made_.allow_if(target_.position, classes::used_message<Query>::use);
    return chain();
  }

  /// Lists a code of its refusals in the OpenAPI document.
  message_options& refuses(std::string_view code, uint16_t status = refusal{}.status) {
    made_.add_refusal(target_.position, code, status);
    return *this;
  }
  /// For data of the form with atoms: its name in the log, such as `add item(shop::item)`.
  message_options& stored_as(std::string_view signature) {
    made_.set_signature(target_.position, signature);
    return *this;
  }
};

/// Lists the fields and messages of an actor class, in its `static void define(caucus::kind<T>&)`.
template <class T>
class kind : public fields<T, kind<T>> {
public:
  using fields<T, kind>::fields;

  /// A const member function is a query, and any other a command. The name and the types of the
  /// parameters identify the message in the log. HTTP callers use the names of the arguments.
  template <auto Member, class... Names>
  message_options message(std::string_view message_name, const Names&... argument_names) {
    size_t position = 0;
    if constexpr (classes::check_message<T, Member, sizeof...(Names)>())
      position = this->made_.add_message(message_name, {argument_names...},
                                         classes::message_functions<Member>::thunks);
    return {this->made_, {position}};
  }
  /// Lets callers find named actors by a data member, or by the result of a const member function.
  /// That is a key, an optional one, or a container of keys (docs/reference/indexes.md).
  template <auto Member>
  index_options index(std::string_view index_name) {
    size_t position = 0;
    if constexpr (classes::check_index<T, Member>())
      position = this->made_.add_index(index_name, classes::index_functions<T, Member>::thunks);
    return {this->made_, {position, true}};
  }

  /// What `call::version` says once the group has switched to this program. By default, and at
  /// least, it is the newest version among the fields. Raise it when a handler's behaviour changes.
  kind& version(uint32_t number) {
    this->made_.set_version(number);
    return *this;
  }
  /// As in `kind_options`. Only the first offer in a cluster decides.
  kind& shards(uint32_t count) {
    this->made_.set_shards(count);
    return *this;
  }
  kind& replicas(uint32_t count) {
    this->made_.set_replicas(count);
    return *this;
  }
  /// For a group whose handlers may take long: a thread of its own.
  kind& detached() {
    this->made_.set_detached();
    return *this;
  }
  /// For a group: an exception undoes the command instead of stopping the group. Each command then
  /// copies the state. Named actors always undo it.
  kind& rejects_on_throw() {
    this->made_.set_rejects_on_throw();
    return *this;
  }
};

template <class T>
class workflow_kind;

namespace classes {

template <class T, class Argument>
concept is_defined_by = requires(Argument& argument) {
  T::define(argument);
};

template <class T, class Argument>
void run_define(builder& made, Argument& argument) {
  try {
    T::define(argument);
  } catch (...) {
    made.note_exception();
  }
}

template <class T>
const definition& make_definition() {
  constexpr bool is_actor = is_defined_by<T, kind<T>>;
  constexpr bool is_defined = is_actor || is_defined_by<T, fields<T>>;
  static_assert(is_defined, "caucus: the class needs a public 'static void "
                            "define(caucus::kind<T>&)', or caucus::fields<T> if it is no actor");
  static_assert(
    std::is_default_constructible_v<T>,
    "caucus: an actor class needs a default constructor, which gives the initial state");
  builder made{typeid(T)};
  if constexpr (is_defined && std::is_default_constructible_v<T>) {
    if constexpr (is_actor)
      made.set_state(thunks_of_state<T>());
    std::conditional_t<is_actor, kind<T>, fields<T>> argument{made};
    try {
      made.set_data_amount(data_amount<T>());
    } catch (...) { // The offer runs the constructor again, and reports its exception.
    }
    run_define<T>(made, argument);
  }
  return made.finish();
}

template <class T>
const definition& definition_of() {
  if constexpr (requires { static_cast<void (*)(workflow_kind<T>&)>(+T::define); }) {
    static const definition& made = workflow_kind<T>::make_definition();
    return made;
  } else {
    static const definition& made = make_definition<T>();
    return made;
  }
}

} // namespace classes

} // namespace caucus
