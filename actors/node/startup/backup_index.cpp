#include "actors/node/startup/backup_index.hpp"

#include "actors/shards/shard_names.hpp"
#include "caucus/json_part.hpp"
#include "membership/configuration.hpp"
#include "transport/http/percent.hpp"

#include <algorithm>
#include <charconv>
#include <nlohmann/json.hpp>

#include <ranges>

namespace caucus {

namespace {

bool read_number(const json_part& x, uint64_t& into) {
  const auto* end = x.text.data() + x.text.size();
  const auto [read, status] = std::from_chars(x.text.data(), end, into);
  return status == std::errc{} && read == end;
}

bool read_field(const json_part& x, backed_up_group& into) {
  if (x.name == "group") {
    into.name = http::from_percent(x.text).value_or("");
    return !into.name.empty() && into.name.size() <= 255;
  }
  if (x.name == "is_closed" || x.name == "is_missing") {
    (x.name == "is_closed" ? into.is_closed : into.is_missing) = x.text == "true";
    return x.text == "true" || x.text == "false";
  }
  if (x.name == "settings")
    return x.is == json_part::type::object
           && std::all_of(x.parts.begin(), x.parts.end(), [&](const json_part& one) {
                return read_number(one, into.settings[one.name]);
              });
  return (x.name == "id" && read_number(x, into.id))
         || (x.name == "replicas" && read_number(x, into.replicas)
             && into.replicas <= membership::members_max);
}

} // namespace

std::string write_backup_index(const backup_index& index) {
  const auto& groups = index.groups;
  const bool is_partial = std::ranges::any_of(groups, &backed_up_group::is_missing);
  std::string text = is_partial ? R"({"format":2,)" : R"({"format":1,)";
  if (!index.users.issuer.empty())
    text += R"("issuer":)" + nlohmann::json(index.users.issuer).dump() + R"(,"user_claim":)"
            + nlohmann::json(index.users.user_claim).dump() + ",";
  text += R"("groups":[)";
  for (const auto& x : groups) {
    nlohmann::json line{{"group", http::to_percent(x.name)},
                        {"id", std::to_string(x.id)},
                        {"replicas", x.replicas},
                        {"is_closed", x.is_closed},
                        {"settings", x.settings}};
    if (x.is_missing)
      line["is_missing"] = true;
    text += (&x == groups.data() ? "\n" : ",\n") + line.dump();
  }
  return text + "\n]}\n";
}

result<backup_index> read_backup_index(const std::string& folder) {
  const auto path = folder + "/" + std::string{backup_index_name};
  const auto file = saved_text::read(path, size_t{256} << 20);
  if (!file && file.reason().code == errc::not_found)
    return error{errc::invalid_argument, folder + " is a directory without "
                                           + std::string{backup_index_name}
                                           + ", so it isn't the complete backup of a cluster"};
  const auto whole = file ? read_json(file->text()) : file.reason();
  if (!whole)
    return error{whole.reason().code, path + ": " + whole.reason().what};
  const auto refuse = [&](const json_part& x, const std::string& why) {
    return error{errc::malformed, path + ": " + file->place(x.at) + ": " + why};
  };
  const auto find = [&](std::string_view name) {
    return std::find_if(whole->parts.begin(), whole->parts.end(),
                        [&](const json_part& x) { return x.name == name; });
  };
  const auto list = find("groups");
  const auto text_of = [&](std::string_view name) {
    return find(name) != whole->parts.end() ? find(name)->text : "";
  };
  const auto format = text_of("format");
  if ((format != "1" && format != "2") || list == whole->parts.end()
      || list->is != json_part::type::list)
    return refuse(*whole, R"(this release reads {"format":1,"groups":[...]}, and format 2)");
  std::map<std::string, backed_up_group> by_name;
  for (const auto& part : list->parts) {
    backed_up_group group;
    for (const auto& field : part.parts)
      if (!read_field(field, group))
        return refuse(field, "'" + field.name + "' is unknown or has a wrong value");
    if (group.is_missing && (format == "1" || group.replicas == 0))
      return refuse(part, "only a placed group can be missing, and only in format 2");
    if (part.parts.size() != (group.is_missing ? 6 : 5)
        || !by_name.emplace(group.name, group).second)
      return refuse(part,
                    "each group stands once, with group, id, replicas, is_closed and settings");
  }
  return backup_index{.groups = by_name | std::views::values | std::ranges::to<std::vector>(),
                      .users = {text_of("issuer"), text_of("user_claim")}};
}

std::set<std::string> find_missing_groups(const std::vector<backed_up_group>& groups) {
  std::set<std::string> listed;
  for (const auto& x : groups)
    listed.insert(x.name);
  auto missing = find_missing_shards(listed);
  for (const auto& x : groups)
    if (x.is_missing)
      missing.insert(x.name);
  return missing;
}

} // namespace caucus
