// From a peer's places to a connection that has said hello, and the pauses between attempts.
#include "transport/tcp_transport.hpp"

#include <algorithm>

namespace caucus::transport {

namespace {

std::vector<endpoint> without(const std::vector<endpoint>& tried, std::vector<endpoint> places) {
  std::erase_if(places, [&](const endpoint& x) { return std::ranges::contains(tried, x); });
  return places;
}

/// Who is there and refuses says more than a place where nobody is.
error both(const error& before, const error& now) {
  if (before.code == errc::none)
    return now;
  return {before.code == errc::unreachable ? now.code : before.code, before.what + "; " + now.what};
}

} // namespace

void tcp_transport::dial_later(node_id id, peer_role role) {
  const auto found = peers_.find(id);
  if (found == peers_.end() || found->second.places.empty())
    return;
  auto& way = found->second.of(role);
  way.tried.clear();
  way.refusal = {};
  way.plain_because.clear();
  way.is_pausing = true;
  way.timer.expires_after(way.pauses.next());
  way.timer.async_wait([this, id, role](const error_code& status) {
    if (!status && !is_shut_down_)
      dial_now(id, role);
  });
}

void tcp_transport::dial_now(node_id id, peer_role role) {
  const auto found = peers_.find(id);
  if (found == peers_.end() || found->second.places.empty())
    return;
  auto& peer = found->second;
  auto& way = peer.of(role);
  way.is_pausing = false;
  if (way.link || way.dialling || way.greeting)
    return;
  if (role == peer_role::bulk && !peer.is_bulk_awaited)
    return;
  way.reached.reset();
  way.dialling = std::make_shared<dial>(io_, without(way.tried, peer.places));
  way.dialling->start(limits_.hello_timeout, [this, id, role](result<dial::reached> outcome) {
    if (!is_shut_down_)
      on_dialled(id, role, std::move(outcome));
  });
}

void tcp_transport::on_dialled(node_id id, peer_role role, result<dial::reached> outcome) {
  auto& way = peers_.at(id).of(role); // A dial is cancelled before its peer is forgotten.
  const bool is_gone = std::exchange(way.dialling, {})->was_refused() && role == peer_role::member
                       && !way.link && way.tried.empty();
  if (!outcome) {
    fail_dial(id, role, outcome.reason());
    if (is_gone)
      listener_->on_peer_gone(id);
    return;
  }
  listener_->on_reached(id);
  way.reached = outcome->place;
  way.greeting =
    make_connection(secure(std::move(*outcome->socket), id, way), connection::direction::dialled);
  hello x;
  x.role = role;
  x.from = identity_for(id);
  x.to = id;
  const auto link = way.greeting;
  link->send(just(encode(x)));
  link->start();
}

stream tcp_transport::secure(tcp::socket socket, node_id id, const channel& way) const {
  auto x = stream::dialled(std::move(socket), *way.reached, dials_by_);
  if (own_ && way.plain_because.empty())
    x.encrypted = std::make_shared<tls::session>(own_->current(), x.surface(),
                                                 tls::expected_node{way.reached->host, id});
  return x;
}

void tcp_transport::abandon_dial(channel& way) {
  way.tried.clear();
  way.refusal = {};
  way.plain_because.clear();
  if (auto attempt = std::exchange(way.dialling, {}))
    attempt->cancel();
  if (auto greeting = std::exchange(way.greeting, {}))
    greeting->close({errc::already_exists, "another connection is kept"});
}

void tcp_transport::fail_dial(node_id id, peer_role role, const error& reason) {
  auto& peer = peers_.at(id);
  auto& way = peer.of(role);
  const auto greeting = std::exchange(way.greeting, {});
  if (greeting)
    greeting->close(reason);
  if (greeting && greeting->encrypted() && !way.link && try_plain(id, role, reason))
    return;
  // Two dialled at once, and the other's connection stays: nothing is lost.
  const bool is_connected = way.link || reason.code == errc::already_exists;
  const auto told = both(way.refusal, reason);
  if (!is_connected && way.reached && try_elsewhere(id, role, told))
    return;
  dial_later(id, role);
  if (is_connected)
    return;
  if (role != peer_role::bulk)
    listener_->on_peer_down(id, told);
  else if (peer.is_bulk_awaited)
    tell_bulk_down(peer, id, told);
}

/// While a cluster is switched to TLS, who has it meets nodes that don't, or whose certificates are
/// wrong: `establish` tells of them.
bool tcp_transport::try_plain(node_id id, peer_role role, const error& reason) {
  if (!own_->is_optional() || reason.code == errc::already_exists)
    return false;
  auto& way = peers_.at(id).of(role);
  way.plain_because = reason.what;
  way.refusal = both(way.refusal, reason);
  dial_now(id, role);
  return true;
}

/// Who was reached isn't the peer, or doesn't want to talk: the peer may be at another of its
/// places. They are tried without a pause, each of them once.
bool tcp_transport::try_elsewhere(node_id id, peer_role role, const error& refusal) {
  auto& peer = peers_.at(id);
  auto& way = peer.of(role);
  way.tried.push_back(*way.reached);
  if (without(way.tried, peer.places).empty())
    return false;
  way.refusal = refusal;
  way.plain_because.clear();
  dial_now(id, role);
  return true;
}

} // namespace caucus::transport
