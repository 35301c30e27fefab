#pragma once

#include "caucus/detail/classes/collection.hpp"
#include "caucus/detail/classes/index_thunks.hpp"
#include "caucus/detail/handler_table.hpp"

namespace caucus {

namespace workflows {
struct program;
}

namespace modules {
class command_target;
class machine_context;
class module_list;
class named_states;
class pauses;
} // namespace modules

/// Who may reach a message or an index over HTTP.
struct exposure {
  bool is_exposed = false; ///< It has an HTTP route, because of `expose` or a rule.
  access_rule rule{};

  void open_to_callers() { is_exposed = rule.allows_callers = true; }
  /// Returns the rule for the new part. Unlike `expose`, a rule doesn't let all callers in.
  access_rule& open_by_rule() {
    if (!is_exposed)
      rule.allows_callers = false;
    is_exposed = true;
    return rule;
  }
};

/// The collections and indexes of an actor class.
struct data_model {
  struct collection {
    std::string name;
    const classes::collection_thunks* thunks;
    uint32_t first_version;
  };
  struct index {
    std::string name;
    const classes::index_thunks* thunks;
    uint32_t version = 1;
    uint32_t id = 0; ///< A hash of the name, the key's type and the version.
    exposure access{};
  };

  std::string state_type{}; ///< The name under which the state has its version.
  std::vector<collection> collections{};
  std::vector<index> indexes{};
  // Both are null unless the class is a workflow.
  std::shared_ptr<workflows::program> workflow{};
  std::unique_ptr<modules::command_target> (*make_workflow_module)(
    modules::machine_context&, const modules::module_list&, modules::named_states&,
    const modules::pauses&) = nullptr;

  static const data_model& of(const handler_table& table) {
    static const auto& none = *new data_model; // Nodes may run while the program exits.
    return table.model != nullptr ? *table.model : none;
  }
  /// Whether a state that is written within these limits has the collection.
  [[nodiscard]] bool is_stored(const collection& x, const type_versions* limits) const {
    return x.first_version <= limited_version(limits, state_type.c_str(), UINT32_MAX);
  }
};

inline bool is_workflow(const handler_table& table) {
  return table.model != nullptr && table.model->workflow != nullptr;
}

} // namespace caucus
