#include "actors/modules/inspection/inspection.hpp"

#include "actors/json/text_sink.hpp"
#include "actors/modules/inspection/commands.hpp"
#include "actors/workers/worker.hpp"

#include <nlohmann/json.hpp>

namespace caucus::modules {

void inspection::declare(command_table& table) {
  table.add_query<std::string>(commands::show_state, [this](const auto& actor) {
    return shared_bytes::copy_of(show_state(actor));
  });
  table.add_query<std::string>(commands::inspect_actor, [this](const auto& actor) {
    return shared_bytes::copy_of(inspect_actor(context_.shard ? actor : ""));
  });
}

std::string inspection::show_state(std::string_view actor) const {
  constexpr size_t shown_bytes_max = size_t{1} << 20;
  const auto state = states_.find_state(actor);
  if (!state)
    return R"({"exists":false,"is_truncated":false,"state":null})";
  if (!context_.shard)
    worker::step_aside(); // Its `inspect` may go through a large state.
  json_codec::text_sink json{shown_bytes_max};
  if (const auto failed = context_.program.state.write_json(state.get(), json);
      failed && !json.is_truncated())
    throw std::runtime_error{"the state can't be written: " + to_string(failed)};
  return std::string{R"({"exists":true,"is_truncated":)"} + (json.is_truncated() ? "true" : "false")
         + R"(,"state":)" + json.take() + "}";
}

std::string inspection::inspect_actor(std::string_view actor) const {
  using nlohmann::json;
  worker::step_aside();
  json page{{"group", context_.group}, {"is_complete", true}};
  all_.for_each(&machine_module::describe_actor, actor, page);
  return page.dump(-1, ' ', false, json::error_handler_t::replace);
}

} // namespace caucus::modules
