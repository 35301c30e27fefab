// `caucus call` and `caucus show`.

#include "apps/caucus/actors/actor_address.hpp"
#include "apps/caucus/actors/message_caller.hpp"
#include "apps/caucus/cluster/commands.hpp"
#include "base/printable.hpp"
#include "transport/tls/secret.hpp"

#include <algorithm>
#include <iostream>

namespace caucus_tool {

namespace {

/// Bounds the tool's memory only. Nodes have a lower limit, and report it when they refuse a call.
constexpr size_t arguments_bytes_max = size_t{16} << 20;
/// Printing JSON is recursive, so deeper nesting could overflow the stack.
constexpr int printed_depth_max = 1000;

std::string read_standard_input() {
  std::string bytes(arguments_bytes_max + 1, '\0');
  std::cin.read(bytes.data(), static_cast<std::streamsize>(bytes.size()));
  bytes.resize(static_cast<size_t>(std::cin.gcount()));
  if (bytes.size() > arguments_bytes_max)
    throw failure{2, "standard input has more than 16 MiB"};
  const auto text = caucus::saved_text::decode(bytes);
  if (!text)
    throw failure{2, "standard input: " + text.reason().what};
  return text->text();
}

/// Validates the JSON arguments and returns them verbatim, so that no number is rounded. Returns an
/// empty string if there are none.
std::string read_arguments(const cluster_options& options) {
  if (!options.arguments)
    return {};
  auto text = *options.arguments == "-" ? read_standard_input() : *options.arguments;
  try {
    [[maybe_unused]] const auto checked =
      json::parse(text, nullptr, /*allow_exceptions=*/true, /*ignore_comments=*/true);
  } catch (const json::exception& parse_error) {
    // "[json.exception.parse_error.101] parse error…"
    const std::string_view message = parse_error.what();
    throw failure{2, "the arguments aren't JSON: "
                       + std::string{message.substr(message.find(' ') + 1)}};
  }
  return text;
}

/// Returns the user's idempotency key or else a random one, which the call may drop.
message_caller::idempotency choose_key(const cluster_options& options) {
  if (!options.idempotency_key)
    return {caucus::tls::random_hex(16), true};
  const auto& key = *options.idempotency_key;
  if (key.empty()
      || !std::all_of(key.begin(), key.end(), [](char c) { return c > ' ' && c < 127; }))
    throw failure{2, "--idempotency-key must consist of visible ASCII characters, without blanks"};
  return {key};
}

/// Parses JSON and preserves the order of its fields.
nlohmann::ordered_json parse_for_printing(const std::string& text) {
  return nlohmann::ordered_json::parse(text, [](int depth, auto /*event*/, auto& /*value*/) {
    if (depth > printed_depth_max)
      throw failure{1, "the answer is nested too deeply to be indented; use --json"};
    return true;
  });
}

void print_json(std::string_view text) {
  std::cout << caucus::printable_json(text.substr(0, text.find_last_not_of("\r\n") + 1)) << '\n';
}

void print_event(const event_reader::event& event) {
  if (event.type == "failure") {
    const auto message = string_field(json::parse(event.data, nullptr, false), "message");
    std::cerr << "caucus: " << caucus::printable(message.empty() ? event.data : message) << '\n';
  } else if (json::accept(event.data)) {
    print_json(event.data);
    if (!std::cout.flush())
      throw failure{1, "standard output can't be written"};
  }
}

} // namespace

int run_call(const cluster_options& options) {
  const auto path = actor_address::parse(options.actor).message_path(options.message);
  const auto key = choose_key(options);
  const auto arguments = read_arguments(options);
  message_caller caller{options.make_client(), std::chrono::milliseconds{options.timeout_ms}};
  if (options.watches)
    caller.watch(path
                   + (options.arguments ? "?arguments=" + caucus::http::to_percent(arguments) : ""),
                 print_event);
  const auto result_json = caller.call({path, arguments}, key);
  print_json(options.as_json ? result_json : parse_for_printing(result_json).dump(2));
  return 0;
}

int run_show_state(const cluster_options& options) {
  const auto path = actor_address::parse(options.actor).page_path("state");
  const auto response = value_or_throw(options.make_client().get(path));
  if (options.as_json) {
    print_json(response.text);
    return 0;
  }
  if (!bool_field(response.fields, "exists"))
    throw failure{1, options.actor + " has no stored state"};
  print_json(parse_for_printing(response.text)["state"].dump(2));
  if (bool_field(response.fields, "is_truncated"))
    std::cerr << "caucus: the state is large, and this is only a part of it\n";
  return 0;
}

} // namespace caucus_tool
