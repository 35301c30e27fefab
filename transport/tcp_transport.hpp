#pragma once

#include "transport/backoff.hpp"
#include "transport/client_lines.hpp"
#include "transport/connection.hpp"
#include "transport/dial.hpp"
#include "transport/door.hpp"
#include "transport/hello.hpp"
#include "transport/http/server.hpp"
#include "transport/io_thread.hpp"
#include "transport/transport.hpp"

#include <atomic>
#include <mutex>
#include <optional>
#include <set>

namespace caucus::transport {

/// TCP with one I/O thread for members, behind a `door` with a thread for all others. Everything
/// below lives on the first, except what `send` and `send_bulk` use: `links_`, under its mutex.
/// Which of two connections of a pair stays is decided by the node with the lower id alone, since
/// its own dial is the preferred one; see `judge_second`.
///
/// A peer's bulk connection belongs to its main one, between the same runs of both nodes, and ends
/// with it. So who may have one needs no second judgement, and a dead peer no second timeout.
class tcp_transport final : public transport, private connection_owner {
public:
  /// `own` null: without TLS.
  explicit tcp_transport(transport_limits limits, tls::credentials_ptr own = {},
                         peer_transport dials_by = peer_transport::tcp);
  ~tcp_transport() override;

  result<void> listen(const endpoint& where) { return door_.open(where); }

  void serve(visitors whom) override { visitors_ = std::move(whom); }
  result<void> start(const node_identity& self, transport_listener& listener) override;
  void set_peers(const std::map<node_id, endpoint>& peers) override;
  void set_places(const std::map<node_id, std::vector<endpoint>>& peers) override;
  void confirm_peer(node_id peer, directory_id directory) override;
  void disconnect(node_id peer, const error& reason) override;
  void adopt(const membership::founding& founding) override;
  bool send(node_id to, std::vector<routed_message> messages) override;
  bool send_bulk(node_id to, const bulk_message& message) override;
  void serve_only_http() override;
  void stop() override;
  [[nodiscard]] bool has_busy_visitors() const override {
    return is_door_closed_ && http_ && !http_->has_ended();
  }
  [[nodiscard]] std::map<node_id, std::chrono::microseconds> round_trips() override;
  [[nodiscard]] std::map<node_id, link_traffic> traffic() override;
  [[nodiscard]] std::optional<std::chrono::system_clock::time_point> certificate_end() override;
  [[nodiscard]] std::optional<tls::certificate_state> certificate_state() override;
  void expect_certificate_for(node_id id, const std::string& host) override;
  [[nodiscard]] endpoint local_endpoint() const override { return door_.local(); }

private:
  using time_point = steady_clock::time_point;

  /// One of the two connections of a pair, from the first dial to its end.
  struct channel {
    channel(asio::io_context& io, const backoff& schedule) : timer{io}, pauses{schedule} {}

    connection_ptr link; ///< Established.
    time_point link_since;
    boot_count last_boot;            ///< The peer's, on the last link that has ended.
    std::shared_ptr<dial> dialling;  ///< Connecting.
    connection_ptr greeting;         ///< Dialled by us: hello sent, answer awaited.
    std::optional<endpoint> reached; ///< The place where that is, or was until it failed.
    std::string plain_because;       ///< Why TLS has failed; the next attempt is without.
    std::vector<endpoint> tried;     ///< Places where nobody said yes, since the last pause.
    error refusal;                   ///< What was said there.
    asio::steady_timer timer;        ///< Until the next dial.
    bool is_pausing = false;         ///< The timer runs.
    backoff pauses;
  };

  /// What is known of one peer: of those in the table, and of others while they are connected.
  struct peer_state {
    peer_state(asio::io_context& io, const backoff& schedule)
      : main{io, schedule}, bulk{io, schedule} {}
    channel& of(peer_role role) { return role == peer_role::bulk ? bulk : main; }

    std::vector<endpoint> places; ///< In the table: to be dialled at one of them. Else empty.
    channel main;
    channel bulk;
    bool is_bulk_awaited = false; ///< `send_bulk` said no. Only while `main` has a link.
    std::optional<directory_id> confirmed;
    time_point last_report;
  };

  /// Which connection of which peer.
  struct place {
    node_id peer;
    peer_role role = peer_role::member;
  };

  // I/O thread: the table
  void apply_peers(const std::map<node_id, std::vector<endpoint>>& peers);
  peer_state& state_of(node_id peer);
  void forget_if_unknown(node_id peer);
  void confirm(node_id peer, directory_id directory);
  void become(const membership::founding& founding);

  // I/O thread: dialling
  void dial_later(node_id peer, peer_role role);
  void dial_now(node_id peer, peer_role role);
  void on_dialled(node_id peer, peer_role role, result<dial::reached> outcome);
  void abandon_dial(channel& way);
  void fail_dial(node_id peer, peer_role role, const error& reason);
  bool try_elsewhere(node_id peer, peer_role role, const error& refusal);
  [[nodiscard]] stream secure(tcp::socket socket, node_id peer, const channel& way) const;
  bool try_plain(node_id peer, peer_role role, const error& reason);

  // The door's thread: who comes
  [[nodiscard]] door::ways ways();
  void close_door();
  void on_http(stream x);

  // I/O thread: greeting
  void on_accepted(stream x);
  void on_stranger(const error& reason);
  void on_hello(const connection_ptr& from, std::span<const std::byte> body);
  void on_hello_reply(const connection_ptr& from, std::span<const std::byte> body);
  std::optional<place> greeting_at(const connection_ptr& which);
  result<void> judge_second(const hello& x);
  void refuse(const connection_ptr& whom, node_id claimed, const error& reason);
  [[nodiscard]] node_identity identity_for(node_id peer);
  void make_room();
  void establish(const connection_ptr& link, const node_identity& peer, peer_role role);
  void report_stranger(node_id claimed, const error& reason);

  // I/O thread: bulk
  void want_bulk(node_id peer);
  result<void> judge_bulk(const node_identity& peer);
  result<void> judge_second_bulk(const hello& x);
  void on_bulk(const connection_ptr& from, std::span<const std::byte> body,
               const std::shared_ptr<const void>& memory);
  void tell_bulk_ready(peer_state& peer, node_id id);
  void tell_bulk_down(peer_state& peer, node_id id, const error& reason);
  void end_bulk(peer_state& peer, node_id id, const error& reason);

  // I/O thread: connections
  void on_frame(const connection_ptr& from, const frame_header& header,
                std::span<const std::byte> body,
                const std::shared_ptr<const void>& memory) override;
  void on_agreed(const connection_ptr& with) override;
  void on_room(const connection_ptr& with) override;
  void on_closed(const connection_ptr& which, const error& reason) override;
  void on_link_closed(place where, const error& reason);
  void on_messages(const connection_ptr& from, std::span<const std::byte> body,
                   const std::shared_ptr<const void>& memory);
  void sweep_later();
  void sweep();
  void keep_alive(const connection_ptr& link, time_point now);
  void close_if_idle(const connection_ptr& bulk, time_point now);
  connection_ptr make_connection(stream over, connection::direction who);
  [[nodiscard]] connection::purpose purpose_of(peer_role role) const;
  connection_ptr link_to(node_id peer, peer_role role);
  std::vector<std::pair<node_id, connection_ptr>> member_links();
  void shut_down();

  transport_limits limits_;
  const tls::credentials_ptr own_;
  const peer_transport dials_by_;
  io_thread thread_;
  asio::io_context& io_{*thread_.io()};
  asio::steady_timer sweep_timer_{io_};
  node_identity self_;
  transport_listener* listener_ = nullptr;
  std::map<node_id, peer_state> peers_;
  std::set<connection_ptr> greeting_; ///< Every connection that is not established, nor closed.
  time_point last_stranger_report_;
  bool is_shut_down_ = false;

  std::mutex links_mutex_;
  std::map<std::pair<node_id, peer_role>, connection_ptr> links_;

  visitors visitors_;
  door door_;
  client_lines clients_;               ///< On the door's thread, like the next.
  std::unique_ptr<http::server> http_; ///< With a thread of its own, from the first request on.
  std::atomic<bool> is_door_closed_{false}; ///< Then any thread may ask that one.

  std::mutex stop_mutex_;
};

} // namespace caucus::transport
