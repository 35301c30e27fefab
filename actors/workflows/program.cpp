#include "actors/workflows/program.hpp"

#include "actors/json/text_sink.hpp"
#include "actors/messaging/call_formats.hpp"

namespace caucus::workflows {

std::optional<std::string> convert(const classes::value_list& types, std::string_view bytes,
                                   const type_versions* limits) {
  conversion made{limits != nullptr ? *limits : type_versions{}};
  return classes::convert_values(types, bytes, made) ? std::nullopt
                                                     : std::optional{std::move(made.bytes)};
}

std::string lowered(const classes::value_list& types, const std::string& bytes,
                    const type_versions* limits) {
  return limits != nullptr && !limits->empty() ? convert(types, bytes, limits).value_or(bytes)
                                               : bytes;
}

std::string values_as_text(const classes::value_list& values, std::string_view bytes) {
  classes::reader from{bytes};
  std::string text;
  for (const auto* type : values.types) {
    json_codec::text_sink json{messaging::failure_text_bytes_max};
    json.write_integers_as_numbers();
    classes::json_writer to{json};
    if (type->to_json(&from, to, nullptr) && !json.is_truncated())
      return "(this program can't read it)";
    text.append(text.empty() ? "" : ", ").append(json.take());
  }
  return text;
}

} // namespace caucus::workflows
