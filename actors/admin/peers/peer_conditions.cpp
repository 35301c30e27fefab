#include "actors/admin/peers/peer_conditions.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>

namespace caucus {

namespace {

/// More don't wait: they are told what is known.
constexpr size_t waiting_max = 1000;
/// What another node says has limits, whatever it says.
constexpr size_t problems_max = 16;
constexpr size_t problem_bytes_max = 2000;

/// Nothing that makes sense is `unknown`.
node_report::condition read_condition(std::string_view page) {
  const auto told = nlohmann::json::parse(page, nullptr, false);
  constexpr std::array<std::string_view, 4> states{"ready", "not_ready", "stopping", "failed"};
  node_report::condition x;
  if (!told.is_object() || !told.contains("state") || !told["state"].is_string())
    return x;
  const auto& state = told["state"].get_ref<const std::string&>();
  if (std::find(states.begin(), states.end(), state) != states.end())
    x.state = state;
  if (const auto address = told.find("address"); address != told.end() && address->is_string())
    x.address = address->get_ref<const std::string&>().substr(0, problem_bytes_max);
  if (const auto problems = told.find("problems"); problems != told.end() && problems->is_array())
    for (const auto& one : *problems)
      if (one.is_string() && x.problems.size() < problems_max)
        x.problems.push_back(one.get_ref<const std::string&>().substr(0, problem_bytes_max));
  return x;
}

} // namespace

void peer_conditions::refresh(std::function<void()> then) {
  std::vector<node_id> asked;
  {
    const std::lock_guard guard{mutex_};
    if (awaited_ > 0 && waiting_.size() < waiting_max) {
      waiting_.push_back(std::move(then));
      return;
    }
    const auto now = now_();
    if (awaited_ == 0 && (!asked_ || now - *asked_ >= pause)) {
      for (const auto& [id, x] : node_.cluster.all())
        if (x.is_connected)
          asked.push_back(id);
      std::erase_if(words_, [&](const auto& x) { return now - x.second.at >= age_max; });
      asked_ = now;
      awaited_ = asked.size();
      if (awaited_ > 0)
        waiting_.push_back(std::exchange(then, {}));
    }
  }
  if (then)
    then();
  for (const auto id : asked)
    pages_.get(id, "/v1/status", patience,
               [this, id](const result<std::string>& page) { hear(id, page); });
}

void peer_conditions::hear(node_id from, const result<std::string>& page) {
  std::vector<std::function<void()>> ready;
  {
    const std::lock_guard guard{mutex_};
    const auto now = now_();
    const auto before = words_.find(from);
    if (page.ok())
      words_.insert_or_assign(from, word{read_condition(*page), now});
    else if (page.reason().code == errc::version_mismatch) // That is no problem of it.
      words_.insert_or_assign(from, word{{}, now});
    else if (before == words_.end() || now - before->second.at >= age_max)
      words_.insert_or_assign(from, word{{.problems = {page.reason().what}}, now});
    if (--awaited_ == 0)
      ready.swap(waiting_);
  }
  for (const auto& then : ready)
    then();
}

std::map<node_id, node_report::condition> peer_conditions::all() const {
  const std::lock_guard guard{mutex_};
  const auto now = now_();
  std::map<node_id, node_report::condition> told;
  for (const auto& [id, x] : words_)
    if (now - x.at < age_max)
      told.emplace(id, x.said);
  return told;
}

} // namespace caucus
