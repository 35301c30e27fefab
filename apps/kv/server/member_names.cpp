#include "apps/kv/server/member_names.hpp"

#include "actors/node/options/json_part.hpp"
#include "apps/kv/http_address.hpp"
#include "apps/serving/whole_number.hpp"
#include "base/rng.hpp"

#include <algorithm>
#include <array>
#include <cctype>

namespace kv {

namespace {

using caucus::json_part;

caucus::error wrong(const std::string& what) { return {caucus::errc::invalid_option, what}; }

std::string lower(std::string x) {
  std::transform(x.begin(), x.end(), x.begin(), [](unsigned char c) { return std::tolower(c); });
  return x;
}

caucus::result<listed_node> read_node(const json_part& from) {
  if (from.is != json_part::type::object)
    return wrong("expected an object");
  std::array<std::string, 3> values;
  constexpr std::array<std::string_view, 3> names{"node_id", "rpc_url", "api_url"};
  for (const auto& field : from.parts) {
    const auto& key = field.name;
    const auto found = std::find(names.begin(), names.end(), lower(key));
    if (found == names.end())
      return wrong("'" + key + "' is none of node_id, rpc_url and api_url");
    auto& to = values[static_cast<size_t>(found - names.begin())];
    if (!to.empty())
      return wrong(std::string{*found} + " is there twice");
    if (field.is != json_part::type::text && field.is != json_part::type::number)
      return wrong(std::string{*found} + ": expected a text");
    to = field.text;
  }
  for (size_t i = 0; i < names.size(); ++i)
    if (values[i].empty())
      return wrong(std::string{names[i]} + " is missing");
  const auto peer = parse_http_address(values[1]);
  if (!peer)
    return wrong("rpc_url: " + peer.reason().what);
  const auto client = parse_http_address(values[2]);
  if (!client)
    return wrong("api_url: " + client.reason().what);
  return listed_node{values[0], node_number(values[0]), to_string(*peer), to_string(*client)};
}

} // namespace

uint64_t node_number(std::string_view name) {
  if (const auto number = serving::parse_whole_number<uint64_t>(name))
    return *number;
  uint64_t hash = name.size();
  for (const char x : name)
    hash = caucus::rng::mix(hash + static_cast<unsigned char>(x) + 1);
  return hash >> 33 | uint64_t{1} << 31; // Short to read, and above what people count to.
}

std::string with_numbers(std::string_view members) {
  constexpr std::string_view allowed =
    "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-._";
  std::string text;
  for (size_t begin = 0; begin <= members.size();) {
    const auto end = std::min(members.find(',', begin), members.size());
    const auto item = members.substr(begin, end - begin);
    const auto name = item.substr(0, item.find('='));
    text += begin == 0 ? "" : ",";
    // Whatever is no name stays, and is refused by whoever reads the list.
    if (name.empty() || name.size() == item.size() || name.find_first_not_of(allowed) != name.npos)
      text += item;
    else
      text += std::to_string(node_number(name)) + std::string{item.substr(name.size())};
    begin = end + 1;
  }
  return text;
}

caucus::result<std::vector<listed_node>> read_node_list(const caucus::saved_text& file) {
  const auto read = caucus::read_json(file);
  if (!read)
    return wrong(read.reason().what);
  if (read->is != json_part::type::list || read->parts.empty())
    return wrong("expected a list of nodes, [{\"node_id\", \"rpc_url\", \"api_url\"}, …]");
  std::vector<listed_node> all;
  for (const auto& one : read->parts) {
    auto node = read_node(one);
    const auto where =
      file.place(one.at) + ": node " + std::to_string(all.size() + 1) + " of the list: ";
    if (!node)
      return wrong(where + node.reason().what);
    if (std::any_of(all.begin(), all.end(), [&](const auto& x) { return x.id == node->id; }))
      return wrong(where + "its node_id is there already");
    all.push_back(*std::move(node));
  }
  return all;
}

} // namespace kv
