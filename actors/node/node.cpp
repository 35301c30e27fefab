#include "caucus/node.hpp"

#include "actors/admin/http/static_files.hpp"
#include "actors/node/node_runtime.hpp"
#include "actors/node/startup/group_founding.hpp"
#include "actors/peers/founding_origin.hpp"
#include "actors/replicated/machine/handler_kinds.hpp"
#include "base/secret_text.hpp"
#include "caucus/config.hpp"
#include "caucus/detail/spelling/caf_spelling.hpp"
#include "caucus/detail/spelling/error_category.hpp"
#include "caucus/network_setup.hpp"
#include "persistence/disk/descriptors.hpp"

namespace caucus {

void setup(caf::actor_system_config& config) {
  spelling::complete_option_types();
  persistence::fill_standard_descriptors(); // Before the actor system opens anything.
  spelling::register_messages<caf::id_block::caucus_messages, caf::id_block::caucus_handlers>(
    config);
  register_errors(config);
  setup_network(config);
  if (!spelling::has_policy(config))
    spelling::set_policy(config, "sharing");
}

result<node> node::start(caf::actor_system& system, const node_options& options) {
  return start(system, options, make_production_environment());
}

result<node> node::start(caf::actor_system& system) {
  const auto* told = dynamic_cast<const config*>(&system.config());
  config alone;
  spelling::set_config_file(alone, {}); // What stands there is another configuration's.
  auto options = (told ? *told : alone).node();
  return options ? start(system, *options) : result<node>{options.reason()};
}

result<node> node::start(caf::actor_system& system, const node_options& options,
                         // NOLINTNEXTLINE(performance-unnecessary-value-param): a public API.
                         std::shared_ptr<node_environment> environment) {
  auto runtime = node_runtime::start(system, options, environment);
  if (!runtime)
    return without_secrets(runtime.reason()); // It may quote the value of an option.
  return node{*std::move(runtime)};
}

result<group_actor> node::create_group(const std::string& name, const machine_factory& machine,
                                       bool has_own_thread) {
  return runtime_->groups().create_group(name, machine, has_own_thread);
}

result<group_actor> node::group(const std::string& name) const {
  return runtime_->groups().find_group(name);
}

caf::strong_actor_ptr node::open_replicated(const std::string& name, const handler_table& table) {
  return runtime_->groups().open_replicated(name, table);
}

shared_bytes node::snapshot(const std::string& name, uint32_t version) {
  return runtime_->groups().read_state(name, version);
}

result<void> node::serve_http(const std::string& path, http::request_handler handler) {
  return serve_page(path, page_access::operators, std::move(handler));
}

result<void> node::serve_page(const std::string& path, page_access access,
                              http::request_handler handler) {
  auto& mounted = runtime_->pages().mounted();
  return handler ? mounted.add(path, std::move(handler), access) : mounted.remove(path);
}

result<void> node::serve_files(const std::string& path, page_access access,
                               const std::string& folder) {
  auto handler = load_static_files(path, folder);
  return handler ? serve_page(path, access, *std::move(handler)) : handler.reason();
}

void node::stop() { runtime_->stop(); }

result<void> node::stop(std::chrono::milliseconds limit) { return runtime_->stop(limit); }

node_health node::health() const { return runtime_->health(); }

void node::set_not_ready(std::string reason) {
  runtime_->parts().reports->unready.set_program_reason(std::move(reason));
}

void node::set_security_file_problem(std::string problem) {
  runtime_->parts().reports->security_files.set(file_problems::source::program, std::move(problem));
}

std::string node::security_file_problems() const {
  return runtime_->parts().view().security_state().files_problem;
}

uint16_t node::feature_level() const { return runtime_->parts().peers->gate->level(); }

cluster_origin node::origin() const {
  const auto founding = runtime_->parts().peers->registry->founding();
  return {founding.id.value(), has_begun_with_data(founding)};
}

std::string node::metrics() const { return runtime_->pages().metrics().body; }

node_counters node::counters() const {
  const auto& counted = *runtime_->parts().node->metrics;
  return {.log_batches = counted.log_batches.load(std::memory_order_relaxed),
          .log_syncs = counted.log_syncs.load(std::memory_order_relaxed),
          .inbound_dropped = counted.inbound_dropped.load(std::memory_order_relaxed),
          .awake_groups = runtime_->parts().routing->ticks.awake(),
          .frame_errors = counted.frame_errors.all()};
}

node_measurements node::measurements() const {
  using enum outcome_counts::ending;
  const auto& counted = *runtime_->parts().node->metrics;
  auto& links = *runtime_->parts().peers->links;
  node_measurements now{counted.log_sync_times.read(),
                        counted.outcomes.read(not_executed) + counted.outcomes.read(unknown),
                        {},
                        links.round_trips()};
  for (const auto& [peer, traffic] : links.traffic())
    now.peer_traffic[peer] = {traffic.sent_bytes, traffic.received_bytes};
  return now;
}

node_id node::id() const { return runtime_->parts().node->options.id; }

endpoint node::address() const { return runtime_->parts().peers->own_address(); }

endpoint node::peer_endpoint() const { return runtime_->parts().peers->links->local_endpoint(); }

} // namespace caucus
