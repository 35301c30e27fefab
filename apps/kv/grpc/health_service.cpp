#include "apps/kv/grpc/health_service.hpp"

#include "apps/kv/grpc/etcd_service.hpp"

#include <management.pb.h>

namespace kv {

namespace {

using health_response = wire::HealthCheckResponse;

std::string health_message(health_response::Status status) {
  health_response response;
  response.set_status(status);
  return response.SerializeAsString();
}

void end_health_watch(const rpc::call_ptr& call) {
  call->write(health_message(health_response::NOT_SERVING));
  finish_with_error(call, stopping);
}

} // namespace

bool health_service::serve(const rpc::call_ptr& call) {
  const std::string_view method = call->method();
  const bool is_watch = method == "/grpc.health.v1.Health/Watch";
  if (!is_watch && method != "/grpc.health.v1.Health/Check")
    return false;
  call->read(
    [self = shared_from_this(), call, is_watch](const std::optional<std::string>& message) {
      wire::HealthCheckRequest request;
      if (!parse(call, message.value_or(""), request))
        return;
      // The empty name stands for the whole server, and etcd knows no other.
      if (is_watch)
        self->watch(call, request.service().empty());
      else
        self->check(call, request.service().empty());
    });
  return true;
}

void health_service::check(const rpc::call_ptr& call, bool is_known_service) {
  if (!is_known_service)
    return finish_with_error(call, {5, "unknown service"});
  const std::lock_guard guard{mutex_};
  call->answer(
    health_message(is_stopped_ ? health_response::NOT_SERVING : health_response::SERVING));
}

void health_service::watch(const rpc::call_ptr& call, bool is_known_service) {
  const std::lock_guard guard{mutex_};
  if (is_stopped_)
    return end_health_watch(call);
  if (watches_.size() == watches_.capacity()) {
    std::erase_if(watches_, [](const auto& open) { return open.expired(); });
    watches_.reserve(2 * watches_.size());
  }
  watches_.push_back(call);
  call->write(
    health_message(is_known_service ? health_response::SERVING : health_response::SERVICE_UNKNOWN));
}

void health_service::stop() {
  const std::lock_guard guard{mutex_};
  is_stopped_ = true;
  for (const auto& open : std::exchange(watches_, {}))
    if (const auto call = open.lock())
      end_health_watch(call);
}

} // namespace kv
