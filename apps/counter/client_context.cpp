#include "apps/counter/client_context.hpp"
#include "base/split_list.hpp"

#include <format>

namespace counter {

namespace {

std::vector<caucus::endpoint> parse_nodes(const std::string& list) {
  std::vector<caucus::endpoint> nodes;
  for (const auto& text : caucus::split_list(list, ",")) {
    const auto node = caucus::parse_endpoint(text);
    if (!node)
      throw failure{2, "--nodes: " + node.reason().what};
    if (node->port == 0 || text.contains('='))
      throw failure{2, std::format("--nodes has '{}', which is no node's --client address", text)};
    nodes.push_back(or_loopback(*node));
  }
  if (nodes.empty())
    throw failure{2, "--nodes is empty; expected HOST:PORT,HOST:PORT,…"};
  return nodes;
}

} // namespace

CLI::App* client_context::add_command(CLI::App& app, const char* name, const char* help,
                                      std::function<void()> run, int default_timeout_ms) {
  auto* command = app.add_subcommand(name, help)->callback(std::move(run));
  command->preparse_callback([=, this](size_t) { timeout_ms_ = default_timeout_ms; });
  command
    ->add_option_function<std::string>(
      "--nodes", [this](const std::string& list) { nodes_ = parse_nodes(list); },
      "client addresses of the nodes: HOST:PORT,HOST:PORT,…")
    ->type_name("LIST")
    ->required();
  for (auto* option :
       {command->add_option("--timeout", timeout_ms_,
                            std::format("milliseconds until the client gives up an operation "
                                        "[default {}]",
                                        default_timeout_ms)),
        command->add_option("--try-timeout", try_timeout_ms_,
                            "milliseconds until the client tries another node [default 1500]")})
    option->type_name("MS")->check(CLI::Range(1, 3'600'000));
  return command;
}

milliseconds client_context::try_timeout() const {
  const int share_ms = std::clamp(timeout_ms_ / static_cast<int>(nodes_.size()), 1, 1500);
  return milliseconds{std::min(try_timeout_ms_.value_or(share_ms), timeout_ms_)};
}

caf::actor_system& client_context::system() {
  return system_ ? *system_ : system_.emplace(config_.emplace());
}

std::string reason_of(const caucus::outcome& outcome) {
  if (outcome.reason == caucus::errc::rejected_by_machine)
    return outcome.detail;
  const std::string name{to_string(outcome.reason)};
  const auto detail = outcome.detail.empty() ? explain(outcome.reason) : outcome.detail;
  return detail.empty() ? name : std::format("{}: {}", name, detail);
}

void require_committed(const caucus::outcome& outcome) {
  if (outcome.kind == caucus::outcome_kind::unknown)
    throw failure{3, "unknown (may be executed): " + reason_of(outcome)};
  const bool may_lack_nodes =
    outcome.reason == caucus::errc::no_leader || outcome.reason == caucus::errc::not_leader;
  if (outcome.kind == caucus::outcome_kind::not_executed)
    throw failure{1,
                  "rejected (not executed): " + reason_of(outcome)
                    + (may_lack_nodes ? " (no majority runs, or --nodes lacks a --client)" : "")};
}

} // namespace counter
