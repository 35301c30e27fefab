#include "transport/http/lone_port.hpp"

#include "transport/http/server.hpp"

namespace caucus::http {

result<lone_port> lone_port::open(const endpoint& where, request_handler handler,
                                  refusal_formatter format_refusal, const server_threads& threads) {
  auto serves = std::make_unique<server>(server_limits{}, std::move(handler), nullptr,
                                         std::move(format_refusal), threads);
  auto bound = serves->listen(where);
  if (!bound)
    return std::move(bound).reason();
  return lone_port{std::move(serves), *std::move(bound)};
}

lone_port::lone_port(std::unique_ptr<server> serves, endpoint address)
  : serves_{std::move(serves)}, address_{std::move(address)} {}
lone_port::lone_port(lone_port&& other) noexcept = default;
lone_port& lone_port::operator=(lone_port&& other) noexcept = default;
lone_port::~lone_port() = default;

void lone_port::close() { serves_->close(); }
bool lone_port::has_ended() const { return serves_->has_ended(); }

} // namespace caucus::http
