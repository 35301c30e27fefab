#include "actors/replicated/machine/written_error.hpp"

#include "actors/message_state/formats.hpp"
#include "caucus/detail/classes/packed_refusal.hpp"
#include "caucus/detail/spelling/error_category.hpp"

namespace caucus {

namespace {

/// In CAF's error, this follows the message, code and status of a refusal.
constexpr std::string_view refusal_tag = "refusal";
/// Begins a text that holds a whole refusal. It is no UTF-8, so no message begins with it.
constexpr char packed_refusal_mark = '\xff';

} // namespace

caf::error with_refusal(const caf::error& base, const refusal& reason) {
  return make_error(
    base.code(), static_cast<uint64_t>(base.category()),
    caf::make_message(reason.message, reason.code, reason.status, std::string{refusal_tag}));
}

caf::error to_error(const refusal& reason) {
  return with_refusal(caf::sec::invalid_argument, reason);
}

std::optional<refusal> refusal_of(const caf::error& failure) {
  using std::string;
  if (!failure)
    return std::nullopt;
  const auto& parts = failure.context();
  if (!parts.match_elements<string, string, uint16_t, string>()
      || parts.get_as<string>(3) != refusal_tag)
    return std::nullopt;
  return refusal{parts.get_as<string>(1), parts.get_as<string>(0), parts.get_as<uint16_t>(2)};
}

written_error read_written_error(std::string_view written) {
  written_error found;
  auto& [code, message, status, former_error] = found.reason;
  uint64_t category = 0;
  std::vector<std::string> texts;
  archive_reader from{written};
  auto failed = from(found.code, category, texts);
  if (!failed && !from.at_end()) {
    failed = from(code, status);
    found.refusal_bytes = messaging::encode(code, status).size();
  }
  if (failed || !from.at_end())
    throw unreadable_command{"a handler's error doesn't decode"};
  for (const auto& one : texts)
    message.append(message.empty() ? "" : ", ").append(one);
  if (message.empty())
    message = code.empty() ? "error " + std::to_string(found.code) : code;
  return found;
}

refusal refusal_like(const caf::error& former, std::string code) {
  refusal made{std::move(code)};
  handlers::write_error(former ? former : caf::sec::invalid_argument, made.former_error);
  const auto written = read_written_error(std::string_view{made.former_error}.substr(1));
  made.former_error.resize(made.former_error.size() - written.refusal_bytes);
  made.message = written.reason.message;
  return made;
}

std::string text_for(std::string_view continuation, refusal reason) {
  return continuation.ends_with(std::string{classes::refusal_type_name} + ")")
           ? classes::pack(reason)
           : std::move(reason.message);
}

std::string classes::pack(const refusal& reason) {
  // The message has no length, because a long text is cut off on its way.
  return packed_refusal_mark + messaging::encode(reason.code, reason.status) + reason.message;
}

refusal classes::unpack(std::string text) {
  refusal found;
  if (!text.starts_with(packed_refusal_mark)
      || archive_reader{std::string_view{text}.substr(1)}(found.code, found.status))
    return {{}, std::move(text)};
  found.message = text.substr(pack(found).size());
  return found;
}

} // namespace caucus
