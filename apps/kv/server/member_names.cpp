#include "apps/kv/server/member_names.hpp"

#include "apps/kv/fail.hpp"
#include "apps/kv/http_address.hpp"
#include "apps/serving/whole_number.hpp"
#include "base/ascii_case.hpp"
#include "base/rng.hpp"
#include "caucus/json_part.hpp"

#include <algorithm>
#include <array>

namespace kv {

namespace {

using caucus::json_part;

caucus::result<listed_node> read_node(const json_part& object) {
  if (object.is != json_part::type::object)
    return option_error("expected an object");
  std::array<std::string, 3> values;
  constexpr std::array<std::string_view, 3> names{"node_id", "rpc_url", "api_url"};
  for (const auto& field : object.parts) {
    const auto& key = field.name;
    const auto found = std::find(names.begin(), names.end(), caucus::to_lower_case(key));
    if (found == names.end())
      return option_error("'" + key + "' is none of node_id, rpc_url and api_url");
    auto& value = values[static_cast<size_t>(found - names.begin())];
    if (!value.empty())
      return option_error(std::string{*found} + " is there twice");
    if (field.is != json_part::type::text && field.is != json_part::type::number)
      return option_error(std::string{*found} + ": expected a text");
    value = field.text;
  }
  for (size_t i = 0; i < names.size(); ++i)
    if (values[i].empty())
      return option_error(std::string{names[i]} + " is missing");
  const auto peer = parse_http_address(values[1]);
  if (!peer)
    return option_error("rpc_url: " + peer.reason().what);
  const auto client = parse_http_address(values[2]);
  if (!client)
    return option_error("api_url: " + client.reason().what);
  return listed_node{values[0], id_for_name(values[0]), to_string(*peer), to_string(*client)};
}

} // namespace

uint64_t id_for_name(std::string_view name) {
  if (const auto number = serving::parse_whole_number<uint64_t>(name))
    return *number;
  uint64_t hash = name.size();
  for (const char letter : name)
    hash = caucus::rng::mix(hash + static_cast<unsigned char>(letter) + 1);
  return hash >> 33 | uint64_t{1} << 31; // 32 bits, above any id that people would choose.
}

std::string with_numeric_ids(std::string_view members) {
  constexpr std::string_view allowed =
    "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-._";
  std::string text;
  for (size_t begin = 0; begin <= members.size();) {
    const auto end = std::min(members.find(',', begin), members.size());
    const auto item = members.substr(begin, end - begin);
    const auto name = item.substr(0, item.find('='));
    text += begin == 0 ? "" : ",";
    // A malformed item stays, so that `parse_members` reports it.
    if (name.empty() || name.size() == item.size() || name.find_first_not_of(allowed) != name.npos)
      text += item;
    else
      text += std::to_string(id_for_name(name)) + std::string{item.substr(name.size())};
    begin = end + 1;
  }
  return text;
}

caucus::result<std::vector<listed_node>> read_node_list(const caucus::saved_text& file) {
  const auto parsed = caucus::read_json(file.text());
  if (!parsed)
    return option_error(parsed.reason().what);
  if (parsed->is != json_part::type::list || parsed->parts.empty())
    return option_error("expected a list of nodes, [{\"node_id\", \"rpc_url\", \"api_url\"}, …]");
  std::vector<listed_node> nodes;
  for (const auto& item : parsed->parts) {
    auto node = read_node(item);
    const auto where =
      file.place(item.at) + ": node " + std::to_string(nodes.size() + 1) + " of the list: ";
    if (!node)
      return option_error(where + node.reason().what);
    if (std::any_of(nodes.begin(), nodes.end(),
                    [&](const auto& other) { return other.id == node->id; }))
      return option_error(where + "its node_id is there already");
    nodes.push_back(*std::move(node));
  }
  return nodes;
}

} // namespace kv
