#pragma once

#include "actors/workflows/instance.hpp"
#include "actors/workflows/program.hpp"

namespace caucus::workflows {

/// A workflow as JSON for operators, with one page of its journal. The highest `first_event` gives
/// the last page.
std::string describe_workflow(const instance& state, const program& code, uint64_t first_event);

} // namespace caucus::workflows
