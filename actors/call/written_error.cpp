#include "actors/call/written_error.hpp"

#include "actors/messaging/formats.hpp"
#include "caucus/detail/classes/packed_refusal.hpp"
#include "caucus/detail/handler_table.hpp"
#include "caucus/detail/handler_values.hpp"
#include "caucus/detail/spelling/caf_spelling.hpp"
#include "caucus/detail/spelling/error_category.hpp"

#include <caf/message_builder.hpp>

namespace caucus {

namespace {

/// In CAF's error, this follows the texts, code and status of a refusal.
constexpr std::string_view refusal_tag = "refusal";
/// Begins a text that holds a whole refusal. It is no UTF-8, so no message begins with it.
constexpr char packed_refusal_mark = '\xff';

/// What is stored of a handler's error.
struct error_parts {
  uint8_t code = 0;
  uint64_t category = 0;
  std::vector<std::string> texts{};
  std::optional<refusal> reason{}; ///< Without its message, which is in `texts`.

  caf::error read(archive_reader& from) {
    if (auto failed = from(code, category, texts); failed || from.at_end())
      return failed;
    auto& found = reason.emplace();
    return from(found.code, found.status);
  }

  [[nodiscard]] refusal as_refusal() const {
    auto made = reason.value_or(refusal{});
    for (const auto& text : texts)
      made.message.append(made.message.empty() ? "" : ", ").append(text);
    return made;
  }

  [[nodiscard]] caf::error as_error() const {
    caf::message_builder context;
    for (const auto& text : texts)
      context.append(text);
    if (reason)
      context.append(reason->code).append(reason->status).append(std::string{refusal_tag});
    return make_error(code, category, context.to_message());
  }
};

error_parts split_error(const caf::error& failure) {
  using std::string;
  error_parts parts{failure.code(), static_cast<uint64_t>(failure.category())};
  const auto& context = failure.context();
  auto end = context.size();
  if (end >= 3 && context.match_element<string>(end - 3) && context.match_element<uint16_t>(end - 2)
      && context.match_element<string>(end - 1) && context.get_as<string>(end - 1) == refusal_tag) {
    end -= 3;
    parts.reason = {.code = context.get_as<string>(end),
                    .status = context.get_as<uint16_t>(end + 1)};
  }
  for (size_t i = 0; i < end; ++i)
    parts.texts.push_back(context.match_element<string>(i) ? context.get_as<string>(i)
                                                           : spelling::text_at(context, i));
  return parts;
}

} // namespace

std::string refusal_trailer(const refusal& reason) {
  return messaging::encode(reason.code, reason.http_status());
}

void handlers::write_error(const caf::error& what, std::string& to) {
  const auto parts = split_error(what);
  to += '\1' + messaging::encode(parts.code, parts.category, parts.texts);
  if (parts.reason)
    to += refusal_trailer(*parts.reason);
}

caf::error handlers::read_error(archive_reader& from, caf::error& what) {
  error_parts parts;
  auto failed = parts.read(from);
  if (!failed)
    what = parts.as_error();
  return failed;
}

caf::error to_error(const refusal& reason) {
  return caf::make_error(caf::sec::invalid_argument, reason.message, reason.code, reason.status,
                         std::string{refusal_tag});
}

std::optional<refusal> refusal_of(const caf::error& failure) {
  const auto parts = failure ? split_error(failure) : error_parts{};
  return parts.reason ? std::optional{parts.as_refusal()} : std::nullopt;
}

written_error read_written_error(std::string_view written) {
  error_parts parts;
  archive_reader from{written};
  if (parts.read(from) || !from.at_end())
    throw unreadable_command{"a handler's error doesn't decode"};
  auto reason = parts.as_refusal();
  if (reason.message.empty())
    reason.message = reason.code.empty() ? "error " + std::to_string(parts.code) : reason.code;
  return {parts.code, std::move(reason), parts.reason ? refusal_trailer(*parts.reason).size() : 0};
}

refusal refusal_like(const caf::error& former, std::string code) {
  refusal made{std::move(code)};
  handlers::write_error(former ? former : caf::sec::invalid_argument, made.former_error);
  const auto written = read_written_error(std::string_view{made.former_error}.substr(1));
  made.former_error.resize(made.former_error.size() - written.refusal_bytes);
  made.message = written.reason.message;
  return made;
}

std::string failure_argument(std::string_view continuation, refusal reason) {
  return continuation.ends_with(std::string{classes::refusal_type_name} + ")")
           ? classes::pack(reason)
           : std::move(reason.message);
}

refusal unfinished() {
  return {unfinished_code, "the workflow hasn't finished yet; ask again", 409};
}

bool is_unfinished(std::string_view result) {
  return !result.starts_with('\0') && result.ends_with(refusal_trailer(unfinished()));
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
