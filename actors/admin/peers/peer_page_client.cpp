#include "actors/admin/peers/peer_page_client.hpp"

#include "actors/admin/peers/peer_page_connection.hpp"
#include "caucus/peer_client.hpp"

#include <algorithm>

namespace caucus {

namespace {

/// No page has a longer path, and a much longer one wouldn't fit into a request.
constexpr size_t path_bytes_max = 2048;

} // namespace

peer_page_client::peer_page_client(const peer_context& peers,
                                   std::shared_ptr<transport::client_dialler> dialler)
  : peers_{peers}, gate_{std::make_shared<callback_gate>()}, dialler_{std::move(dialler)} {}

peer_page_client::~peer_page_client() { close(); }

void peer_page_client::get(node_id peer, const std::string& path, std::chrono::milliseconds timeout,
                           const callback& done) {
  if (path.size() > path_bytes_max) {
    gate_->call(done, error{errc::invalid_argument, "there is no page with so long a path"});
    return;
  }
  const auto known = peers_.known.find(peer);
  get_with_retries(peer, path, timeout, done,
                   known && !known->places.empty() ? known->places.size() - 1 : 0);
}

void peer_page_client::get_with_retries(node_id peer, const std::string& path,
                                        std::chrono::milliseconds timeout, const callback& done,
                                        size_t retries) {
  for (;;) { // Retries if the connection ends between the two calls.
    const auto link = connection_to(peer);
    if (!link) {
      gate_->call(done, link.reason());
      return;
    }
    callback on_response = [=, this, used = std::weak_ptr{*link}](result<std::string> response) {
      if (response || response.reason().code != errc::identity_mismatch || retries == 0)
        return done(std::move(response));
      skip_address(peer, used.lock(), response.reason());
      get_with_retries(peer, path, timeout, done, retries - 1);
    };
    if ((*link)->get(path, timeout, on_response))
      return;
  }
}

void peer_page_client::skip_address(node_id peer,
                                    const std::shared_ptr<peer_page_connection>& wrong,
                                    const error& failure) {
  std::unique_lock guard{mutex_};
  const auto current = connections_.find(peer);
  if (current == connections_.end() || current->second != wrong)
    return;
  connections_.erase(current);
  ++skipped_[peer];
  guard.unlock();
  wrong->close(failure);
}

result<std::shared_ptr<peer_page_connection>> peer_page_client::connection_to(node_id peer) {
  const auto name = "node " + std::to_string(peer.value());
  auto known = peers_.known.find(peer);
  if (!known)
    return error{errc::not_found, peer == peers_.node->options.id
                                    ? name + " needn't ask itself"
                                    : name + " isn't known to node "
                                        + std::to_string(peers_.node->options.id.value())};
  if (!known->is_connected || known->places.empty())
    return error{errc::unreachable,
                 name + " isn't connected" + (known->reason.empty() ? "" : ": " + known->reason)};
  const std::lock_guard guard{mutex_};
  if (is_closed_)
    return error{errc::stopping, "this node is stopping"};
  auto& link = connections_[peer];
  if (link && !link->has_ended())
    return link;
  if (!dialler_)
    dialler_ = transport::client_dialler::shared();
  const auto& options = peers_.node->options;
  auto& places = known->places;
  const auto first = places.begin() + static_cast<ptrdiff_t>(skipped_[peer] % places.size());
  std::rotate(places.begin(), first, places.end());
  link = std::make_shared<peer_page_connection>(
    peer_page_connection::setup{.peer = peer,
                                .known = *std::move(known),
                                .dialler = dialler_,
                                .gate = gate_,
                                .certificate = tls_files_of(options),
                                .is_tls_optional = options.tls_optional,
                                .protocol = options.peer_transport});
  return link;
}

void peer_page_client::close() {
  std::unique_lock guard{mutex_};
  is_closed_ = true;
  const auto connections = std::exchange(connections_, {});
  const auto dialler = std::exchange(dialler_, nullptr);
  guard.unlock();
  for (const auto& [peer, link] : connections)
    link->close({errc::stopping, "this node is stopping"});
  gate_->wait();
}

} // namespace caucus
