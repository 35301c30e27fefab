#include "apps/kv/peer_port/root_cache.hpp"

#include "apps/kv/access/secrets.hpp"
#include "apps/kv/fail.hpp"
#include "apps/kv/members/await_answer.hpp"
#include "persistence/log/has_log.hpp"

#include <caucus/reading.hpp>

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
    had_log_{caucus::persistence::has_log(directory_)},
    saved_{root_users::read(directory_)},
    known_{saved_} {}

void root_cache::attach(const store_actor& store, const caucus::group_actor& group) {
  const std::lock_guard guard{mutex_};
  group_ = group;
  store_ = store;
  local_store_ = store ? caucus::reading(store, caucus::consistency::local) : store;
}

void root_cache::read_local() {
  std::unique_lock guard{mutex_};
  const auto store = local_store_;
  const auto generation = known_.generation;
  guard.unlock();
  if (!store)
    return;
  const auto answer =
    await_answer<changes_answer>(store, replica_timeout, changes_atom_v, no_revision, generation);
  if (!answer)
    return;
  guard.lock();
  has_data_ = has_data_.value_or(false) || answer->revision > 1;
  if (answer->access.generation() > known_.generation)
    known_ = root_users::of(answer->access);
}

std::optional<log_tail> root_cache::find_tail() const {
  std::unique_lock guard{mutex_};
  const auto group = group_;
  guard.unlock();
  const auto status =
    group ? await_answer<caucus::group_status>(group, replica_timeout, caucus::status_request{})
          : std::nullopt;
  if (!status)
    return std::nullopt;
  return log_tail{status->applied, std::max(status->applied, status->persisted), status->term,
                  status->applied < status->commit && status->role != "quarantined"};
}

std::optional<access_control> root_cache::copy_access_before(const log_tail& tail) const {
  std::unique_lock guard{mutex_};
  const auto store = local_store_;
  guard.unlock();
  state_copy_ticket ticket;
  if (!store || !await_answer<change_answer>(store, replica_timeout, copy_atom_v, ticket.number()))
    return std::nullopt;
  auto copy = ticket.take();
  if (!copy || find_tail() != tail)
    return std::nullopt;
  return access_control{std::move(copy->access), std::move(copy->tokens)};
}

root_cache::tail_effect root_cache::read_log() {
  const std::lock_guard log_guard{log_mutex_};
  const auto tail = find_tail();
  if (!tail)
    return tail_effect::unknown;
  if (tail->is_shrinking)
    return tail_effect::replaying;
  if (tail->applied == tail->last)
    return tail_effect::none;
  if (std::exchange(last_tail_, *tail) != *tail || !tail_commands_)
    tail_commands_ = read_access_commands(directory_, *tail);
  if (!tail_commands_)
    return tail_effect::unknown;
  if (tail_commands_->empty())
    return tail_effect::none;
  const auto access = copy_access_before(*tail);
  if (!access)
    return tail_effect::unknown;
  const auto rules = replay_access_commands(*access, *tail_commands_);
  if (rules.generation() == access->rules.generation())
    return tail_effect::none;
  const std::lock_guard guard{mutex_};
  if (rules.generation() > known_.generation)
    known_ = root_users::of(rules);
  return tail_effect::newer_users;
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
