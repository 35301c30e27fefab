#include "transport/http/server.hpp"

#include "transport/acceptor.hpp"
#include "transport/http/connection.hpp"
#include "transport/io_thread.hpp"
#include "transport/last_descriptors.hpp"
#include "transport/moved_socket.hpp"

#include <algorithm>
#include <atomic>
#include <mutex>
#include <system_error>
#include <vector>

namespace caucus::http {

namespace asio = boost::asio;

class server::impl {
public:
  explicit impl(const server_context& shared) : of_{std::make_shared<server_context>(shared)} {
    of_->io = thread_.io();
  }

  ~impl() {
    close();
    thread_.stop();
    // Later output of an exchange is dropped with its connection.
    do
      io_.restart();
    while (io_.poll() > 0);
  }

  void close() {
    const std::lock_guard guard{mutex_};
    if (std::exchange(is_closed_, true) || !is_running_)
      return;
    asio::post(io_, [this] {
      is_ending_ = true;
      acceptor_.stop();
      look_.cancel();
      for (const auto& one : open_)
        if (const auto x = one.lock())
          x->close();
      // Posted behind the cancelled operations, so that the sockets are closed by then.
      asio::post(io_, [this] {
        has_ended_ = true;
        io_.stop();
      });
    });
  }

  [[nodiscard]] bool has_ended() const {
    const std::lock_guard guard{mutex_};
    return is_closed_ && (has_ended_ || !is_running_);
  }

  /// `distributor` spreads connections over its threads. If it is null, this thread serves them.
  result<endpoint> listen(const endpoint& where, server* distributor) {
    if (auto opened = acceptor_.open(where); !opened)
      return std::move(opened).reason();
    if (auto running = run(); !running)
      return std::move(running).reason();
    acceptor_.start([this, distributor](asio::ip::tcp::socket socket) {
      // Else the socket closes itself: idle clients must not keep the log from opening files.
      if (!transport::is_near_limit(socket.native_handle(), transport::spared_by_http))
        distributor != nullptr ? distributor->adopt(std::move(socket))
                               : serve(std::move(socket), {});
    });
    return acceptor_.local();
  }

  void adopt(transport::stream from, std::string refusal) {
    if (run()) // Else the socket closes itself.
      transport::move_to(io_, std::move(from),
                         [this, refusal = std::move(refusal)](transport::stream x) mutable {
                           serve(std::move(x), std::move(refusal));
                         });
  }

private:
  /// Most nodes are never asked anything: the thread begins with the first connection.
  result<void> run() {
    const std::lock_guard guard{mutex_};
    if (is_closed_)
      return error{errc::stopping, "the HTTP server has ended"};
    if (is_running_)
      return {};
    try {
      thread_.start("caucus.http");
    } catch (const std::system_error& failed) {
      return error{errc::io_failed, std::string{"no thread for HTTP: "} + failed.what()};
    }
    is_running_ = true;
    return {};
  }

  void serve(transport::stream from, std::string refusal) {
    if (*of_->connections >= of_->limits.connections_max)
      return; // The socket closes itself.
    transport::error_code ignored;
    from.socket.set_option(asio::ip::tcp::no_delay{true}, ignored);
    const auto made = std::make_shared<connection>(of_, std::move(from), std::move(refusal));
    open_.push_back(made);
    ++*of_->connections;
    if (open_.size() == 1)
      look_at_all();
    made->start();
  }

  /// Closes silent and slow connections, and forgets closed ones.
  void look_at_all() {
    look_.expires_after(std::chrono::milliseconds{500});
    look_.async_wait([this](transport::error_code stopped) {
      if (stopped || is_ending_)
        return;
      const auto now = connection::clock::now();
      *of_->connections -= std::erase_if(open_, [now](const auto& one) {
        const auto x = one.lock();
        if (x)
          x->close_if_late(now);
        return !x;
      });
      if (!open_.empty())
        look_at_all();
    });
  }

  transport::io_thread thread_;
  const std::shared_ptr<server_context> of_;
  asio::io_context& io_{*thread_.io()};
  transport::acceptor acceptor_{io_};
  asio::steady_timer look_{io_};
  std::vector<std::weak_ptr<connection>> open_;
  bool is_ending_ = false;
  std::atomic<bool> has_ended_{false}; ///< Set by the thread as its last action.
  mutable std::mutex mutex_;           ///< Guards what follows.
  bool is_running_ = false;
  bool is_closed_ = false;
};

server::server(server_limits limits, request_handler handler, tunnel_handler on_tunnel,
               refusal_formatter format_refusal, const server_threads& threads) {
  server_context shared{limits, std::move(handler), std::move(on_tunnel), nullptr,
                        std::move(format_refusal)};
  shared.parallel_prefix = threads.parallel_prefix;
  shared.unsent = backlog{std::max<size_t>(threads.count, 1)};
  while (threads_.size() < std::max<size_t>(threads.count, 1))
    threads_.push_back(std::make_unique<impl>(shared));
}

server::~server() {
  close();
  for (auto& thread : threads_) // The first one hands connections to the others, so it ends first.
    thread.reset();
}

result<endpoint> server::listen(const endpoint& where) {
  return threads_.front()->listen(where, threads_.size() > 1 ? this : nullptr);
}

void server::adopt(transport::stream from, std::string refusal) {
  threads_[adopted_++ % threads_.size()]->adopt(std::move(from), std::move(refusal));
}

void server::close() {
  for (const auto& thread : threads_)
    thread->close();
}

bool server::has_ended() const { return std::ranges::all_of(threads_, &impl::has_ended); }

} // namespace caucus::http
