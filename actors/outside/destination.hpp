#pragma once

#include "actors/messaging/call_formats.hpp"
#include "actors/outside/http_client.hpp"
#include "actors/outside/webhook_signature.hpp"

#include <mutex>
#include <vector>

namespace caucus::outside {

/// One entry of the `destinations-file`.
struct destination {
  std::string url{}; ///< Empty: requests bring their own, which must lead to a public address.
  std::map<std::string, std::string> headers{}; ///< Including the secret ones.
  std::vector<signing_key> signing_keys{};
  std::vector<std::string> secrets{}; ///< Texts that are removed from answers.
  std::string authorities_file{};
  bool is_disabled = false; ///< Its calls fail without being sent.
  bool takes_forms = false; ///< Instead of JSON bodies.
  messaging::key_scheme keys{};
  /// For how long the service recognizes a repetition. Nothing if the file doesn't say.
  std::optional<uint64_t> key_lifetime_ms{};
  std::set<uint64_t> retry_statuses{}; ///< Besides the usual ones.
  uint64_t timeout_ms = 10'000;
  uint64_t retry_for_ms = uint64_t{3} * 24 * 3600 * 1000;
  uint64_t concurrency = 64;
  uint64_t requests_per_second = 0; ///< 0: no limit.
  uint64_t answer_bytes_max = uint64_t{256} << 10;

  /// Standard Webhooks tells a receiver to recognize a repetition by its `webhook-id`.
  [[nodiscard]] bool relies_on_webhook_ids() const noexcept {
    return !signing_keys.empty() && !key_lifetime_ms;
  }
  /// The destination's own if the id is empty.
  [[nodiscard]] std::vector<signing_key> signing_keys_for(std::string_view receiver) const {
    auto found = signing_keys;
    if (!receiver.empty())
      for (auto& key : found)
        key = key.for_receiver(receiver);
    return found;
  }
};

using destination_ptr = std::shared_ptr<const destination>;
using destination_map = std::map<std::string, destination_ptr>;

/// The other services that a node knows, and its way to them. Thread-safe.
class network {
public:
  explicit network(std::shared_ptr<http_client> client) : client_{std::move(client)} {}

  [[nodiscard]] http_client& client() const noexcept { return *client_; }

  [[nodiscard]] destination_map destinations() const {
    const std::lock_guard guard{mutex_};
    return destinations_;
  }
  void set_destinations(destination_map all) {
    const std::lock_guard guard{mutex_};
    destinations_.swap(all);
  }

private:
  const std::shared_ptr<http_client> client_;
  mutable std::mutex mutex_;
  destination_map destinations_;
};

} // namespace caucus::outside
