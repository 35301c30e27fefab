#include "apps/kv/server/precondition.hpp"

#include "apps/kv/store/request_check.hpp"
#include "apps/serving/whole_number.hpp"
#include "persistence/disk/saved_text.hpp"

#include <algorithm>

namespace kv {

namespace {

/// Stands for a tag that the store can't have issued, so it matches no key.
constexpr int64_t unmatchable_tag = -1;

} // namespace

std::string entity_tag(int64_t revision) { return '"' + std::to_string(revision) + '"'; }

std::optional<precondition::tags> precondition::tags::parse(std::string_view text,
                                                            bool allows_weak) {
  tags result{.is_any = text == "*", .revisions = {}};
  while (!result.is_any && !text.empty()) {
    const auto end = std::min(text.find(','), text.size());
    auto tag = caucus::trimmed(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
    const bool is_weak = tag.starts_with("W/");
    tag.remove_prefix(is_weak ? 2 : 0);
    if (tag.size() < 2 || tag.front() != '"' || tag.back() != '"'
        || result.revisions.size() + 1 == operations_max)
      return std::nullopt;
    const auto revision = serving::parse_whole_number<int64_t>(tag.substr(1, tag.size() - 2));
    result.revisions.push_back(
      revision && *revision > 0 && (allows_weak || !is_weak) ? *revision : unmatchable_tag);
  }
  return result;
}

bool precondition::tags::has(int64_t revision) const {
  return revision != 0
         && (is_any || std::find(revisions.begin(), revisions.end(), revision) != revisions.end());
}

caucus::result<precondition> precondition::read(const caucus::http::exchange& exchange) {
  const auto& method = exchange.asked().method;
  if (method != "GET" && method != "HEAD")
    for (const std::string name : {"If-Unmodified-Since", "Content-Range", "If"})
      if (exchange.count_headers(name) > 0)
        return caucus::error{caucus::errc::invalid_argument,
                             name
                               + " isn't supported; for conditions, use If-Match or If-None-Match"};
  precondition result;
  for (auto [name, target] :
       {std::pair{"If-Match", &result.match_}, std::pair{"If-None-Match", &result.none_match_}}) {
    if (exchange.count_headers(name) == 0)
      continue;
    *target = tags::parse(exchange.header(name), target == &result.none_match_);
    if (!*target || exchange.header(name).empty() || exchange.count_headers(name) > 1)
      return caucus::error{
        caucus::errc::invalid_argument,
        std::string{name} + R"(: expected once, with * or an ETag with its quotes, such as "7")"};
  }
  return result;
}

std::optional<std::vector<condition>> precondition::conditions_of(const std::string& key) const {
  std::vector<condition> conditions;
  const auto add = [&](comparison relation, int64_t revision) {
    conditions.push_back(
      {.key = key, .result = relation, .target = compare_target::modified, .number = revision});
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
  return conditions;
}

} // namespace kv
