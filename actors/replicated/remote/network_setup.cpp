#include "caucus/network_setup.hpp"

#include "caucus/detail/spelling/network.hpp"

#include <caf/actor_system_config.hpp>
#include <caf/settings.hpp>

namespace caucus {

void setup_network(caf::actor_system_config& config) {
  spelling::set_identity(config);
  caf::put_missing(config.content, spelling::workers_option, size_t{0});
}

} // namespace caucus
