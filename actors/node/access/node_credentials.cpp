#include "actors/node/access/node_credentials.hpp"

#include "actors/context/saved_keys.hpp"
#include "actors/json/parse.hpp"
#include "actors/outside/destination_file.hpp"
#include "base/log.hpp"
#include "base/one_line.hpp"
#include "transport/http/percent.hpp"

#include <condition_variable>
#include <mutex>

namespace caucus {

namespace {

/// Runs a task twice a second, for work that may wait for the disk.
std::jthread start_periodic_thread(const char* name, std::shared_ptr<logger> log,
                                   std::function<void()> task) {
  auto thread =
    std::jthread{[log = std::move(log), task = std::move(task)](const std::stop_token& stopped) {
      constexpr std::chrono::milliseconds interval{500};
      std::mutex mutex;
      std::unique_lock guard{mutex};
      std::condition_variable_any never;
      while (!never.wait_for(guard, stopped, interval, [&] { return stopped.stop_requested(); })) {
        try {
          task();
        } catch (const std::exception& failed) { // Such as a lack of memory.
          log->warning("event=reload_failed reason=\"" + on_one_line(failed.what()) + "\"");
        }
      }
    }};
  ::pthread_setname_np(thread.native_handle(), name);
  return thread;
}

} // namespace

result<void> node_credentials::open(std::function<void()> on_tick) {
  if (!node_.options.tokens_file.empty()) {
    auto opened = token_store::open(node_.options.tokens_file, node_.lines);
    if (!opened)
      return opened.reason();
    tokens_ = *std::move(opened);
    files_.emplace_back(tokens_, &tokens_->file());
  }
  auto opened = open_destinations();
  if (opened)
    opened = open_users();
  if (opened && (!files_.empty() || key_fetcher_))
    thread_ =
      start_periodic_thread("caucus.tokens", node_.lines, [this, on_tick = std::move(on_tick)] {
        if (has_started_ && authenticator_)
          on_tick();
        if (issuer_)
          issuer_->tick();
        if (key_fetcher_)
          renew_keys();
        reload_files();
      });
  return opened;
}

void node_credentials::stop() {
  thread_ = {};
  if (client_)
    client_->stop();
  if (key_fetcher_)
    key_fetcher_->close();
  if (issuer_)
    issuer_->close();
}

std::shared_ptr<outside::http_client> node_credentials::client() {
  if (!client_)
    client_ = outside::make_curl_client();
  return client_;
}

result<void> node_credentials::open_destinations() {
  node_.network = node_.environment->network;
  if (node_.options.destinations_file.empty() || node_.network)
    return {};
  node_.network = std::make_shared<outside::network>(client());
  const auto use = [network = node_.network, bytes_max = node_.options.proposal_bytes_max](
                     const saved_text& text) -> result<std::string> {
    const auto all = outside::parse_destinations(text, bytes_max);
    if (!all)
      return all.reason();
    network->set_destinations(*all);
    return "count=" + std::to_string(all->size());
  };
  files_.push_back(std::make_shared<watched_file>(
    watched_file::setup{.option = "destinations-file",
                        .subject = "destinations",
                        .path = node_.options.destinations_file,
                        .bytes_max = outside::destination_file_bytes_max,
                        .log = node_.lines,
                        .use = use}));
  return files_.back()->load();
}

result<void> node_credentials::open_users() {
  const auto& options = node_.options;
  if (options.oidc_issuer.empty())
    return {};
  authenticator_ = std::make_shared<users::authenticator>(options.user_requests_per_second);
  issuer_ = std::make_shared<issuer_check>(node_);
  if (!options.oidc_keys_file.empty()) {
    const auto use = [this](const saved_text& text) -> result<std::string> {
      const auto keys = authenticator_->set_keys(text.text());
      if (!keys)
        return keys.reason();
      log_skipped_keys((*keys)->skipped());
      return "count=" + std::to_string((*keys)->size());
    };
    files_.push_back(
      std::make_shared<watched_file>(watched_file::setup{.option = "oidc-keys-file",
                                                         .subject = "keys",
                                                         .path = options.oidc_keys_file,
                                                         .bytes_max = json_codec::text_bytes_max,
                                                         .has_secrets = false,
                                                         .log = node_.lines,
                                                         .use = use}));
    return files_.back()->load();
  }
  if (const auto saved = saved_keys::read(options); saved.issuer == options.oidc_issuer)
    static_cast<void>(authenticator_->set_keys(saved.keys));
  key_fetcher_ = std::make_shared<users::key_fetcher>(
    users::key_fetcher::setup{options.oidc_issuer, options.oidc_ca, client(), authenticator_});
  key_fetcher_->tick(node_.lasting_ns());
  return {};
}

void node_credentials::reload_files() {
  std::string problems;
  for (const auto& file : files_) {
    file->reload();
    problems.append(problems.empty() || file->problem().empty() ? "" : "; ")
      .append(file->problem());
  }
  reports_.security_files.set(file_problems::source::tokens, std::move(problems));
}

void node_credentials::renew_keys() {
  key_fetcher_->tick(node_.lasting_ns());
  const auto now = key_fetcher_->current();
  reports_.is_issuer_failing = !now.problem.empty();
  if (std::exchange(reported_.problem, now.problem) != now.problem && !now.problem.empty())
    node_.log().warning("event=keys_unavailable reason=\"" + now.problem
                        + R"(" action="check the identity provider; the known keys stay valid")");
  if (std::exchange(reported_.keys, now.keys) != now.keys)
    log_skipped_keys(now.skipped);
  // Until the cluster agrees with the options, the file is evidence of the former issuer.
  if (has_started_ && now.keys != saved_keys_ && issuer_->current()->terms
      && saved_keys{node_.options.oidc_issuer, now.keys}.write(node_.options)) {
    saved_keys_ = now.keys;
    node_.log().info("event=keys_fetched");
  }
}

void node_credentials::log_skipped_keys(const std::vector<users::skipped_key>& skipped) const {
  constexpr size_t shown_bytes_max = 200;
  for (const auto& key : skipped) {
    const auto line = "event=key_skipped kid=" + http::to_percent(key.id.substr(0, shown_bytes_max))
                      + " reason=\"" + key.reason + "\"";
    if (key.is_for_signatures)
      node_.log().warning(line + R"( action="its tokens are refused: replace it at the provider")");
    else
      node_.log().info(line);
  }
}

} // namespace caucus
