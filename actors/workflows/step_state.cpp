#include "actors/workflows/step_state.hpp"

namespace caucus::workflows {

namespace {

uint64_t fingerprint_of(const step_state& step, std::string_view values) {
  return records::digest_of(
    step.request ? step.request->target + step.request->key : step.result_type, values);
}

type_versions versions_in(const classes::value_list& types, std::string_view values) {
  type_versions found;
  classes::reader from{values, found};
  types.copy(&from, nullptr);
  return found;
}

std::string request_body_of(const step_state& request, const type_versions* limits) {
  const auto& types = request.types.types;
  return types.empty() ? request.values
                       : classes::to_json_body(*types.front(), request.values, limits).bytes;
}

std::string show_difference(const std::string& before, const std::string& now) {
  constexpr size_t shown_bytes_max = 300;
  const auto common = static_cast<size_t>(std::ranges::mismatch(before, now).in1 - before.begin());
  const auto start = common - std::min(common, shown_bytes_max / 2);
  const auto excerpt = [start](const std::string& text) {
    return (start != 0 ? "(..." : "(") + text.substr(start, shown_bytes_max)
           + (text.size() > start + shown_bytes_max ? "...)" : ")");
  };
  return excerpt(before) + " and now " + excerpt(now);
}

} // namespace

bool step_state::has_failed() const {
  return outcome
         && (outcome->content.type == event_type::failed
             || (type == step_type::signal && outcome->content.type == event_type::timed_out));
}

step_failure step_state::failure() const {
  return decode_failure(outcome && is_call(type)
                          ? outcome->content.payload
                          : encode_failure({"timeout", "the " + label + " hasn't come in time"}));
}

step_record step_state::to_record(const type_versions* limits, const std::string& default_key,
                                  bool has_addition) const {
  if (!is_call(type))
    return {type, due_ns, is_delay};
  auto stored = lowered(types, values, limits);
  step_record record{
    type, due_ns, is_delay, message, fingerprint_of(*this, stored), versions_in(types, stored)};
  if (request) {
    auto sent = *request;
    sent.body = request_body_of(*this, limits);
    if (sent.key.empty())
      sent.key = default_key;
    if (has_addition && !sent.addition) // It lets the step take a large answer.
      sent.addition.emplace();
    stored = messaging::encode(sent);
  }
  record.message.content.arguments = std::move(stored);
  return record;
}

std::string step_state::describe_difference(const step_record& recorded) const {
  const auto now = types.types.empty() ? values : values_as_text(types, values);
  if (!request) {
    const auto before = values_as_text(types, recorded.message.content.arguments);
    return before != now ? show_difference(before, now)
                         : "the result's type is now '" + result_type
                             + "', or the arguments differ where they aren't shown";
  }
  const auto sent = messaging::request_in(recorded.message);
  if (sent.target != request->target)
    return "the URL " + show_difference(sent.target, request->target);
  const bool has_same_body = sent.body == request_body_of(*this, &recorded.versions);
  return has_same_body
           ? "the key "
               + show_difference(sent.key, request->key.empty() ? "a generated one" : request->key)
           : show_difference(sent.body, now);
}

bool step_state::matches(const step_record& recorded) const {
  if (!is_call(type) || fingerprint_of(*this, values) == recorded.fingerprint)
    return true;
  const auto older = lowered(types, values, &recorded.versions);
  // If this program can't write the old version any more, there is nothing to compare.
  return fingerprint_of(*this, older) == recorded.fingerprint
         || conversion{recorded.versions, versions_in(types, older)}.has_lowered();
}

} // namespace caucus::workflows
