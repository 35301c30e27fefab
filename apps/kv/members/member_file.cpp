#include "apps/kv/members/member_file.hpp"

#include "persistence/disk/posix_file.hpp"
#include "persistence/disk/replace_file.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <fcntl.h>

namespace kv {

namespace {

constexpr int member_file_format = 1;
constexpr size_t member_file_bytes_max = size_t{1} << 20;
constexpr std::array<std::string_view, 3> member_stage_names{"restored", "starting", "settled"};

std::string member_file_text(const member_file& content) {
  nlohmann::json file{{"format", member_file_format},
                      {"stage", member_stage_names.at(static_cast<size_t>(content.progress))},
                      {"cluster", content.cluster},
                      {"id", content.id},
                      {"has_joined", content.has_joined},
                      {"address", to_string(content.address)},
                      {"advertised_urls", content.advertised_urls},
                      {"first_members", nlohmann::json::array()},
                      {"founders", nlohmann::json::array()}};
  for (const auto& [id, address] : content.first_members)
    file["first_members"].push_back({{"id", id}, {"address", to_string(address)}});
  for (const auto& founder : content.founders)
    file["founders"].push_back(
      {{"id", founder.id}, {"name", founder.name}, {"peer_urls", founder.peer_urls}});
  return file.dump(2, ' ', false, nlohmann::json::error_handler_t::replace) + '\n';
}

/// Throws if the text is damaged.
member_file parse_member_file(const std::string& text) {
  using strings = std::vector<std::string>;
  const auto address_in = [](const nlohmann::json& object) {
    return caucus::parse_endpoint(object.at("address").get<std::string>()).value();
  };
  const auto file = nlohmann::json::parse(text);
  const auto stage = std::ranges::find(member_stage_names, file.at("stage").get<std::string>());
  if (file.at("format") != member_file_format || stage == member_stage_names.end())
    throw std::invalid_argument{"unknown format"};
  member_file content{.progress =
                        static_cast<member_file::stage>(stage - member_stage_names.begin()),
                      .cluster = file.at("cluster").get<std::string>(),
                      .id = file.at("id").get<uint64_t>(),
                      .has_joined = file.at("has_joined").get<bool>(),
                      .address = address_in(file),
                      .advertised_urls = file.at("advertised_urls").get<strings>()};
  for (const auto& member : file.at("first_members"))
    content.first_members[member.at("id").get<uint64_t>()] = address_in(member);
  for (const auto& founder : file.at("founders"))
    content.founders.push_back({.id = founder.at("id").get<uint64_t>(),
                                .name = founder.at("name").get<std::string>(),
                                .peer_urls = founder.at("peer_urls").get<strings>()});
  return content;
}

} // namespace

caucus::result<std::optional<member_file>> read_member_file(const std::string& directory) {
  const auto path = directory + '/' + std::string{member_file_name};
  const int descriptor = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (descriptor < 0 && errno == ENOENT)
    return std::optional<member_file>{};
  if (descriptor < 0)
    return caucus::persistence::posix_error("open", path, errno);
  caucus::persistence::posix_file file{descriptor, path};
  std::string text(member_file_bytes_max, '\0');
  const auto size = file.read_at(0, std::as_writable_bytes(std::span{text}));
  if (!size)
    return size.reason();
  text.resize(*size);
  try {
    return std::optional{parse_member_file(text)};
  } catch (const std::exception&) {
    return caucus::error{caucus::errc::malformed,
                         path
                           + " is damaged, or a newer release has written it: delete the file, and "
                             "start with the --initial-cluster-token of the cluster's founders"};
  }
}

caucus::result<void> write_member_file(const std::string& directory, const member_file& content) {
  return caucus::persistence::replace_file(directory, member_file_name, member_file_text(content));
}

} // namespace kv
