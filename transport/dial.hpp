#pragma once

#include "base/endpoint.hpp"
#include "base/result.hpp"
#include "transport/asio.hpp"

#include <deque>
#include <functional>
#include <memory>
#include <vector>

namespace caucus::transport {

/// One attempt to reach a peer that may be at several places, whose names may stand for several
/// addresses each. All get their turn (RFC 8305): the next address is tried as soon as one fails or
/// has been silent for a moment, each has the whole time for itself, and the first that comes up
/// wins.
///
/// Names are resolved on a thread of Asio's, so that a slow name server delays no link that is
/// there (L-13). That has limits of its own, and may take longer than connecting: with a first
/// server that is dead the second one's answer comes after 5 s. I/O thread.
class dial : public std::enable_shared_from_this<dial> {
public:
  struct reached {
    std::shared_ptr<tcp::socket> socket;
    endpoint place; ///< One of those that were given.
  };
  using callback = std::function<void(result<reached>)>;

  /// How long an address may be silent before the next one is tried beside it.
  static constexpr std::chrono::milliseconds patience{250};
  /// Of one name. More are no use: who has so many is a service, not a node.
  static constexpr size_t addresses_max = 16;

  dial(asio::io_context& io, std::vector<endpoint> places)
    : io_{io}, places_{std::move(places)}, resolver_{io}, pace_{io} {}

  /// `timeout` is for connecting to each address. `done` is called once, unless `cancel` comes
  /// first.
  void start(std::chrono::milliseconds timeout, callback done);
  void cancel();
  /// After a failure: whether each address has answered that nothing listens there.
  [[nodiscard]] bool was_refused() const noexcept { return refused_ != 0 && refused_ == failed_; }

private:
  struct candidate {
    endpoint place;
    tcp::endpoint address;
  };
  struct attempt {
    attempt(asio::io_context& io, candidate x)
      : to{std::move(x)}, socket{std::make_shared<tcp::socket>(io)}, timer{io} {}

    candidate to;
    std::shared_ptr<tcp::socket> socket;
    asio::steady_timer timer;
    bool is_late = false;
  };

  void add(const endpoint& place, const tcp::resolver::results_type& found);
  void go_on();
  void connect(candidate to);
  void on_connected(const std::shared_ptr<attempt>& x, const error_code& status);
  void note(const endpoint& place, const std::string& why);
  void finish(result<reached> outcome);

  asio::io_context& io_;
  std::vector<endpoint> places_;
  tcp::resolver resolver_;
  size_t resolving_ = 0; ///< Names that haven't been answered for.
  std::deque<candidate> waiting_;
  std::vector<std::shared_ptr<attempt>> running_;
  asio::steady_timer pace_; ///< Until the next one is tried.
  bool is_pacing_ = false;
  std::chrono::milliseconds timeout_{};
  std::string failures_;
  size_t failed_ = 0; ///< Names and addresses.
  size_t refused_ = 0;
  callback done_; ///< Empty once finished or cancelled.
};

} // namespace caucus::transport
