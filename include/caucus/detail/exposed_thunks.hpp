#pragma once

// From the signature of a message to the functions that serve it as JSON.

#include "caucus/detail/handler_thunks.hpp"
#include "caucus/detail/json_reader.hpp"
#include "caucus/detail/json_writer.hpp"

namespace caucus::handlers {

template <class Signature, class Args = typename Signature::template args<list>>
struct json_thunks;
template <class Signature, class... Args>
struct json_thunks<Signature, list<Args...>> {
  using result = typename Signature::result;
  using names = std::vector<std::string>;

  /// Atoms aren't counted, since they have no value.
  static constexpr size_t argument_count = (size_t{!spelling::is_atom<Args>} + ... + 0);
  template <class First>
  static constexpr bool begins_with =
    std::is_same_v<First, std::tuple_element_t<0, std::tuple<Args..., void>>>;

  static exposed_message expose(const names& argument_names) {
    const auto signature = name_of(static_cast<list<Args...>*>(nullptr));
    auto name = signature.substr(0, signature.find('('));
    name.erase(0, name.rfind(':') + 1); // The namespace of a type.
    // CAF 1.x gives its own atoms no text, so `caf::get_atom` would have another path there.
    if (constexpr std::string_view suffix = "_atom"; name.ends_with(suffix))
      name.resize(name.size() - suffix.size());
    return {.id = hash_of(signature),
            .name = std::move(name),
            .argument_names = argument_names,
            .argument_count = argument_count,
            .read_arguments = read_arguments,
            .write_result = write_result,
            .describe_arguments = describe_arguments,
            .describe_result = describe_result};
  }

private:
  template <class F>
  static caf::error walk_arguments(F& f, std::tuple<Args...>& args, const names& named) {
    size_t position = 0;
    const auto one = [&]<class T>(T& x) -> caf::error {
      if constexpr (spelling::is_atom<T>)
        return {};
      else
        return named.empty() ? f(x) : f.named(named[position++], x, true);
    };
    const auto all = [&] {
      caf::error failed;
      std::apply(
        [&](auto&... x) { static_cast<void>((... || static_cast<bool>(failed = one(x)))); }, args);
      return failed;
    };
    return argument_count == 1 && named.empty() ? all() : f.record(all);
  }

  static caf::error read_arguments(json_codec::cursor& from, const names& named, std::string& to) {
    std::tuple<Args...> args;
    json_codec::reader reader{from};
    auto failed = walk_arguments(reader, args, named);
    return failed ? failed : archive_writer{to}(args);
  }

  static caf::error describe_arguments(const names& named, json_codec::sink& to) {
    std::tuple<Args...> args;
    json_codec::writer writer{to};
    return walk_arguments(writer, args, named);
  }

  static caf::error write_result(std::string_view bytes, json_codec::sink& to) {
    if constexpr (std::is_void_v<result>) {
      return describe_result(to);
    } else {
      result value{};
      archive_reader from{bytes};
      if (auto failed = from(value))
        return failed;
      return from.at_end() ? json_codec::writer{to}(value)
                           : archive_reader::malformed("there are extra bytes after a result");
    }
  }

  static caf::error describe_result(json_codec::sink& to) {
    if constexpr (std::is_void_v<result>) {
      to.null();
      return {};
    } else {
      return json_codec::writer{to}(result{});
    }
  }
};

/// Finds the message that `expose(first, names...)` means.
template <class First, size_t Names, class... Signatures>
struct exposed_choice {
  template <class Signature>
  static constexpr bool has_first = json_thunks<Signature>::template begins_with<First>;
  static constexpr size_t candidates = (size_t{has_first<Signatures>} + ... + 0);
  template <class Signature>
  static constexpr bool fits() {
    const bool has_count = json_thunks<Signature>::argument_count == Names;
    return (has_count || (Names == 0 && candidates == 1)) && has_first<Signature>;
  }

  static void add(std::vector<exposed_message>& to, const std::vector<std::string>& names) {
    static_assert(candidates > 0, "caucus: expose(): no message of the Interface begins with this");
    static_assert(candidates == 0 || (size_t{fits<Signatures>()} + ... + 0) == 1,
                  "caucus: expose(): give a name to each argument of the message, or to none. "
                  "Messages with the same atom are told apart by their number of arguments");
    (add_if_fits<Signatures>(to, names), ...);
  }

private:
  template <class Signature>
  static void add_if_fits(std::vector<exposed_message>& to, const std::vector<std::string>& names) {
    if constexpr (fits<Signature>()) {
      auto message = json_thunks<Signature>::expose(names);
      std::erase_if(to, [&](const exposed_message& x) { return x.id == message.id; });
      to.push_back(std::move(message));
    }
  }
};

/// A `replicated_type` of which some messages are exposed over HTTP.
template <class Type, class... Signatures>
class exposing_type {
public:
  using handle_type = typename Type::handle_type;
  using state_type = typename Type::state_type;

  explicit exposing_type(Type type) : type_{type} {}

  [[nodiscard]] exposing_type expose() const {
    auto changed = *this;
    changed.messages_ = {json_thunks<Signatures>::expose({})...};
    for (const auto& named : messages_)
      for (auto& x : changed.messages_)
        if (x.id == named.id)
          x = named;
    return changed;
  }
  template <class First, class... Names>
  [[nodiscard]] exposing_type expose(const First&, const Names&... names) const {
    auto changed = *this;
    exposed_choice<First, sizeof...(Names), Signatures...>::add(changed.messages_,
                                                                {std::string{names}...});
    return changed;
  }
  [[nodiscard]] exposing_type throwing(on_throw what) const {
    auto changed = *this;
    changed.type_ = type_.throwing(what);
    return changed;
  }
  [[nodiscard]] exposing_type undoing_refusals() const {
    auto changed = *this;
    changed.type_ = type_.undoing_refusals();
    return changed;
  }
  [[nodiscard]] exposing_type detached() const {
    auto changed = *this;
    changed.type_ = type_.detached();
    return changed;
  }
  [[nodiscard]] exposing_type version(uint32_t number) const {
    auto changed = *this;
    changed.type_ = type_.version(number);
    return changed;
  }
  template <class Handler>
  refused command(Handler) const {
    static_assert(sizeof(Handler) == 0, "caucus: expose() comes after all handlers");
    return {};
  }
  template <class Handler>
  refused query(Handler handler) const {
    return command(handler);
  }

  [[nodiscard]] handler_table table() const {
    auto made = type_.table();
    made.exposed = std::make_shared<const std::vector<exposed_message>>(messages_);
    return made;
  }

private:
  Type type_;
  std::vector<exposed_message> messages_;
};

} // namespace caucus::handlers
