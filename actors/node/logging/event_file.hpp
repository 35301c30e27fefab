#pragma once

#include "base/log.hpp"
#include "base/result.hpp"
#include "caucus/node_environment.hpp"

#include <memory>
#include <string>

namespace caucus {

/// One line a change of a role, as JSON, at the end of the file `path`. A full file makes room for
/// the next one, and the one before goes.
result<std::unique_ptr<event_log>> open_event_file(std::string path, node_id self,
                                                   std::shared_ptr<logger> log);

} // namespace caucus
