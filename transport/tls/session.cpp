#include "transport/tls/session.hpp"

#include "transport/tls/trust.hpp"

#include <openssl/err.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <sys/uio.h>

namespace caucus::tls {

namespace {

constexpr size_t record_bytes_max = SSL3_RT_MAX_PLAIN_LENGTH;

} // namespace

session::session(identity_ptr own, transport::ground over)
  : session{std::move(own), std::move(over), std::nullopt} {}

session::session(identity_ptr own, transport::ground over, expected_node whom)
  : session{std::move(own), std::move(over), std::optional{std::move(whom)}} {}

session::session(identity_ptr own, transport::ground over, std::optional<expected_node> whom)
  : own_{std::move(own)},
    whom_{std::move(whom)},
    wire_{.over = std::move(over)},
    ssl_{SSL_new(own_->context()), SSL_free} {
  auto* const bio = ssl_ ? open_wire(wire_) : nullptr;
  if (bio == nullptr)
    throw std::bad_alloc{};
  SSL_set_bio(ssl_.get(), bio, bio);
  if (whom_)
    SSL_set_connect_state(ssl_.get());
  else
    SSL_set_accept_state(ssl_.get());
}

session::~session() = default;

/// OpenSSL's own for sockets raises SIGPIPE in whatever thread writes.
bio_st* session::open_wire(wire& of) {
  static const auto* const method = [] {
    auto* x = BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "caucus");
    if (x == nullptr)
      throw std::bad_alloc{};
    BIO_meth_set_write(x, write_wire);
    BIO_meth_set_read(x, read_wire);
    BIO_meth_set_ctrl(x, control_wire);
    return x;
  }();
  auto* x = BIO_new(method);
  if (x != nullptr) {
    BIO_set_data(x, &of);
    BIO_set_init(x, 1);
  }
  return x;
}

int session::write_wire(bio_st* of, const char* data, int size) {
  auto& to = *static_cast<wire*>(BIO_get_data(of));
  BIO_clear_retry_flags(of);
  if (to.holds_back) {
    to.held.append(data, static_cast<size_t>(size));
    return size;
  }
  for (;;) {
    const auto next = to.held.empty() ? std::string_view{data, static_cast<size_t>(size)} : to.held;
    const auto n = to.over.send(std::as_bytes(std::span{next}));
    if (n >= 0 && to.held.empty())
      return static_cast<int>(n);
    if (n >= 0) {
      to.held.erase(0, static_cast<size_t>(n));
      continue;
    }
    if (errno == EAGAIN)
      BIO_set_retry_write(of);
    else
      to.failed_errno = errno;
    return -1;
  }
}

int session::read_wire(bio_st* of, char* into, int size) {
  auto& from = *static_cast<wire*>(BIO_get_data(of));
  BIO_clear_retry_flags(of);
  const auto n =
    from.over.receive(std::as_writable_bytes(std::span{into, static_cast<size_t>(size)}));
  from.has_ended = n == 0;
  if (n < 0 && errno == EAGAIN)
    BIO_set_retry_read(of);
  else if (n < 0)
    from.failed_errno = errno;
  return static_cast<int>(n);
}

long session::control_wire(bio_st* of, int command, long /*number*/, void* /*pointer*/) {
  if (command == BIO_CTRL_EOF)
    return static_cast<wire*>(BIO_get_data(of))->has_ended ? 1 : 0;
  return command == BIO_CTRL_FLUSH ? 1 : 0; // What is held needs no hurry.
}

session::status session::shake_hands() {
  const std::lock_guard guard{mutex_};
  if (auto* below = wire_.over.below(); below != nullptr && !below->is_ready())
    if (const auto is = below->shake_hands(); is != status::done) {
      failure_ = below->failure();
      return is;
    }
  ERR_clear_error();
  if (const auto returned = SSL_do_handshake(ssl_.get()); returned != 1) {
    const auto is = explain(returned);
    // A port without TLS closes before it has read all that came: that resets the connection.
    const bool has_hung_up =
      is == status::ended || (is == status::failed && wire_.failed_errno == ECONNRESET);
    if (!has_hung_up)
      return is;
    failure_ = {errc::unreachable,
                "the other side hung up during the TLS handshake: has it tls-cert?"};
    return status::failed;
  }
  return judge();
}

session::status session::judge() {
  peer_.emplace(ssl_.get(), own_->files());
  if (peer_->verified() != nullptr && own_->authorities().has_revoked(*peer_->verified()))
    peer_->reject(X509_V_ERR_CERT_REVOKED, own_->files().authorities);
  if (whom_) {
    auto verdict = peer_->allows_node(whom_->id);
    if (verdict)
      verdict = peer_->allows_host(whom_->host);
    if (!verdict) {
      failure_ = verdict.reason();
      return status::failed;
    }
  }
  is_ready_ = true;
  return status::done;
}

/// Holding the lock.
void session::follow_renewals() {
  while (const auto next = is_ready_ ? own_->successor() : nullptr) {
    const auto before = std::exchange(own_, next);
    const auto* shown = peer_->verified();
    if (shown == nullptr) // It was never trusted, and gets only what everybody gets.
      continue;
    const auto& authorities = own_->authorities();
    const auto code = authorities.has_revoked(*shown)
                        ? X509_V_ERR_CERT_REVOKED
                        : authorities.verify(*shown, std::nullopt).code;
    if (code == X509_V_OK) {
      distrust_.reset();
      continue;
    }
    const bool is_rotation =
      authorities.verify(before->own_chain(), std::nullopt).used.certificates.empty();
    const auto now = std::chrono::steady_clock::now();
    const auto end = code == X509_V_ERR_CERT_REVOKED ? now
                     : distrust_                     ? distrust_->first
                     : is_rotation                   ? now + rotation_grace
                                                     : now;
    distrust_.emplace(end, peer_->refusal(code, own_->files().authorities));
  }
}

/// Holding the lock. As a rule it reads no clock.
bool session::keeps_trust() {
  follow_renewals();
  if (!distrust_ || std::chrono::steady_clock::now() < distrust_->first)
    return true;
  failure_ = distrust_->second;
  return false;
}

bool session::is_still_trusted(std::chrono::steady_clock::time_point now) {
  const std::lock_guard guard{mutex_};
  return keeps_trust() && (!distrust_ || now < distrust_->first);
}

session::progress session::read(std::span<std::byte> into) {
  const std::lock_guard guard{mutex_};
  return early_.read(into, [this](std::span<std::byte> room) { return take(room); });
}

/// OpenSSL's own shows no more than one record, and one may have a single byte.
session::progress session::peek(std::span<std::byte> into) {
  const std::lock_guard guard{mutex_};
  return early_.peek(into, [this](std::span<std::byte> room) { return take(room); });
}

/// Holding the lock.
session::progress session::take(std::span<std::byte> into) {
  if (!keeps_trust())
    return {status::failed};
  ERR_clear_error();
  size_t bytes = 0;
  const auto returned = SSL_read_ex(ssl_.get(), into.data(), into.size(), &bytes);
  const auto is = returned == 1 ? status::done : explain(returned);
  is_drained_ = is == status::wants_read;
  return {is, bytes};
}

bool session::has_more() const {
  const std::lock_guard guard{mutex_};
  const auto* below = wire_.over.below();
  return !early_.empty() || (!is_drained_ && SSL_has_pending(ssl_.get()) == 1)
         || (below != nullptr && below->has_more());
}

ssize_t session::send(std::span<const iovec> parts) {
  if (!is_ready_) {
    errno = EAGAIN;
    return -1;
  }
  // Small frames share a record: each costs its own bytes, its own encryption and a system call.
  std::array<char, record_bytes_max> gathered;
  const void* data = parts.front().iov_base;
  auto size = std::min(parts.front().iov_len, record_bytes_max);
  if (parts.size() > 1 && size < record_bytes_max) {
    size = 0;
    for (const auto& x : parts) {
      const auto more = std::min(x.iov_len, record_bytes_max - size);
      std::memcpy(gathered.data() + size, x.iov_base, more);
      size += more;
    }
    data = gathered.data();
  }
  const std::lock_guard guard{mutex_};
  if (!keeps_trust()) {
    errno = EPROTO;
    return -1;
  }
  ERR_clear_error();
  size_t written = 0;
  if (const auto returned = SSL_write_ex(ssl_.get(), data, size, &written); returned != 1) {
    const auto is = explain(returned);
    const bool must_wait = is == status::wants_read || is == status::wants_write;
    errno = must_wait ? EAGAIN : wire_.failed_errno != 0 ? wire_.failed_errno : EPROTO;
    return -1;
  }
  if (++records_ % records_per_key == 0)
    change_key();
  return static_cast<ssize_t>(written);
}

void session::renew_key() {
  const std::lock_guard guard{mutex_};
  change_key();
}

/// Holding the lock. OpenSSL reads nothing until it has written the update: two sides with full
/// sockets would wait for each other. So the update waits here, in front of the next record.
void session::change_key() {
  wire_.holds_back = true;
  if (SSL_key_update(ssl_.get(), SSL_KEY_UPDATE_NOT_REQUESTED) == 1)
    SSL_do_handshake(ssl_.get());
  wire_.holds_back = false;
}

void session::end() {
  const std::lock_guard guard{mutex_};
  ERR_clear_error();
  if (is_ready_)
    SSL_shutdown(ssl_.get());
  if (auto* below = wire_.over.below())
    below->end();
}

error session::failure() const {
  const std::lock_guard guard{mutex_};
  return failure_;
}

session::status session::explain(int returned) {
  switch (SSL_get_error(ssl_.get(), returned)) {
    case SSL_ERROR_WANT_READ: return status::wants_read;
    case SSL_ERROR_WANT_WRITE: return status::wants_write;
    case SSL_ERROR_ZERO_RETURN: return status::ended;
    case SSL_ERROR_SYSCALL:
      failure_ = wire_.over.failure(wire_.failed_errno);
      return status::failed;
    default:
      failure_ = {errc::malformed, "TLS failed: " + take_openssl_error()};
      return status::failed;
  }
}

} // namespace caucus::tls
