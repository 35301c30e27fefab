#include "apps/kv/server/precondition.hpp"

#include "actors/node/options/saved_text.hpp"
#include "apps/kv/store/request_check.hpp"
#include "apps/serving/whole_number.hpp"

#include <algorithm>

namespace kv {

namespace {

/// Stands for a tag that the store has never given out: no key has it.
constexpr int64_t foreign_tag = -1;

} // namespace

std::string entity_tag(int64_t revision) { return '"' + std::to_string(revision) + '"'; }

std::optional<precondition::tags> precondition::tags::parse(std::string_view text,
                                                            bool counts_weak) {
  tags all{.is_any = text == "*", .revisions = {}};
  while (!all.is_any && !text.empty()) {
    const auto end = std::min(text.find(','), text.size());
    auto tag = caucus::trimmed(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
    const bool is_weak = tag.starts_with("W/");
    tag.remove_prefix(is_weak ? 2 : 0);
    if (tag.size() < 2 || tag.front() != '"' || tag.back() != '"'
        || all.revisions.size() + 1 == operations_max)
      return std::nullopt;
    const auto revision = serving::parse_whole_number<int64_t>(tag.substr(1, tag.size() - 2));
    all.revisions.push_back(revision && *revision > 0 && (counts_weak || !is_weak) ? *revision
                                                                                   : foreign_tag);
  }
  return all;
}

bool precondition::tags::has(int64_t revision) const {
  return revision != 0
         && (is_any || std::find(revisions.begin(), revisions.end(), revision) != revisions.end());
}

caucus::result<precondition> precondition::read(const caucus::http::exchange& from) {
  const auto& method = from.asked().method;
  if (method != "GET" && method != "HEAD")
    for (const std::string name : {"If-Unmodified-Since", "Content-Range", "If"})
      if (from.count_headers(name) > 0)
        return caucus::error{caucus::errc::invalid_argument,
                             name
                               + " isn't supported; for conditions, use If-Match or If-None-Match"};
  precondition x;
  for (auto [name, into] :
       {std::pair{"If-Match", &x.match_}, std::pair{"If-None-Match", &x.none_match_}}) {
    if (from.count_headers(name) == 0)
      continue;
    *into = tags::parse(from.header(name), into == &x.none_match_);
    if (!*into || from.header(name).empty() || from.count_headers(name) > 1)
      return caucus::error{
        caucus::errc::invalid_argument,
        std::string{name} + R"(: expected once, with * or an ETag with its quotes, such as "7")"};
  }
  return x;
}

std::optional<std::vector<condition>> precondition::conditions_of(const std::string& key) const {
  std::vector<condition> all;
  const auto add = [&](comparison how, int64_t revision) {
    all.push_back(
      {.key = key, .result = how, .target = compare_target::modified, .number = revision});
  };
  if (match_ && match_->revisions.size() > 1)
    return std::nullopt;
  if (match_)
    add(match_->is_any ? comparison::not_equal : comparison::equal,
        match_->is_any ? 0 : match_->revisions.front());
  if (none_match_ && none_match_->is_any)
    add(comparison::equal, 0);
  if (none_match_)
    for (const auto revision : none_match_->revisions)
      add(comparison::not_equal, revision);
  return all;
}

} // namespace kv
