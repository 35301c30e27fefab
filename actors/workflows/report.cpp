#include "actors/workflows/report.hpp"

#include <nlohmann/json.hpp>

namespace caucus::workflows {

namespace {

constexpr uint64_t events_in_page = 50;
constexpr size_t listed_steps_max = 20;
constexpr int64_t ns_per_ms = 1'000'000;

/// In the order of `event_type`.
constexpr std::array event_names{"started",
                                 "signal",
                                 "cancel_requested",
                                 "succeeded",
                                 "succeeded",
                                 "failed",
                                 "due",
                                 "began",
                                 "wait_ended",
                                 "completed",
                                 "aborted",
                                 "cancelled",
                                 "compensation_failed",
                                 "ended",
                                 "note"};

static_assert(event_names.size() == static_cast<size_t>(event_type::note) + 1);

std::string describe_event(const event& x, const program& code) {
  switch (x.type) {
    case event_type::started:
    case event_type::signal:
      for (const auto& message : code.run().actor->messages)
        if (message.signature() == x.label)
          return message.name + "(" + values_as_text(message.arguments, x.payload) + ")";
      return x.label;
    case event_type::began: {
      const auto message = messaging::decode<step_record>(x.payload).message;
      return x.label
             + (messaging::is_outside_call(message)
                  ? ", with the key " + messaging::request_in(message).key
                  : "");
    }
    case event_type::completed: return values_as_text(code.run().result, x.payload);
    case event_type::answered: return shortened(x.payload);
    case event_type::failed:
    case event_type::aborted:
    case event_type::compensation_failed: {
      const auto failure = decode_failure(x.payload);
      if (!failure.request.message.empty())
        return failure.request.message + (failure.request.body.empty() ? "" : ": ")
               + failure.request.body;
      return failure.message + (failure.code.empty() ? "" : " (" + failure.code + ")");
    }
    default: return x.label;
  }
}

} // namespace

std::string describe_workflow(const instance& state, const program& code, uint64_t first_event) {
  using nlohmann::json;
  const auto length = state.journal.size();
  if (first_event == UINT64_MAX)
    first_event = length - std::min(length, events_in_page);
  json page{{"status", state.status_name()}, {"pause_reason", state.pause_reason()},
            {"version", state.version},      {"starter", state.starter},
            {"parent", state.parent},        {"open_step_count", state.open_steps.size()},
            {"open_steps", json::array()},   {"event_count", length},
            {"first_event", first_event},    {"events", json::array()}};
  for (const auto& open :
       std::span{state.open_steps}.first(std::min(state.open_steps.size(), listed_steps_max))) {
    const auto began = state.journal.at(open.began_event);
    const auto due_ns =
      messaging::decode<step_record>(began.payload).due_time(began.time()).time_since_epoch()
      / std::chrono::nanoseconds{1};
    page["open_steps"].push_back(
      {{"step", open.number},
       {"text", describe_event(began, code)},
       {"due_ms", due_ns == messaging::never_ns ? json{} : json(due_ns / ns_per_ms)}});
  }
  for (const auto& x : state.journal.from(first_event, events_in_page))
    page["events"].push_back({{"time_ms", x.time_ns / ns_per_ms},
                              {"step", x.type == event_type::started ? 0 : x.step},
                              {"type", event_names.at(static_cast<size_t>(x.type))},
                              {"text", describe_event(x, code)}});
  return page.dump(-1, ' ', false, json::error_handler_t::replace);
}

} // namespace caucus::workflows
