#pragma once

#include "actors/call/own_commands.hpp"
#include "actors/data/formats.hpp"

#include <bitset>

namespace caucus::modules {

/// Whether a command runs the program's handlers, or an operator has skipped it.
enum class handling : uint8_t { run, skip };

/// Which module has which of Caucus's own commands and queries, and which key space. Adding one a
/// second time throws `std::logic_error`.
///
/// A handler takes the decoded body, or nothing if `Body` is `void`. It returns nothing, a value to
/// encode, bytes, a `reply`, or a `result`, whose error refuses the command as not executed.
class command_table {
public:
  /// As `Body`: the handler gets all bytes, with the prefix.
  struct undecoded {};

  void add_key_spaces(std::initializer_list<messaging::key_space> spaces);

  template <class Body = void>
  void add_command(own_command id, auto handler) {
    add_row(commands_, id, decoding<Body>(handler));
  }
  template <class Body = void>
  void add_query(own_command id, auto handler) {
    add_row(queries_, id, decoding<Body>(handler));
  }
  /// For a command that calls the program's handlers: what is left to do if an operator skips it.
  template <class Body>
  void add_skip(own_command id, auto handler) {
    add_row(skips_, id, decoding<Body>(handler));
  }
  /// For the same commands: names the call at a position, without running the program's code.
  template <class Body>
  void add_description(own_command id, auto describe) {
    descriptions_.emplace_back(id, [describe](std::string_view command, uint64_t position) {
      return describe(body_of<Body>(command), position);
    });
  }

  /// Throws `unreadable_command` if no module has the command.
  [[nodiscard]] apply_result apply(std::string_view command) const;
  [[nodiscard]] apply_result query(std::string_view question) const;
  void skip(std::string_view command) const;
  /// Empty if the command has no description.
  [[nodiscard]] std::string describe(std::string_view command, uint64_t position) const;

private:
  template <class Signature>
  using row_list = std::vector<std::pair<own_command, std::function<Signature>>>;
  using handler_list = row_list<apply_result(std::string_view)>;

  static void add_row(handler_list& rows, own_command id,
                      std::function<apply_result(std::string_view)> handler);

  static apply_result to_reply(const shared_bytes& bytes) { return bytes; }
  static apply_result to_reply(const result<void>& done) {
    return done ? apply_result{shared_bytes{}} : done.reason();
  }
  template <class T>
  static apply_result to_reply(const result<T>& value) {
    return value ? to_reply(*value) : apply_result{value.reason()};
  }
  template <class T>
  static apply_result to_reply(const reply<T>& value) {
    return data::encode_reply(value);
  }
  template <class T>
  static apply_result to_reply(const T& value) {
    return shared_bytes::copy_of(messaging::encode(value));
  }

  template <class Body>
  static auto decoding(auto handler) {
    return [handler](std::string_view bytes) -> apply_result {
      const auto run = [&] {
        if constexpr (std::is_void_v<Body>)
          return handler();
        else if constexpr (std::is_same_v<Body, undecoded>)
          return handler(bytes);
        else
          return handler(body_of<Body>(bytes));
      };
      if constexpr (std::is_void_v<decltype(run())>) {
        run();
        return shared_bytes{};
      } else {
        return to_reply(run());
      }
    };
  }

  handler_list commands_;
  handler_list queries_;
  handler_list skips_;
  row_list<std::string(std::string_view, uint64_t)> descriptions_;
  std::bitset<256> key_spaces_;
};

} // namespace caucus::modules
