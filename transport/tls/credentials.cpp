#include "transport/tls/credentials.hpp"

#include "transport/tls/private_file.hpp"
#include "transport/tls/trust.hpp"

#include <format>
#include <sys/stat.h>

namespace caucus::tls {

namespace {

using std::chrono::system_clock;
constexpr std::chrono::seconds look_pause{1};
constexpr std::chrono::seconds long_pause{10};
constexpr std::chrono::hours warning_pause{24};
constexpr std::chrono::hours end_is_near{30 * 24};

std::string date_of(system_clock::time_point x) { return std::format("{:%F %R} UTC", x); }

/// Whether the pause has passed, or the clock was set back.
bool is_over(const std::optional<system_clock::time_point>& last, system_clock::duration pause,
             system_clock::time_point now) {
  return !last || now < *last || now - *last >= pause;
}

} // namespace

result<std::shared_ptr<credentials>> credentials::open(const identity_files& files,
                                                       bool is_optional, reporter report) {
  if (files.certificate.empty() && files.secret.empty()) // Frames always need a certificate.
    return error{errc::invalid_option,
                 "tls-cert is missing: tls-cert, tls-key and tls-ca are needed together"};
  const std::shared_ptr<credentials> x{new credentials{files, is_optional, std::move(report)}};
  x->seen_ = x->read_ = x->look_at_files();
  auto read = identity::read(files);
  if (!read)
    return std::move(read).reason();
  x->current_ = *std::move(read);
  x->warn_of_readers();
  x->report_revocation_lists();
  x->report_secrets();
  x->look();
  return x;
}

identity_ptr credentials::current() const {
  const std::lock_guard guard{mutex_};
  return current_;
}

certificate_state credentials::state(time_point now) const {
  const std::lock_guard guard{mutex_};
  const auto end = current_->valid_until();
  if (!files_.secret.empty()) // Other holders of the secret accept its certificate at any time.
    return {.valid_until = end, .files_problem = files_problem_};
  certificate_state told{
    .valid_until = end, .has_expired = end <= now, .files_problem = files_problem_};
  if (end - now <= end_is_near)
    told.expiry_warning = "tls-cert " + files_.certificate + " or its authority "
                          + (told.has_expired ? "expired on " : "expires on ") + date_of(end)
                          + ": renew it; no restart is needed";
  if (current_->is_revoked() && told.files_problem.empty())
    told.files_problem = "tls-cert " + files_.certificate + " is revoked: make a new one";
  return told;
}

void credentials::expect(expected_node self) {
  const std::lock_guard guard{look_mutex_};
  self_ = std::move(self);
}

void credentials::look(time_point now) {
  const std::lock_guard guard{look_mutex_};
  if (!is_over(looked_, look_pause, now))
    return;
  // A program without a node looks only when it dials, so the files may have changed long ago.
  const bool was_away = is_over(looked_, long_pause, now);
  looked_ = now;
  const auto there = look_at_files();
  const bool is_settled = there == seen_ || was_away;
  // What was refused may become usable by itself: a certificate that isn't valid yet, for example.
  if (is_settled && (there != read_ || was_refused_ || needs_new_certificate(now)))
    read(there);
  seen_ = there;
  warn_of_end(now);
}

bool credentials::needs_new_certificate(time_point now) const {
  constexpr std::chrono::days lifetime{identity::self_issued_days};
  const auto left = current()->valid_until() - now;
  // If more than the lifetime is left, the clock was set back.
  return !files_.secret.empty() && (left < lifetime / 2 || left > lifetime + long_pause);
}

credentials::traces credentials::look_at_files() const {
  traces all{};
  auto* into = all.data();
  for (const auto* path : {&files_.certificate, &files_.key, &files_.authorities,
                           &files_.revocation_lists, &files_.secret}) {
    struct stat x {};
    if (::stat(path->c_str(), &x) == 0)
      *into = {static_cast<int64_t>(x.st_ino),
               x.st_size,
               x.st_mtim.tv_sec,
               x.st_mtim.tv_nsec,
               x.st_ctim.tv_sec,
               x.st_ctim.tv_nsec};
    ++into;
  }
  return all;
}

void credentials::read(const traces& now) {
  const bool has_changed = std::exchange(read_, now) != now;
  const auto made = identity::read(files_, current().get());
  const auto fits = made ? (*made)->check_replaces(*current(), self_) : made.reason();
  const auto problem =
    fits ? ""
         : "the TLS files have changed and can't be used, the old ones stay in use: "
             + fits.reason().what;
  was_refused_ = !fits;
  std::unique_lock guard{mutex_};
  const bool is_news = std::exchange(files_problem_, problem) != problem || has_changed;
  if (fits)
    std::exchange(current_, *made)->set_successor(*made);
  guard.unlock();
  if (!fits) {
    if (is_news)
      warn(problem);
    return;
  }
  warned_.reset();
  if ((*made)->is_revoked())
    warn(state().files_problem);
  if (files_.secret.empty())
    report_({false, "the TLS files have changed and are in use; tls-cert " + files_.certificate
                      + " is valid until " + date_of((*made)->valid_until())});
  report_secrets();
  warn_of_readers();
  report_revocation_lists();
}

void credentials::report_revocation_lists() const {
  if (const auto lists = current()->authorities().revocation_lists(); lists > 0)
    report_({false, "revocation lists in tls-ca " + files_.authorities
                      + (files_.revocation_lists.empty() ? "" : " and " + files_.revocation_lists)
                      + ": " + std::to_string(lists)});
}

void credentials::report_secrets() const {
  if (const auto own = current(); !files_.secret.empty())
    report_({false, "the secrets " + own->fingerprints() + " of secret-file " + files_.secret
                      + " are in use; the first has signed a certificate that is valid until "
                      + date_of(own->valid_until())});
}

void credentials::warn_of_end(time_point now) {
  const auto told = state(now);
  const bool has_just_expired = told.has_expired && warned_ && *warned_ < told.valid_until;
  if (told.expiry_warning.empty() || !(has_just_expired || is_over(warned_, warning_pause, now)))
    return;
  warned_ = now;
  warn(told.expiry_warning);
}

void credentials::warn_of_readers() const {
  for (const auto& [option, path] :
       {std::pair{"tls-key ", &files_.key}, std::pair{"secret-file ", &files_.secret}})
    if (is_readable_by_everybody(*path))
      warn("every user of this machine can read " + (option + *path) + ": chmod 600 that file");
}

} // namespace caucus::tls
