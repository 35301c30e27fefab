#pragma once

#include "apps/caucus/cluster/cluster_options.hpp"
#include "apps/caucus/command.hpp"

namespace caucus_tool {

/// Leaves time for the node's own error, which comes within 10 seconds.
inline constexpr uint64_t catalog_timeout_ms = 15'000;

using command_function = std::function<int(const cluster_options&)>;

/// Adds subcommands to the parser. `add` starts a subcommand, and the other functions apply to the
/// subcommand that was added last. Each subcommand has its own options, which are shared with its
/// action because that runs after the parser's callback has returned.
class command_builder {
public:
  command_builder(CLI::App& app, command& selected) : app_{app}, selected_{selected} {}

  CLI::App* add(const char* name, const char* help, const command_function& run) {
    options_ = std::make_shared<cluster_options>();
    current_ = app_.add_subcommand(name, help);
    current_->callback([&selected = selected_, options = options_, run] {
      selected = [options, run] { return run(*options); };
    });
    return current_;
  }
  [[nodiscard]] cluster_options& options() const { return *options_; }

  /// Adds the options for addresses, credentials and the timeout.
  void add_connection_options(uint64_t timeout_ms = 10'000) const;
  void add_json_flag() const {
    current_->add_flag("--json", options_->as_json, "print what the node says, for scripts");
  }
  void add_group_argument() const {
    current_->add_option("GROUP", options_->group, "the group's name")->required();
  }
  CLI::Option* add_node_argument(const char* help) const;

private:
  CLI::App& app_;
  command& selected_;
  std::shared_ptr<cluster_options> options_;
  CLI::App* current_ = nullptr;
};

} // namespace caucus_tool
