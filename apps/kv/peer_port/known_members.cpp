#include "apps/kv/peer_port/known_members.hpp"

#include "apps/kv/members/allowed_peers.hpp"
#include "apps/kv/store_options.hpp"
#include "transport/tls/trust.hpp"

#include <future>

namespace kv {

namespace {

constexpr std::chrono::minutes former_member_grace{1};
constexpr std::chrono::milliseconds member_question_timeout{500};

} // namespace

bool is_member_certificate(const caucus::tls::peer_certificate& shown,
                           const caucus::tls::chain& verified, const caucus::node_options& options,
                           const std::vector<caucus::endpoint>& members) {
  if (!shown.allows_node({}))
    return false;
  if (shown.has_own_role())
    return true;
  if (!verified.serves(X509_PURPOSE_SSL_SERVER))
    return false;
  return lists_allowed_peers(options)
         || std::ranges::any_of(members, [&](const caucus::endpoint& address) {
              return shown.allows_host(address.host).ok();
            });
}

known_members::known_members(caucus::node_options options) : options_{std::move(options)} {
  for (const auto& [id, address] : options_.members)
    last_listed_[to_string(address)] = clock::now();
  for (const auto& address : options_.join_at)
    last_listed_[to_string(address)] = clock::now();
}

void known_members::update(const std::vector<std::string>& addresses, clock::time_point now) {
  if (addresses.empty())
    return; // The replica doesn't know the members yet.
  const std::lock_guard guard{mutex_};
  for (const auto& address : addresses)
    last_listed_[address] = now;
  std::erase_if(last_listed_,
                [now](const auto& entry) { return now - entry.second > former_member_grace; });
}

bool known_members::is_member(const caucus::tls::peer_certificate& shown) const {
  return shown.verified() != nullptr
         && is_member_certificate(shown, *shown.verified(), options_, addresses());
}

void known_members::ask_for_members() {
  ask_all([this](const caucus::peer_client& client, const caucus::endpoint& address) {
    const auto group = client.members_at(address, group_name);
    const std::lock_guard guard{mutex_};
    if (group)
      for (const auto& member : group->members)
        last_listed_[member.address] = clock::now();
  });
}

bool known_members::is_any_restricted() const {
  std::atomic<bool> is_found{false};
  ask_all([&](const caucus::peer_client& client, const caucus::endpoint& address) {
    if (const auto answer = client.is_restricted_at(address); answer && *answer)
      is_found = true;
  });
  return is_found;
}

void known_members::ask_all(
  const std::function<void(const caucus::peer_client&, const caucus::endpoint&)>& ask) const {
  const auto client = caucus::peer_client::open(options_, member_question_timeout);
  if (!client)
    return;
  std::vector<std::future<void>> questions;
  for (const auto& address : addresses())
    questions.push_back(std::async([&, address] { ask(*client, address); }));
  for (const auto& question : questions)
    question.wait();
}

std::vector<caucus::endpoint> known_members::addresses() const {
  const std::lock_guard guard{mutex_};
  std::vector<caucus::endpoint> all;
  for (const auto& [text, time] : last_listed_)
    if (auto address = caucus::parse_endpoint(text))
      all.push_back(*std::move(address));
  return all;
}

} // namespace kv
