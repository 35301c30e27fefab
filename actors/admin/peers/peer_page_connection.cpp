#include "actors/admin/peers/peer_page_connection.hpp"

#include "actors/admin/http/page_errors.hpp"
#include "actors/clients/client_codec.hpp"

namespace caucus {

namespace {

/// Applies to each address, and to the handshake.
constexpr std::chrono::milliseconds connect_timeout{2000};

} // namespace

bool peer_page_connection::get(const std::string& target, std::chrono::milliseconds timeout,
                               callback_gate::callback& done) {
  const auto dialler = setup_.dialler.lock();
  std::unique_lock guard{mutex_};
  if (has_ended_ || !dialler)
    return false;
  if (pending_.size() >= pending_max) {
    guard.unlock();
    setup_.gate->call(
      done, error{errc::proposal_dropped, name() + " has " + std::to_string(pending_max)
                                            + " questions to answer already; try again later"});
    return true;
  }
  const auto number = ++last_number_;
  pending_.emplace(number, pending_request{target, std::move(done)});
  used_since_idle_check_ = true;
  const auto link = link_;
  guard.unlock();
  dialler->run_after(timeout, [weak = weak_from_this(), number, timeout] {
    if (const auto self = weak.lock())
      self->complete(number, error{errc::timeout, self->name() + " gave no answer within "
                                                    + std::to_string(timeout.count()) + " ms"});
  });
  if (link) {
    send(*link, number, target);
  } else if (number == 1) {
    close_when_idle();
    dialler->run_after({}, [self = shared_from_this()] { self->dial(0); });
  }
  return true;
}

void peer_page_connection::dial(size_t address_index) {
  const auto dialler = setup_.dialler.lock();
  const auto credentials =
    setup_.certificate == tls::identity_files{}
      ? result{tls::credentials_ptr{}}
      : tls::credentials::open(setup_.certificate, setup_.is_tls_optional, [](auto&) {});
  if (!credentials || !dialler) {
    on_end(credentials ? error{errc::stopping, "this node is stopping"} : credentials.reason());
    return;
  }
  const auto& places = setup_.known.places;
  dialler->connect(
    {places.at(address_index), connect_timeout, *credentials, setup_.peer, setup_.protocol},
    shared_from_this(), [self = shared_from_this(), address_index](const auto& link) {
      if (link.ok())
        self->open(*link);
      else if (address_index + 1 < self->setup_.known.places.size())
        self->dial(address_index + 1);
      else
        self->on_end(link.reason());
    });
}

void peer_page_connection::open(const transport::client_link_ptr& link) {
  std::vector<std::pair<uint64_t, std::string>> queued;
  {
    const std::lock_guard guard{mutex_};
    if (!has_ended_)
      link_ = link;
    for (const auto& [number, pending] : pending_)
      queued.emplace_back(number, pending.target);
  }
  if (has_ended())
    link->close({errc::cancelled, "nobody asks any more"});
  for (const auto& [number, target] : queued)
    send(*link, number, target);
}

void peer_page_connection::send(transport::client_link& link, uint64_t number,
                                const std::string& target) {
  if (!link.send(encode({number, {}}, page_request{setup_.peer.value(), target})))
    complete(number, error{errc::unreachable, "the connection to " + name() + " has ended"});
}

bool peer_page_connection::on_body(std::span<const std::byte> body,
                                   const std::shared_ptr<const void>& memory) {
  const auto decoded = decode_client_answer(body, memory);
  if (!decoded)
    return false;
  if (const auto* page = std::get_if<page_response>(&decoded->content))
    complete(decoded->number, page->status == 200
                                ? result{std::string{page->body.view()}}
                                : result<std::string>{to_error(page->status, page->body.view())});
  else if (const auto* refused = std::get_if<client_refusal>(&decoded->content))
    complete(decoded->number, error{refused->code, name() + ": " + refused->reason});
  else
    return false;
  return true;
}

void peer_page_connection::complete(uint64_t number, result<std::string> response) {
  std::unique_lock guard{mutex_};
  const auto found = pending_.extract(number);
  guard.unlock();
  if (found) // Otherwise the request has already timed out.
    setup_.gate->call(found.mapped().done, std::move(response));
}

void peer_page_connection::on_end(const error& failure) {
  const error reported{failure.code, "can't ask " + name() + ": " + failure.what};
  decltype(pending_) abandoned;
  {
    const std::lock_guard guard{mutex_};
    has_ended_ = true;
    link_ = nullptr;
    abandoned.swap(pending_);
  }
  for (const auto& [number, pending] : abandoned)
    setup_.gate->call(pending.done, reported);
}

void peer_page_connection::close(const error& failure) {
  std::unique_lock guard{mutex_};
  const auto link = std::exchange(link_, nullptr);
  guard.unlock();
  on_end(failure);
  if (link)
    link->close(failure);
}

void peer_page_connection::close_when_idle() {
  const auto dialler = setup_.dialler.lock();
  if (!dialler)
    return;
  const bool is_plain = setup_.certificate == tls::identity_files{};
  dialler->run_after(is_plain ? idle_max : encrypted_age_max, [weak = weak_from_this(), is_plain] {
    const auto self = weak.lock();
    if (!self)
      return;
    std::unique_lock guard{self->mutex_};
    if (self->has_ended_)
      return;
    // A TLS connection is closed even if it was used recently; see `encrypted_age_max`.
    const bool is_idle =
      !(std::exchange(self->used_since_idle_check_, false) && is_plain) && self->pending_.empty();
    self->has_ended_ = is_idle; // From now on, requests open a new connection.
    guard.unlock();
    if (is_idle)
      self->close({errc::cancelled, "nobody has asked for a while"});
    else
      self->close_when_idle();
  });
}

bool peer_page_connection::has_ended() const {
  const std::lock_guard guard{mutex_};
  return has_ended_;
}

} // namespace caucus
