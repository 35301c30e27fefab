#include "transport/http/connection.hpp"

#include "transport/http/date.hpp"
#include "transport/websocket/handshake.hpp"

#include <boost/asio/buffer.hpp>
#include <boost/asio/post.hpp>

#include <algorithm>
#include <atomic>

namespace caucus::http {

namespace beast = boost::beast;
namespace asio = boost::asio;

namespace {

/// How long the rest of a request is read whose answer says that it isn't wanted.
constexpr std::chrono::seconds linger_max{2};
/// Each silent client has so much memory, too.
constexpr size_t read_bytes = size_t{2} << 10;
constexpr size_t body_read_bytes = size_t{16} << 10;

/// A header's value can't end its line.
std::string on_one_line(std::string text) {
  std::replace_if(
    text.begin(), text.end(), [](unsigned char x) { return x < ' ' && x != '\t'; }, ' ');
  return text;
}

refused_request describe_refused(const request_reader::header_type& header,
                                 const beast::flat_buffer& unparsed) {
  std::string_view target{header.target().data(), header.target().size()};
  if (target.empty()) { // The request line itself is too long.
    target = {static_cast<const char*>(unparsed.data().data()), unparsed.size()};
    target.remove_prefix(target.find(' ') + 1); // npos + 1 is 0.
  }
  const auto origin = header[beast::http::field::origin];
  return {target.substr(0, target.find_first_of("? ")), {origin.data(), origin.size()}};
}

bool has_header(const response& x, beast::string_view name) {
  return std::ranges::any_of(
    x.headers, [name](const auto& header) { return beast::iequals(header.first, name); });
}

std::string head_of(const response& x, const std::string& framing, bool ends_after) {
  std::string text =
    "HTTP/1.1 " + std::to_string(x.status) + " "
    + std::string{beast::http::obsolete_reason(beast::http::int_to_status(x.status))};
  if (!x.type.empty())
    text += "\r\nContent-Type: " + on_one_line(x.type);
  for (const auto& [name, value] : x.headers)
    text += "\r\n" + on_one_line(name) + ": " + on_one_line(value);
  text += framing;
  if (!has_header(x, "Date"))
    text.append("\r\nDate: ").append(current_date());
  return std::move(text) + (ends_after ? "\r\nConnection: close" : "") + "\r\n\r\n";
}

} // namespace

/// What the handler has of a request: it keeps the connection, not the other way round.
class connection::open_exchange final : public served_exchange,
                                        public std::enable_shared_from_this<open_exchange> {
public:
  open_exchange(std::shared_ptr<connection> of, request asked, beast::http::fields headers)
    : of_{std::move(of)}, asked_{std::move(asked)}, headers_{std::move(headers)} {}
  ~open_exchange() override {
    if (!is_answered_ && !is_over_)
      post([](connection& x) { x.close(); });
  }

  [[nodiscard]] const request& asked() const noexcept override { return asked_; }
  [[nodiscard]] channel arrived_by() const noexcept override { return of_->channel_; }
  [[nodiscard]] std::string_view certified_user() const noexcept override { return of_->user_; }
  [[nodiscard]] const tls::peer_certificate* certificate() const noexcept override {
    return of_->client_.encrypted ? &of_->client_.encrypted->peer() : nullptr;
  }
  void resume(const std::function<void()>& handler) override {
    if (!is_over_)
      post([self = shared_from_this(), handler](connection&) {
        if (!self->is_over_)
          self->handle(handler);
      });
  }
  [[nodiscard]] std::string_view header(std::string_view name) const override {
    const auto value = headers_[{name.data(), name.size()}];
    return {value.data(), value.size()};
  }
  [[nodiscard]] size_t count_headers(std::string_view name) const override {
    return headers_.count({name.data(), name.size()});
  }
  void answer(response x) override {
    if (!is_answered_.exchange(true) && !is_over_)
      post([x = std::move(x)](connection& to) { to.send(x); });
  }
  void begin(response&& head) override {
    if (!is_over_)
      post([head = std::move(head)](connection& to) mutable { to.begin(std::move(head)); });
  }
  size_t write(std::string text) override {
    if (is_over_ || is_answered_)
      return 0;
    const auto waiting = waiting_ += text.size();
    post([self = shared_from_this(), text = std::move(text)](connection& to) mutable {
      if (self->is_over_ || to.is_answered_)
        return; // Another thread has ended the stream.
      self->enqueued_ += text.size();
      to.send_text(std::move(text), false);
    });
    return waiting;
  }
  [[nodiscard]] size_t waiting_bytes() const noexcept override { return waiting_; }
  void abort() override {
    if (!is_over_)
      post([self = shared_from_this()](connection& of) {
        if (!self->is_over_)
          of.close();
      });
  }
  void end() override {
    if (!is_answered_.exchange(true) && !is_over_)
      post([](connection& to) { to.send_text({}, true); });
  }
  void on_progress(std::function<void()> run) override {
    if (is_over_)
      return run();
    post([self = shared_from_this(), run = std::move(run)](connection& of) mutable {
      if (self->is_over_)
        return self->handle(run);
      self->run_ = std::move(run);
      of.watch_for_end();
    });
  }
  [[nodiscard]] bool is_over() const noexcept override { return is_over_; }

  // On the server's thread.
  template <class Handler>
  void handle(const Handler& handler) {
    try {
      const auto lock = of_->of_->lock_for(asked_.path);
      handler();
    } catch (const std::exception& failed) { // One request must not end the server.
      answer({.status = 500, .type = "text/plain", .body = std::string{failed.what()} + "\n"});
    }
  }
  void note_sent() {
    waiting_ -= std::exchange(enqueued_, 0);
    progress();
  }
  void note_over() {
    is_over_ = true;
    progress();
    run_ = nullptr; // It may hold this exchange.
  }

private:
  template <class Run>
  void post(Run run) {
    asio::post(of_->client_.socket.get_executor(),
               [of = of_, run = std::move(run)]() mutable { run(*of); });
  }
  void progress() {
    if (const auto run = run_) {
      const auto lock = of_->of_->lock_for(asked_.path);
      run();
    }
  }

  const std::shared_ptr<connection> of_;
  const request asked_;
  const beast::http::fields headers_;
  std::function<void()> run_;
  std::atomic<size_t> waiting_{0};
  size_t enqueued_ = 0; ///< The part of `waiting_` that has reached the server's thread.
  std::atomic<bool> is_answered_{false};
  std::atomic<bool> is_over_{false};
};

connection::connection(std::shared_ptr<const server_context> of, transport::stream from,
                       std::string refusal)
  : of_{std::move(of)},
    client_{std::move(from)},
    refusal_{std::move(refusal)},
    channel_{!client_.encrypted                         ? channel::plain
             : client_.encrypted->peer().names_caller() ? channel::caller_certificate
                                                        : channel::encrypted},
    user_{client_.top() != nullptr ? client_.top()->user() : std::string_view{}},
    limits_{of_->limits} {}

void connection::start() {
  error_code ignored;
  client_.socket.non_blocking(true, ignored);
  read_next();
}

void connection::close() {
  error_code ignored;
  client_.socket.close(ignored);
  sending_.clear();
  sent_ = 0;
  of_->unsent.remove(unsent_, unsent_.bytes);
  if (const auto open = current_.lock())
    open->note_over();
}

void connection::reset_reader() { reader_.emplace(limits_); }

void connection::read_next() {
  reset_reader();
  if (buffer_.size() == 0 && buffer_.capacity() > read_bytes)
    buffer_.shrink_to_fit(); // It may be silent for long.
  hold(0, 0);
  is_continued_ = false;
  is_answered_ = false;
  has_begun_ = false;
  stream_head_.reset();
  stream_bytes_left_.reset();
  deadline_ = clock::now() + limits_.idle_max;
  if (buffer_.size() > 0)
    advance();
  else
    read_more();
}

void connection::read_more() {
  // Each read takes as much memory as the body has: who sends little has little.
  const auto wanted = std::clamp(reader_->body().size(), read_bytes, body_read_bytes);
  client_.async_read_some(buffer_.prepare(wanted),
                          [self = shared_from_this()](error_code failed, size_t size) {
                            if (failed)
                              return self->close();
                            self->buffer_.commit(size);
                            self->advance();
                          });
}

void connection::advance() {
  const bool is_first = !reader_->has_begun();
  if (const auto failed = reader_->read(buffer_))
    return refuse(failed);
  if (reader_->is_done())
    return on_request();
  if (is_first) // Whoever sends a byte now and then gets no more time.
    deadline_ = clock::now() + limits_.request_max;
  const auto has = buffer_.capacity() + reader_->body().capacity();
  if (!(reader_->has_header() ? hold(0, has) : hold(has, 0)))
    return refuse(beast::http::error::bad_alloc);
  if (reader_->has_header() && !std::exchange(is_continued_, true)
      && beast::iequals(reader_->header()[beast::http::field::expect], "100-continue"))
    enqueue("HTTP/1.1 100 Continue\r\n\r\n");
  read_more();
}

/// Else those who never end their requests could take all memory.
bool connection::hold(size_t header, size_t body) {
  auto& all = *of_->partial;
  const auto headers = all.headers += header - held_header_; // Unsigned: also if that is less.
  const auto bodies = all.bodies += body - held_body_;
  held_header_ = header;
  held_body_ = body;
  return headers <= limits_.partial_headers_max && bodies <= limits_.partial_bytes_max;
}

void connection::on_request() {
  deadline_ = clock::time_point::max();
  hold(0, 0);
  auto& from = reader_->header();
  ends_after_answer_ = !reader_->keeps_alive();
  is_old_ = from.version() < 11;
  is_head_ = from.method() == beast::http::verb::head;
  request asked;
  asked.method = std::string{from.method_string()};
  const std::string target{from.target()};
  const auto mark = std::min(target.find('?'), target.size());
  asked.path = target.substr(0, mark);
  if (of_->on_tunnel && asked.path == websocket::frames_path)
    return upgrade(asked.method, from);
  asked.query = target.substr(std::min(mark + 1, target.size()));
  asked.body = std::exchange(reader_->body(), {}).join();
  asked.refusal = refusal_;
  auto open =
    std::make_shared<open_exchange>(shared_from_this(), std::move(asked), std::move(from));
  current_ = open;
  open->handle([&] { of_->handler(open); });
}

/// Needs no certificate: whoever speaks inside is asked for one.
void connection::upgrade(std::string_view method, const beast::http::fields& headers) {
  auto accepted = websocket::write_acceptance(method, [&](std::string_view name) {
    const auto value = headers[{name.data(), name.size()}];
    return std::string_view{value.data(), value.size()};
  });
  if (accepted && buffer_.size() == 0) {
    is_upgraded_ = true;
    return enqueue(*std::move(accepted));
  }
  const auto why = accepted
                     ? error{errc::malformed, "frames must wait for the answer to the request"}
                     : accepted.reason();
  ends_after_answer_ = true;
  send({.status = why.code == errc::malformed ? 426U : 403U,
        .type = "text/plain",
        .body = why.what + "\n",
        .headers = {{"Upgrade", "websocket"}, {"Sec-WebSocket-Version", "13"}}});
}

/// Reading tells that a client has gone. What it says meanwhile is its next request.
void connection::watch_for_end() {
  if (buffer_.size() > limits_.header_bytes_max)
    return;
  client_.async_wait_read([self = shared_from_this(), of = current_](error_code failed) {
    const auto open = of.lock();
    if (failed || !open || self->current_.lock() != open || self->is_answered_)
      return;
    auto& into = self->buffer_;
    into.commit(self->client_.read_some(into.prepare(read_bytes), failed));
    if (failed && failed != asio::error::would_block)
      self->close();
    else
      self->watch_for_end();
  });
}

/// What is no request, or too large a one, gets an answer and then no other.
void connection::refuse(error_code why) {
  using beast::http::error;
  const bool is_full = why == error::bad_alloc;
  const unsigned status = is_full                      ? 503
                          : why == error::body_limit   ? 413
                          : why == error::header_limit ? 431
                                                       : 400;
  const auto text = is_full ? "too many requests are coming in at once: try again" : why.message();
  response refusal{.status = status, .type = "text/plain", .body = text + "\n"};
  if (is_full)
    refusal.headers.emplace_back("Retry-After", "1");
  if (of_->format_refusal)
    of_->format_refusal(describe_refused(reader_->header(), buffer_), refusal);
  is_head_ = reader_->header().method() == beast::http::verb::head;
  buffer_.clear(); // The client may take its time.
  buffer_.shrink_to_fit();
  reset_reader();
  hold(0, 0);
  ends_after_answer_ = true;
  send(refusal);
}

void connection::send(const response& x) {
  if (has_begun_) // In the middle of a stream, it can only end too early.
    return close();
  const bool has_content = x.status != 204 && x.status != 304; // RFC 9110, section 8.6.
  const auto framing = has_content ? "\r\nContent-Length: " + std::to_string(x.body.size()) : "";
  auto text = head_of(x, framing, ends_after_answer_);
  if (!is_head_ && has_content)
    text += x.body;
  is_answered_ = true;
  enqueue(std::move(text));
}

void connection::begin(response head) {
  for (const auto& [name, value] : head.headers)
    if (beast::iequals(name, "Content-Length"))
      stream_bytes_left_ = std::strtoull(value.c_str(), nullptr, 10);
  stream_head_ = std::move(head);
}

void connection::send_text(std::string text, bool is_last) {
  if (is_head_)
    text.clear();
  if (stream_bytes_left_ && !is_head_) {
    // With another length than the head's, the client would misread the next answer.
    if (text.size() > *stream_bytes_left_ || (is_last && text.size() < *stream_bytes_left_))
      return close();
    *stream_bytes_left_ -= text.size();
  }
  const bool is_chunked = !is_old_ && !stream_bytes_left_;
  if (!text.empty() && is_chunked) {
    char size[20];
    std::snprintf(size, sizeof size, "%zx\r\n", text.size());
    text = size + std::move(text) + "\r\n";
  }
  is_answered_ = is_last;
  if (is_last && is_chunked && !is_head_)
    text += "0\r\n\r\n";
  if (!std::exchange(has_begun_, true)) {
    ends_after_answer_ |= is_old_; // It knows no chunks: the stream ends with the connection.
    text.insert(0, head_of(stream_head_.value_or(response{}),
                           is_chunked ? "\r\nTransfer-Encoding: chunked" : "", ends_after_answer_));
  }
  enqueue(std::move(text));
}

void connection::enqueue(std::string text) {
  of_->unsent.add(unsent_, text.size());
  sending_.push_back(std::move(text));
  if (sending_.size() > 1)
    return of_->unsent.make_room(unsent_, limits_.unsent_bytes_max);
  deadline_ = clock::now() + limits_.request_max;
  send_first();
}

/// Mostly the socket takes all at once, and nothing has to be waited for.
void connection::send_first() {
  while (!sending_.empty()) {
    error_code failed;
    sent_ += client_.write_some(asio::buffer(sending_.front()) + sent_, failed);
    if (failed == asio::error::would_block)
      return wait_for_socket();
    if (failed)
      return close();
    if (sent_ == sending_.front().size()) {
      of_->unsent.remove(unsent_, std::exchange(sent_, 0));
      sending_.pop_front();
    }
  }
  on_sent();
}

void connection::wait_for_socket() {
  client_.socket.async_wait(asio::ip::tcp::socket::wait_write,
                            [self = shared_from_this()](error_code broken) {
                              if (broken || !self->client_.socket.is_open())
                                return self->close();
                              self->deadline_ = clock::now() + self->limits_.request_max;
                              self->send_first();
                            });
  of_->unsent.note_behind(unsent_, [weak = weak_from_this()] {
    if (const auto self = weak.lock())
      self->close();
  });
  of_->unsent.make_room(unsent_, limits_.unsent_bytes_max);
}

void connection::on_sent() {
  if (is_upgraded_) {
    client_.begin_tunnel();
    return of_->on_tunnel(std::move(client_));
  }
  if (!reader_->is_done() && !ends_after_answer_)
    return; // It was told to send the body.
  const auto open = current_.lock();
  if (!is_answered_) {
    deadline_ = clock::time_point::max();
    if (open)
      open->note_sent();
    return;
  }
  if (open)
    open->note_over();
  current_.reset();
  if (!ends_after_answer_)
    return read_next();
  client_.end();
  deadline_ = clock::now() + linger_max;
  linger();
}

/// A socket that is closed with bytes unread takes the answer back before the client has read it.
void connection::linger() {
  buffer_.clear();
  client_.async_read_some(buffer_.prepare(read_bytes),
                          [self = shared_from_this()](error_code failed, size_t) {
                            if (!failed)
                              self->linger();
                          });
}

} // namespace caucus::http
