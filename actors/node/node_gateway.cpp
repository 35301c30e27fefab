// Another part of node_runtime: it shows the program's own actors to the HTTP gateway.

#include "actors/gateway/actor_finder.hpp"
#include "actors/node/node_runtime.hpp"

namespace caucus {

std::shared_ptr<gateway::actor_finder> node_runtime::make_actor_finder() {
  gateway::own_actors own;
  own.find = [this](const std::string& name) -> result<gateway::own_actor> {
    const std::lock_guard guard{mutex_};
    if (is_stopped_)
      return error{errc::stopping, "the node is stopping; ask another one"};
    if (const auto found = typed_.find(name);
        found != typed_.end() && !is_managed(groups_.at(name).generation))
      return gateway::own_actor{found->second.handle, found->second.table};
    if (const auto found = not_opened_.find(name); found != not_opened_.end())
      return error{errc::stopping, found->second.what};
    if (being_made_.contains(name) || (recovered_.contains(name) && !groups_.contains(name)))
      return error{errc::not_member, "this node's program hasn't opened '" + name + "' yet"};
    return error{errc::not_found, {}};
  };
  own.list = [this](const std::string& prefix, const std::string& after, size_t limit) {
    std::vector<std::string> names;
    const std::lock_guard guard{mutex_};
    if (is_stopped_) // The stop empties the maps without the lock.
      return names;
    for (auto at = typed_.lower_bound(std::max(prefix, after + '\0'));
         at != typed_.end() && at->first.starts_with(prefix) && names.size() < limit; ++at)
      if (!is_managed(groups_.at(at->first).generation))
        names.push_back(at->first);
    return names;
  };
  const auto& options = context_->options;
  const bool is_alone = options.members.size() <= 1 && options.join_at.empty() && !options.join;
  return std::make_shared<gateway::actor_finder>(cluster_, std::move(own), is_alone);
}

} // namespace caucus
