#include "apps/kv/peer_port/root_cache.hpp"

#include "apps/kv/access/secrets.hpp"
#include "apps/kv/fail.hpp"
#include "apps/kv/has_log.hpp"
#include "apps/kv/members/await_answer.hpp"

namespace kv {

namespace {

constexpr std::chrono::milliseconds replica_timeout{250};
/// A query for the changes from this revision on returns only the users.
constexpr int64_t no_revision = INT64_MAX;

std::optional<changes_answer> read_users(const store_actor& store) {
  return store ? await_answer<changes_answer>(store, replica_timeout, changes_atom_v, no_revision)
               : std::nullopt;
}

} // namespace

root_cache::root_cache(std::string directory)
  : directory_{std::move(directory)},
    had_log_{has_log(directory_)},
    saved_{root_users::read(directory_)},
    known_{saved_} {}

void root_cache::attach(const store_actor& store) {
  const std::lock_guard guard{mutex_};
  store_ = store;
  local_store_ = store ? caucus::reading(store, caucus::consistency::local) : store;
}

void root_cache::read_local() {
  std::unique_lock guard{mutex_};
  const auto store = local_store_;
  const auto generation = known_.generation;
  const bool has_rules_3 = has_rules_3_; // Beside older nodes, only the second query is answered.
  guard.unlock();
  if (!store)
    return;
  const auto answer = has_rules_3 ? await_answer<changes_answer>(
                        store, replica_timeout, changes_atom_v, no_revision, generation)
                                  : read_users(store);
  if (!answer)
    return;
  guard.lock();
  has_rules_3_ = has_rules_3_ || answer->has_access;
  has_data_ = has_data_.value_or(false) || answer->revision > 1;
  if (answer->access.generation() > known_.generation)
    known_ = root_users::of(answer->access);
}

bool root_cache::read_current() {
  std::unique_lock guard{mutex_};
  const auto store = store_;
  const auto generation_before = known_.generation;
  guard.unlock();
  const auto answer = read_users(store);
  if (!answer)
    return false;
  guard.lock();
  has_data_ = true;
  // A recovery may lower the generation, so the answer counts unless another thread has read newer
  // users meanwhile.
  if (known_.generation == generation_before || answer->access.generation() > known_.generation)
    known_ = root_users::of(answer->access);
  return true;
}

bool root_cache::is_replica_behind() const {
  std::unique_lock guard{mutex_};
  const auto store = local_store_;
  if (!known_.is_enabled)
    return false;
  const auto generation = known_.generation;
  guard.unlock();
  const auto answer = read_users(store);
  return !answer || !answer->access.is_enabled || answer->access.generation() < generation;
}

void root_cache::save() {
  std::unique_lock guard{mutex_};
  if (known_ == saved_)
    return;
  auto roots = known_;
  guard.unlock();
  const auto written = roots.write(directory_);
  if (written)
    saved_ = std::move(roots);
  else if (!has_failed_to_save_)
    warn(written.reason().what);
  has_failed_to_save_ = !written;
}

bool root_cache::is_enabled() const {
  const std::lock_guard guard{mutex_};
  return known_.is_enabled;
}

bool root_cache::has_data() const {
  const std::lock_guard guard{mutex_};
  return has_data_.value_or(had_log_);
}

bool root_cache::is_opening() const {
  const std::lock_guard guard{mutex_};
  return had_log_ && !store_;
}

bool root_cache::is_root(const std::string& user) const {
  const std::lock_guard guard{mutex_};
  return known_.password_hashes.contains(user);
}

bool root_cache::is_root_token(const std::string& digest) const {
  std::unique_lock guard{mutex_};
  const auto store = local_store_;
  guard.unlock();
  if (!store || digest.empty())
    return false;
  const auto answer =
    await_answer<access_answer>(store, replica_timeout, credentials{.token_digest = digest},
                                access_query{access_query::kind::root_user});
  guard.lock();
  // The replica must not be older than the file, which may know of a new password.
  return answer && answer->error == store_error::none && answer->is_enabled
         && access_rules{true, answer->rules_revision}.generation() >= known_.generation;
}

bool root_cache::is_root_password(const std::string& user, std::string_view password) {
  std::unique_lock guard{mutex_};
  const auto found = known_.password_hashes.find(user);
  if (found == known_.password_hashes.end())
    return false;
  const auto hash = found->second;
  auto digest = digest_of_token(hash) + digest_of_token(password);
  if (digest == last_login_digest_)
    return true;
  guard.unlock();
  if (!matches_hash(password, hash))
    return false;
  guard.lock();
  last_login_digest_ = std::move(digest);
  return true;
}

} // namespace kv
