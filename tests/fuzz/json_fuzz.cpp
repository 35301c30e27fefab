// libFuzzer: a body or a URL's query is either refused, or gives arguments that every replica can
// read and that mean the same after another round through JSON. Build with
//   clang++-22 -std=c++23 -g -O1 -fsanitize=fuzzer,address,undefined -I. -Iinclude
//     tests/fuzz/json_fuzz.cpp actors/json/*.cpp actors/gateway/{arguments,responses}.cpp
//     actors/replicated/machine/handler_table.cpp actors/call/{envelope,written_error}.cpp
//     actors/modules/versions/conversion.cpp
//     actors/upgrades/atom_spellings.cpp transport/http/percent.cpp base/*.cpp -lcaf_core
// The test "fuzz: json" plays tests/fuzz/json and some thousand samples on every compiler.
#include "actors/gateway/arguments.hpp"
#include "tests/fuzz/fuzz_checks.hpp"
#include "tests/unit/gateway/sample_order.hpp"

#include <nlohmann/json.hpp>

using namespace caucus;
using caucus::testing::require;

namespace {

/// The arguments, if they were accepted.
std::optional<std::string> check(const handler_table& table, const exposed_message& message,
                                 const gateway::read_arguments& read) {
  if (const auto* failed = std::get_if<gateway::failure>(&read)) {
    require(failed->status == 400 || failed->status == 413);
    require(nlohmann::json::accept(failed->to_json()));
    return std::nullopt;
  }
  require(table.find(message.id)->can_read(std::get<0>(read)));
  return std::get<0>(read);
}

} // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  static const auto table = orders::make_shop()
                              .expose(caf::put_atom_v)
                              .expose(caf::add_atom_v)
                              .expose(caf::get_atom_v, "text", "count", "flag")
                              .table();
  const std::string_view text{reinterpret_cast<const char*>(data), size};
  for (const auto& message : table.exposed_messages()) {
    check(table, message, gateway::arguments_from_query(message, text));
    const auto arguments = check(table, message, gateway::arguments_from_body(message, text));
    if (!arguments || message.name != "put") // Its result is its argument.
      continue;
    const auto json = std::get<0>(gateway::to_json_result(message, '\0' + *arguments));
    require(nlohmann::json::accept(json));
    const auto again = gateway::arguments_from_body(message, json);
    if (const auto* failed = std::get_if<gateway::failure>(&again))
      require(failed->status == 413); // The writer adds the fields that were left out.
    else
      require(std::get<0>(gateway::to_json_result(message, '\0' + std::get<0>(again))) == json);
  }
  return 0;
}

extern "C" size_t LLVMFuzzerCustomMutator(uint8_t* data, size_t size, size_t max_size,
                                          unsigned int seed);

extern "C" size_t LLVMFuzzerCustomMutator(uint8_t* data, size_t size, size_t max_size,
                                          unsigned int seed) {
  // Without a corpus: now and then start over from a sound input, one time in two as it is.
  if (seed % 64 == 0 || size < 2)
    return testing::start_over(std::as_bytes(std::span{orders::full_order}), seed % 128 == 0, data,
                               size, max_size);
  return LLVMFuzzerMutate(data, size, max_size);
}
