#include "actors/gateway/addressed_message.hpp"

#include "actors/upgrades/atom_spellings.hpp"
#include "transport/http/percent.hpp"

#include <algorithm>
#include <array>

namespace caucus::gateway {

namespace {

using path_parts = std::array<std::string, 3>;

/// KIND, NAME and MESSAGE, decoded. Browsers resolve the names `.` and `..` in a URL, so these may
/// be written as the two segments `dots/1` and `dots/2`.
std::optional<path_parts> split_path(std::string_view path) {
  const auto first = path.find('/');
  const auto last = path.rfind('/');
  if (first == last)
    return std::nullopt;
  auto name = path.substr(first + 1, last - first - 1);
  if (name == "dots/1" || name == "dots/2")
    name = name == "dots/1" ? "." : "..";
  auto kind = http::from_percent(path.substr(0, first));
  auto actor = http::from_percent(name);
  auto message = http::from_percent(path.substr(last + 1));
  if (!kind || !actor || !message || name.find('/') != name.npos)
    return std::nullopt;
  return path_parts{*std::move(kind), *std::move(actor), *std::move(message)};
}

} // namespace

shared_bytes addressed_message::request_for(const actor_target& target,
                                            std::string_view key_prefix) const {
  return target.request(row->id, arguments, key_prefix, visitor_prefix);
}

std::optional<failure> find_message(addressed_message& call, std::string_view path,
                                    const actor_finder& finder) {
  auto parts = split_path(path);
  if (!parts)
    return failure{404, "not_found",
                   "the path is /v1/actors/KIND/NAME/MESSAGE, and each part is percent-encoded; "
                   "write the names . and .. as dots/1 and dots/2"};
  auto& [kind, name, wanted] = *parts;
  auto actor = finder.identify(std::move(kind), std::move(name));
  if (!actor)
    return failure_of(actor.reason());
  call.actor = *std::move(actor);
  if (!call.actor.table)
    return failure_of(error{errc::not_member, "this node's program doesn't offer the kind '"
                                                + call.actor.kind + "'; ask another node"});
  const auto exposed = call.actor.table->exposed_messages();
  auto found = std::ranges::find(exposed, wanted, &exposed_message::name);
  if (found == exposed.end())
    found = std::ranges::find(exposed, upgrades::other_spelling(wanted), &exposed_message::name);
  if (found == exposed.end())
    return failure{404, "not_found",
                   "this actor exposes no such message; /v1/openapi.json lists those that it does"};
  call.message = &*found;
  call.row = call.actor.table->find(found->id);
  return std::nullopt;
}

} // namespace caucus::gateway
