#include "transport/client_lines.hpp"

#include "transport/hello.hpp"
#include "transport/tls/admission.hpp"

#include <boost/asio/post.hpp>

#include <algorithm>
#include <ranges>
#include <vector>

namespace caucus::transport {

namespace {

/// Further programs have to connect to other nodes.
constexpr size_t lines_max = 10'000;
/// A connection that is silent for this long is dead. Both sides send keep-alives.
constexpr std::chrono::milliseconds silence_max{10'000};
/// The time for a refused client to read the reason, and for an accepted one to finish its hello.
constexpr std::chrono::milliseconds last_word_max{3000};
constexpr std::chrono::milliseconds sweep_pause{100};
/// While more bytes wait to be sent, only short messages are accepted, so that refusals get
/// through.
constexpr uint64_t waiting_bytes_max = uint64_t{16} << 20;
constexpr uint64_t short_bytes_max = 4096;
/// Includes the last long answer, which may have many frames and is in memory already.
constexpr uint64_t queue_bytes_max = uint64_t{256} << 20;

/// Shortest interval between warnings about clients without TLS.
constexpr std::chrono::minutes plain_pause{1};

std::string name(const node_identity& x) {
  return x.node ? "node " + std::to_string(x.node.value()) : "this program";
}

} // namespace

/// The handle that a listener has for its connection.
class client_lines::line_end final : public client_link {
public:
  line_end(client_lines& of, connection_ptr link) : io_{of.io_}, of_{&of}, link_{std::move(link)} {}

  bool send(std::vector<frame> x) override {
    uint64_t bytes = 0;
    for (const auto& one : x)
      bytes += one.size;
    if (bytes > short_bytes_max && link_->waiting_bytes() > waiting_bytes_max)
      return false;
    return link_->send(std::move(x));
  }
  void close(const error& why) override {
    // `of` lives as long as its thread runs handlers.
    asio::post(*io_, [of = of_, link = link_, why] { of->refuse(link, why); });
  }
  [[nodiscard]] const endpoint& remote() const override { return link_->remote(); }

private:
  const std::shared_ptr<asio::io_context> io_; // Ends after the socket.
  client_lines* const of_;
  const connection_ptr link_;
};

client_lines::client_lines(std::shared_ptr<asio::io_context> io, uint32_t frame_bytes_max,
                           tls::credentials_ptr own)
  : io_{std::move(io)},
    frame_bytes_max_{frame_bytes_max},
    own_{std::move(own)},
    sweep_timer_{*io_} {}

void client_lines::serve(const node_identity& self,
                         std::function<client_listener_ptr(client_link_ptr)> on_client,
                         std::function<void(const error&)> on_refused) {
  self_ = self;
  on_client_ = std::move(on_client);
  on_refused_ = std::move(on_refused);
}

void client_lines::accept(stream x) {
  add(std::move(x), connection::direction::accepted, {{}, {}, steady_clock::now() + last_word_max})
    ->start();
}

void client_lines::greet(stream to, std::chrono::milliseconds timeout, client_listener_ptr listener,
                         callback done) {
  const auto link = add(std::move(to), connection::direction::dialled,
                        {std::move(listener), std::move(done), steady_clock::now() + timeout});
  hello x;
  x.role = peer_role::client;
  link->send(just(encode(x)));
  link->start();
}

connection_ptr client_lines::add(stream over, connection::direction who, line x) {
  connection_owner& owner = *this;
  auto link = std::make_shared<connection>(std::move(over), who, owner);
  if (lines_.empty())
    sweep_later();
  lines_.emplace(link, std::move(x));
  return link;
}

void client_lines::stop(const error& why) {
  is_stopped_ = true;
  sweep_timer_.cancel();
  // Closing changes the table.
  for (const auto& link : std::ranges::to<std::vector>(std::views::keys(lines_))) {
    refuse(link, why);
    link->close(why);
  }
}

connection::purpose client_lines::purpose() const {
  return {peer_role::client, frame_bytes_max_, queue_bytes_max};
}

void client_lines::on_frame(const connection_ptr& from, const frame_header& header,
                            std::span<const std::byte> body,
                            const std::shared_ptr<const void>& memory) {
  const bool is_ours = from->who_dialled() == connection::direction::dialled;
  const bool is_established = from->state() == connection::phase::established;
  if (header.kind == frame_kind::hello && !is_ours && !is_established)
    return on_hello(from, body);
  if (header.kind == frame_kind::hello_reply && (is_ours || is_established))
    return on_reply(from, body);
  if (header.kind == frame_kind::keep_alive && is_established)
    return;
  const auto expected = is_ours ? frame_kind::client_answer : frame_kind::client_request;
  if (header.kind != expected || !is_established) {
    refuse(from,
           {errc::malformed, "a frame of kind " + std::to_string(static_cast<int>(header.kind))
                               + " came out of turn"});
    return;
  }
  if (const auto admitted = tls::admit_frames(own_.get(), from->encrypted()); !admitted)
    return refuse(from, admitted.reason());
  const auto listener = lines_.at(from).listener;
  if (listener && !listener->on_body(body, memory))
    refuse(from, {errc::malformed, "a message doesn't decode: run the same release on both"});
}

void client_lines::on_hello(const connection_ptr& from, std::span<const std::byte> body) {
  const auto x = decode_hello(body);
  auto verdict = x ? check_versions(x->version, x->oldest_version, "this program", name(self_))
                   : result<void>{x.reason()};
  if (verdict)
    verdict = tls::admit_client(own_.get(), from->encrypted());
  if (verdict)
    verdict = tls::admit_frames(own_.get(), from->encrypted());
  if (verdict && lines_.size() > lines_max)
    verdict = error{errc::unreachable, name(self_) + " serves " + std::to_string(lines_max)
                                         + " programs, and takes no more"};
  if (verdict) {
    auto& listener = lines_.at(from).listener;
    listener = on_client_(std::make_shared<line_end>(*this, from));
    if (!listener)
      verdict = error{errc::stopping, name(self_) + " is stopping"};
  }
  if (!verdict) {
    refuse(from, verdict.reason());
    if (on_refused_)
      on_refused_({verdict.reason().code, "refused a program at " + to_string(from->remote()) + ": "
                                            + verdict.reason().what});
    return;
  }
  if (own_ && from->encrypted() == nullptr)
    tell_of_plain(from->remote());
  hello_reply reply;
  reply.from = self_;
  from->send(just(encode(reply)));
  from->establish(x->from, purpose());
  from->confirm();
}

/// Operators need to know which clients would be locked out without `tls-optional`.
void client_lines::tell_of_plain(const endpoint& who) {
  const auto now = steady_clock::now();
  if (told_of_plain_ && now - *told_of_plain_ < plain_pause)
    return;
  told_of_plain_ = now;
  own_->warn("a program at " + to_string(who)
             + " is connected without TLS, which tls-optional allows");
}

void client_lines::on_reply(const connection_ptr& from, std::span<const std::byte> body) {
  const auto x = decode_hello_reply(body);
  auto verdict = x ? check_versions(x->version, x->oldest_version, name(x->from), "this program")
                   : result<void>{x.reason()};
  if (x && x->refused != errc::none)
    verdict = error{x->refused, x->reason};
  auto& of = lines_.at(from);
  if (verdict && !of.done)
    verdict = error{errc::malformed, "a hello was answered twice"};
  if (!verdict) {
    from->close(verdict.reason());
    return;
  }
  from->establish(x->from, purpose());
  from->confirm();
  from->send(just(make_keep_alive())); // A keep-alive tells the client that it is accepted.
  std::exchange(of.done, {})(client_link_ptr{std::make_shared<line_end>(*this, from)});
}

void client_lines::refuse(const connection_ptr& whom, const error& why) {
  const auto found = lines_.find(whom);
  if (found == lines_.end() || whom->state() == connection::phase::refused)
    return;
  hello_reply last;
  last.refused = why.code;
  last.reason = why.what;
  last.from = self_;
  whom->refuse(encode(last));
  found->second.deadline = steady_clock::now() + last_word_max;
  tell_end(found->second, why);
}

void client_lines::tell_end(line& x, const error& why) {
  if (const auto done = std::exchange(x.done, {}))
    done(why);
  else if (const auto listener = std::exchange(x.listener, {}))
    listener->on_end(why);
}

void client_lines::on_closed(const connection_ptr& which, const error& reason) {
  auto gone = lines_.extract(which);
  if (gone)
    tell_end(gone.mapped(), reason);
}

void client_lines::sweep_later() {
  sweep_timer_.expires_after(sweep_pause);
  sweep_timer_.async_wait([this](const error_code& status) {
    if (status || is_stopped_ || lines_.empty())
      return;
    sweep_later(); // Scheduled first, so that sweeps go on if this one throws.
    const auto now = steady_clock::now();
    for (const auto& link : std::ranges::to<std::vector>(std::views::keys(lines_)))
      if (const auto found = lines_.find(link); found != lines_.end())
        look_after(link, found->second, now);
  });
}

void client_lines::look_after(const connection_ptr& link, line& x, steady_clock::time_point now) {
  switch (link->state()) {
    case connection::phase::greeting:
      if (now > x.deadline)
        link->close({errc::unreachable, to_string(link->remote()) + " doesn't answer a hello"});
      break;
    case connection::phase::refused:
      if (now > x.deadline)
        link->close({errc::unreachable, "was refused"});
      break;
    case connection::phase::established:
      if (link->written() != x.written || link->waiting_bytes() == 0) {
        x.written = link->written();
        x.moved_at = now;
      } else if (now - x.moved_at > silence_max) {
        link->close({errc::unreachable, to_string(link->remote()) + " doesn't read its answers"});
        break;
      }
      if (link->silent_in(now) > silence_max)
        link->close({errc::unreachable, to_string(link->remote()) + " was silent for "
                                          + std::to_string(silence_max.count()) + " ms"});
      else if (link->silent_out(now) > silence_max / 4)
        link->send(just(make_keep_alive()));
      break;
    case connection::phase::closed: break;
  }
}

} // namespace caucus::transport
