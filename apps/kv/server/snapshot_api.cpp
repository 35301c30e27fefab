#include "apps/kv/server/snapshot_api.hpp"

#include "apps/kv/server/refuse.hpp"
#include "apps/serving/whole_number.hpp"

#include <caf/event_based_actor.hpp>
#include <caf/send.hpp>
#include <caucus/local_messages.hpp>

namespace kv {

/// Passes an HTTP request to the actor that forwards it to the group.
struct snapshot_exchange {
  caucus::http::exchange_ptr exchange;
};

} // namespace kv

CAUCUS_BEGIN_LOCAL_MESSAGES(kv_snapshot_local, 120)
CAUCUS_LOCAL_MESSAGE(kv_snapshot_local, kv::snapshot_exchange)
CAUCUS_END_LOCAL_MESSAGES(kv_snapshot_local)

namespace kv {

namespace {

constexpr std::string_view snapshot_root = "/v1/snapshot";
/// The delay before retrying a busy group. Failing one part would abort the whole backup.
constexpr std::chrono::milliseconds busy_retry_delay{100};

std::string reason_of(const caucus::outcome& outcome) {
  return outcome.detail.empty() ? std::string{to_string(outcome.reason)} : outcome.detail;
}

/// Parses `INDEX/OFFSET`.
std::optional<caucus::read_snapshot> parse_part_path(std::string_view path) {
  const auto slash = path.find('/');
  if (slash == path.npos)
    return std::nullopt;
  const auto index = serving::parse_whole_number<uint64_t>(path.substr(0, slash));
  const auto offset = serving::parse_whole_number<uint64_t>(path.substr(slash + 1));
  return index && offset ? std::optional{caucus::read_snapshot{*index, *offset}} : std::nullopt;
}

caf::behavior snapshot_forwarder(caf::event_based_actor* self, const caucus::group_actor& group) {
  return {[self, group](const snapshot_exchange& pending) {
    const auto fail = [exchange = pending.exchange](const caf::error& error) {
      refuse(exchange, 503, caf::to_string(error));
    };
    if (pending.exchange->asked().method == "POST") {
      self->request(group, caf::infinite, caucus::take_snapshot{})
        .then(
          [exchange = pending.exchange](const caucus::outcome& outcome) {
            if (outcome.kind != caucus::outcome_kind::committed)
              return refuse(exchange, 503, reason_of(outcome));
            exchange->answer(
              {.body =
                 to_json_text({{"index", outcome.index}, {"detail", outcome.detail}}) + '\n'});
          },
          fail);
      return;
    }
    const auto part = *parse_part_path(
      std::string_view{pending.exchange->asked().path}.substr(snapshot_root.size() + 1));
    self->request(group, caf::infinite, part)
      .then(
        [self, exchange = pending.exchange](const caucus::outcome& outcome) {
          if (outcome.reason == caucus::errc::proposal_dropped && !exchange->is_over()) {
            self->delayed_send(self, busy_retry_delay, snapshot_exchange{exchange});
            return;
          }
          if (outcome.kind != caucus::outcome_kind::committed)
            return refuse(exchange, 404, reason_of(outcome));
          exchange->answer(
            {.type = "application/octet-stream", .body = std::string{outcome.reply.view()}});
        },
        fail);
  }};
}

} // namespace

snapshot_api::snapshot_api(caf::actor_system& system, const caucus::group_actor& group)
  : forwarder_{system.spawn(snapshot_forwarder, group)} {}

snapshot_api::~snapshot_api() { caf::anon_send_exit(forwarder_, caf::exit_reason::user_shutdown); }

bool snapshot_api::serve(const caucus::http::exchange_ptr& exchange) const {
  const auto& request = exchange->asked();
  if (!request.path.starts_with(snapshot_root))
    return false;
  const auto rest = std::string_view{request.path}.substr(snapshot_root.size());
  const auto* allowed_method = rest.empty() ? "POST" : "GET";
  if (!rest.empty() && (rest.front() != '/' || !parse_part_path(rest.substr(1))))
    return false;
  if (request.method == allowed_method)
    caf::anon_send(forwarder_, snapshot_exchange{exchange});
  else
    exchange->answer({.status = 405, .type = "", .headers = {{"Allow", allowed_method}}});
  return true;
}

} // namespace kv
