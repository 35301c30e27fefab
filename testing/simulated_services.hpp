#pragma once

#include "actors/outside/destination.hpp"
#include "caucus/simulated_cluster.hpp"

#include <caf/fwd.hpp>
#include <exception>

namespace caucus::testing {

/// Answers the outside calls of simulated nodes from functions of a test.
class simulated_services final : public outside::http_client {
public:
  explicit simulated_services(caf::actor_system& system) : system_{system} {}

  void add(outside::network& network, const std::string& destination, service_function answer,
           const destination_options& how);
  void send(outside::http_request request, answer_handler done) override;
  /// The functions may refer to variables that end before the cluster.
  void stop() override { services_.clear(); }
  /// Throws what a test's function has thrown since the last call.
  void rethrow();

private:
  service_answer ask(const service_function& service, const service_request& request);

  caf::actor_system& system_;
  std::map<std::string, service_function> services_;
  std::exception_ptr thrown_;
};

} // namespace caucus::testing
