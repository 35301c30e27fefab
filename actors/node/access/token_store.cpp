#include "actors/node/access/token_store.hpp"

#include "base/one_line.hpp"

#include <algorithm>
#include <filesystem>
#include <pthread.h>

namespace caucus {

namespace {

constexpr std::chrono::milliseconds token_reload_interval{500};

http::token_digest fingerprint_of(const result<saved_text>& file) {
  return http::digest_of_token(file ? file->text() : file.reason().what);
}

} // namespace

result<std::shared_ptr<token_store>> token_store::open(std::string path,
                                                       std::shared_ptr<logger> log) {
  std::shared_ptr<token_store> store{new token_store{std::move(path), std::move(log)}};
  if (const auto used = store->use(store->read()); !used)
    return error{errc::invalid_option, "--tokens-file " + store->path_ + ": " + used.reason().what};
  return store;
}

access_role token_store::role_of(const http::token_digest& token) const {
  const std::lock_guard guard{mutex_};
  const auto found = roles_.find(token);
  return found != roles_.end() ? found->second : access_role::anonymous;
}

void token_store::watch(problem_handler on_problem) {
  on_problem_ = std::move(on_problem);
  thread_ = std::thread{[this] {
    std::unique_lock guard{mutex_};
    while (!was_stopped_.wait_for(guard, token_reload_interval, [this] { return is_stopped_; })) {
      guard.unlock();
      try {
        reload();
      } catch (const std::exception& failed) { // Such as a lack of memory.
        log_->warning("event=tokens_refused reason=\"" + on_one_line(failed.what()) + "\"");
      }
      guard.lock();
    }
  }};
  ::pthread_setname_np(thread_.native_handle(), "caucus.tokens");
}

void token_store::stop() {
  {
    const std::lock_guard guard{mutex_};
    is_stopped_ = true;
  }
  was_stopped_.notify_one();
  if (thread_.joinable())
    thread_.join();
}

void token_store::reload() {
  const auto file = read();
  const auto fingerprint = fingerprint_of(file);
  if (std::exchange(seen_, fingerprint) != fingerprint || fingerprint == processed_)
    return;
  const auto used = use(file);
  if (on_problem_)
    on_problem_(used
                  ? ""
                  : "tokens-file " + path_ + " can't be used, and the previous tokens stay valid: "
                      + used.reason().what);
  if (!used)
    log_->warning("event=tokens_refused path=" + on_one_line(path_) + " reason=\""
                  + used.reason().what
                  + "\" action=\"correct the file; the previous tokens stay valid until then, and "
                    "a restart would fail\"");
}

result<saved_text> token_store::read() const {
  // A pipe can be read only once, and opening it may block.
  if (std::error_code ignored; std::filesystem::is_other(path_, ignored))
    return error{errc::invalid_option, "it must be a regular file, which can be read again"};
  return saved_text::read(path_, token_file_bytes_max);
}

result<void> token_store::use(const result<saved_text>& file) {
  auto roles = file ? parse_tokens(*file) : result<token_roles>{file.reason()};
  processed_ = fingerprint_of(file);
  if (!roles)
    return roles.reason();
  const auto callers = std::count_if(roles->begin(), roles->end(),
                                     [](const auto& x) { return x.second == access_role::caller; });
  const auto operators = std::ssize(*roles) - callers;
  {
    const std::lock_guard guard{mutex_};
    roles_.swap(*roles);
  }
  log_->info("event=tokens_loaded path=" + on_one_line(path_)
             + " callers=" + std::to_string(callers) + " operators=" + std::to_string(operators));
  using std::filesystem::perms;
  if (std::error_code failed;
      (std::filesystem::status(path_, failed).permissions() & perms::others_read) != perms::none
      && !failed)
    log_->warning("event=tokens_readable path=" + on_one_line(path_)
                  + " action=\"every user of this machine can read the tokens: chmod 600 that "
                    "file\"");
  return {};
}

} // namespace caucus
