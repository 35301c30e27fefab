#pragma once

#include "actors/admin/http/page_callers.hpp"
#include "actors/messages/known_peers.hpp"
#include "transport/client_dialler.hpp"

#include <map>
#include <memory>
#include <optional>

namespace caucus {

/// The connection by which one node asks another for pages. Made when it is asked first, and closed
/// when nobody has asked for a while. Thread-safe.
class peer_page_line final : public transport::client_listener,
                             public std::enable_shared_from_this<peer_page_line> {
public:
  struct setup {
    node_id peer;
    known_peers::peer known{};                        ///< With a place at least.
    std::weak_ptr<transport::client_dialler> dialler; ///< Ends the line with itself.
    std::shared_ptr<page_callers> callers;
    tls::identity_files certificate{}; ///< None: without TLS.
    bool is_tls_optional = false;
    peer_transport by = peer_transport::tcp;
  };

  static constexpr size_t questions_max = 256;
  static constexpr std::chrono::seconds idle_max{30};

  /// With TLS, a line also shows whether a new connection would be accepted. So it ends this often
  /// even if it is in use.
  static constexpr std::chrono::seconds encrypted_age_max{2};

  explicit peer_page_line(setup how) : how_{std::move(how)} {}

  /// False: the line has ended, and `done` is as it was.
  bool ask(const std::string& target, std::chrono::milliseconds limit,
           page_callers::callback& done);
  void close(const error& why);
  [[nodiscard]] bool has_ended() const;
  /// The peer's release has no pages; empty until that is known. It counts while the peer is
  /// connected since this moment.
  [[nodiscard]] std::optional<error> lack(int64_t since_ns) const;

  bool on_body(std::span<const std::byte> body, const std::shared_ptr<const void>& memory) override;
  void on_end(const error& why) override;

private:
  struct question {
    std::string target;
    page_callers::callback done;
  };

  void dial(size_t place);
  void open(const transport::client_link_ptr& link);
  void send(transport::client_link& to, uint64_t number, const std::string& target);
  void answer(uint64_t number, result<std::string> told);
  void close_when_idle();
  [[nodiscard]] std::string name() const { return "node " + std::to_string(how_.peer.value()); }

  const setup how_;
  mutable std::mutex mutex_; ///< Guards what follows.
  transport::client_link_ptr link_;
  std::map<uint64_t, question> questions_; ///< Without an answer.
  uint64_t last_number_ = 0;
  bool was_used_ = false; ///< Lately.
  bool has_ended_ = false;
  std::optional<error> lack_;
};

} // namespace caucus
