// `caucus call` and `caucus show`.

#include "apps/caucus/actors/actor_address.hpp"
#include "apps/caucus/actors/message_caller.hpp"
#include "apps/caucus/cluster/commands.hpp"
#include "apps/caucus/text/printable.hpp"

#include <algorithm>
#include <iostream>
#include <random>

namespace caucus_tool {

namespace {

/// A node takes less, and says how much.
constexpr size_t arguments_bytes_max = size_t{16} << 20;
/// Printing JSON recurses.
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

/// As they were written, so that no number is rounded. Empty if there are none.
std::string read_arguments(const cluster_line& x) {
  if (!x.arguments)
    return {};
  auto text = *x.arguments == "-" ? read_standard_input() : *x.arguments;
  try {
    [[maybe_unused]] const auto checked = json::parse(text);
  } catch (const json::exception& wrong) {
    const std::string_view why = wrong.what(); // "[json.exception.parse_error.101] parse error…"
    throw failure{2, "the arguments aren't JSON: " + std::string{why.substr(why.find(' ') + 1)}};
  }
  return text;
}

message_caller::idempotency choose_key(const cluster_line& x) {
  if (!x.idempotency_key) {
    std::random_device chance;
    std::string key;
    while (key.size() < 32)
      key += "0123456789abcdef"[chance() % 16];
    return {key, true};
  }
  const auto& key = *x.idempotency_key;
  if (key.empty()
      || !std::all_of(key.begin(), key.end(), [](char c) { return c > ' ' && c < 127; }))
    throw failure{2, "--idempotency-key must consist of visible ASCII characters, without blanks"};
  return {key};
}

/// Keeps the order of the fields.
nlohmann::ordered_json parse_for_printing(const std::string& text) {
  return nlohmann::ordered_json::parse(text, [](int depth, auto /*event*/, auto& /*value*/) {
    if (depth > printed_depth_max)
      throw failure{1, "the answer is nested too deeply to be indented; use --json"};
    return true;
  });
}

void print_json(std::string_view text) {
  std::cout << printable_json(text.substr(0, text.find_last_not_of("\r\n") + 1)) << '\n';
}

void print_event(const event_reader::event& event) {
  if (event.type == "failure") {
    const auto why = text_of(json::parse(event.data, nullptr, false), "message");
    std::cerr << "caucus: " << printable(why.empty() ? event.data : why) << '\n';
  } else if (json::accept(event.data)) {
    print_json(event.data);
    if (!std::cout.flush())
      throw failure{1, "standard output can't be written"};
  }
}

} // namespace

int run_call(const cluster_line& x) {
  const auto path = actor_address::parse(x.actor).message_path(x.message);
  const auto key = choose_key(x);
  const auto arguments = read_arguments(x);
  message_caller caller{x.open(), std::chrono::milliseconds{x.timeout_ms}};
  if (x.watches)
    caller.watch(path + (x.arguments ? "?arguments=" + caucus::http::to_percent(arguments) : ""),
                 print_event);
  const auto returned = caller.call({path, arguments}, key);
  print_json(x.as_json ? returned : parse_for_printing(returned).dump(2));
  return 0;
}

int run_show_state(const cluster_line& x) {
  const auto path = actor_address::parse(x.actor).state_path();
  const auto answer = or_fail(x.open().get(path));
  if (x.as_json) {
    print_json(answer.text);
    return 0;
  }
  if (!truth_of(answer.fields, "exists"))
    throw failure{1, x.actor + " has no stored state"};
  print_json(parse_for_printing(answer.text)["state"].dump(2));
  if (truth_of(answer.fields, "is_truncated"))
    std::cerr << "caucus: the state is large, and this is only a part of it\n";
  return 0;
}

} // namespace caucus_tool
