#include "actors/admin/peers/peer_page_line.hpp"

#include "actors/admin/http/page_errors.hpp"
#include "actors/clients/client_codec.hpp"

namespace caucus {

namespace {

/// For each address, and for the answer to a hello.
constexpr std::chrono::milliseconds connect_max{2000};

} // namespace

bool peer_page_line::ask(const std::string& target, std::chrono::milliseconds limit,
                         page_callers::callback& done) {
  const auto dialler = how_.dialler.lock();
  std::unique_lock guard{mutex_};
  if (has_ended_ || !dialler)
    return false;
  if (questions_.size() >= questions_max) {
    guard.unlock();
    how_.callers->call(
      done, error{errc::proposal_dropped, name() + " has " + std::to_string(questions_max)
                                            + " questions to answer already; try again later"});
    return true;
  }
  const auto number = ++last_number_;
  questions_.emplace(number, question{target, std::move(done)});
  was_used_ = true;
  const auto link = link_;
  guard.unlock();
  dialler->run_after(limit, [weak = weak_from_this(), number, limit] {
    if (const auto self = weak.lock())
      self->answer(number, error{errc::timeout, self->name() + " gave no answer within "
                                                  + std::to_string(limit.count()) + " ms"});
  });
  if (link) {
    send(*link, number, target);
  } else if (number == 1) {
    close_when_idle();
    dialler->run_after({}, [self = shared_from_this()] { self->dial(0); });
  }
  return true;
}

void peer_page_line::dial(size_t place) {
  const auto dialler = how_.dialler.lock();
  const auto own = how_.certificate == tls::identity_files{}
                     ? result{tls::credentials_ptr{}}
                     : tls::credentials::open(how_.certificate, how_.is_tls_optional, [](auto&) {});
  if (!own || !dialler) {
    on_end(own ? error{errc::stopping, "this node is stopping"} : own.reason());
    return;
  }
  const auto& places = how_.known.places;
  dialler->connect({places.at(place), connect_max, *own, how_.peer, how_.by}, shared_from_this(),
                   [self = shared_from_this(), place](const auto& link) {
                     if (link.ok())
                       self->open(*link);
                     else if (place + 1 < self->how_.known.places.size())
                       self->dial(place + 1);
                     else
                       self->on_end(link.reason());
                   });
}

void peer_page_line::open(const transport::client_link_ptr& link) {
  std::vector<std::pair<uint64_t, std::string>> asked;
  {
    const std::lock_guard guard{mutex_};
    if (!has_ended_)
      link_ = link;
    for (const auto& [number, x] : questions_)
      asked.emplace_back(number, x.target);
  }
  if (has_ended())
    link->close({errc::cancelled, "nobody asks any more"});
  for (const auto& [number, target] : asked)
    send(*link, number, target);
}

void peer_page_line::send(transport::client_link& to, uint64_t number, const std::string& target) {
  if (!to.send(encode({number, {}}, page_request{how_.peer.value(), target})))
    answer(number, error{errc::unreachable, "the connection to " + name() + " has ended"});
}

bool peer_page_line::on_body(std::span<const std::byte> body,
                             const std::shared_ptr<const void>& memory) {
  const auto told = decode_client_answer(body, memory);
  if (!told)
    return false;
  if (const auto* page = std::get_if<told_page>(&told->what))
    answer(told->number, page->status == 200
                           ? result{std::string{page->body.view()}}
                           : result<std::string>{to_error(page->status, page->body.view())});
  else if (const auto* refused = std::get_if<client_refusal>(&told->what))
    answer(told->number, error{refused->code, name() + ": " + refused->reason});
  else
    return false;
  return true;
}

void peer_page_line::answer(uint64_t number, result<std::string> told) {
  std::unique_lock guard{mutex_};
  const auto asked = questions_.extract(number);
  guard.unlock();
  if (asked) // Else it was too late.
    how_.callers->call(asked.mapped().done, std::move(told));
}

void peer_page_line::on_end(const error& why) {
  const bool is_old = why.code == errc::version_mismatch;
  const error told = is_old ? error{errc::version_mismatch,
                                    name() + " runs release 0.1.0, which tells nothing of itself"}
                            : error{why.code, "can't ask " + name() + ": " + why.what};
  decltype(questions_) left;
  {
    const std::lock_guard guard{mutex_};
    has_ended_ = true;
    link_ = nullptr;
    left.swap(questions_);
    if (is_old)
      lack_ = told;
  }
  for (const auto& [number, x] : left)
    how_.callers->call(x.done, told);
}

void peer_page_line::close(const error& why) {
  std::unique_lock guard{mutex_};
  const auto link = std::exchange(link_, nullptr);
  guard.unlock();
  on_end(why);
  if (link)
    link->close(why);
}

void peer_page_line::close_when_idle() {
  const auto dialler = how_.dialler.lock();
  if (!dialler)
    return;
  const bool is_plain = how_.certificate == tls::identity_files{};
  dialler->run_after(is_plain ? idle_max : encrypted_age_max, [weak = weak_from_this(), is_plain] {
    const auto self = weak.lock();
    if (!self)
      return;
    std::unique_lock guard{self->mutex_};
    if (self->has_ended_)
      return;
    const bool is_idle =
      !(std::exchange(self->was_used_, false) && is_plain) && self->questions_.empty();
    self->has_ended_ = is_idle; // Whoever asks from now on gets another line.
    guard.unlock();
    if (is_idle)
      self->close({errc::cancelled, "nobody has asked for a while"});
    else
      self->close_when_idle();
  });
}

bool peer_page_line::has_ended() const {
  const std::lock_guard guard{mutex_};
  return has_ended_;
}

std::optional<error> peer_page_line::lack(int64_t since_ns) const {
  const std::lock_guard guard{mutex_};
  return since_ns == how_.known.since_ns ? lack_ : std::nullopt;
}

} // namespace caucus
