#include "actors/named/kind_search.hpp"

#include "actors/call/envelope.hpp"
#include "actors/modules/indexes/commands.hpp"
#include "actors/shards/shard_names.hpp"
#include "caucus/detail/classes/ordered_key.hpp"

namespace caucus {

namespace {

using found_entries = std::vector<data::index_entry>;

/// A cursor begins with this, so that no other search takes it.
uint32_t identity_of(const classes::search_request& x) {
  return records::checksum_of(messaging::encode(x.index, x.equal, x.text_prefix, x.from, x.below));
}

reply<data::index_query> plan_search(const classes::search_request& x) {
  if (x.limit == 0 || x.limit > data::page_items_max)
    return refusal{"invalid_argument", "a page has 1 to 1,000 items", 400};
  auto prefix = x.equal + classes::encode_key(x.text_prefix);
  prefix.resize(prefix.size() - classes::encode_key(std::string{}).size()); // The text goes on.
  if (std::max({prefix.size(), x.equal.size() + x.from.size(), x.equal.size() + x.below.size()})
      > data::key_bytes_max)
    return refusal{"invalid_argument",
                   "a search has keys of at most " + std::to_string(data::key_bytes_max) + " bytes",
                   400};
  data::index_query query{x.index, std::max(prefix, x.equal + x.from),
                          records::end_of_prefix(prefix), x.limit + 1};
  if (!x.below.empty() && (query.end.empty() || x.equal + x.below < query.end))
    query.end = x.equal + x.below;
  if (x.cursor.empty())
    return query;
  const auto last = read_cursor<std::pair<uint32_t, std::string>>(x.cursor);
  if (!last || last->first != identity_of(x))
    return invalid_cursor();
  query.from = std::max(query.from, last->second + '\0');
  return query;
}

/// The first `limit` entries. Nothing if a shard that has given `share` of them may have more.
std::optional<found_entries> merge_entries(std::vector<found_entries> shards, size_t share,
                                           size_t limit) {
  found_entries all;
  std::optional<std::string> complete_until;
  for (auto& some : shards) {
    if (some.size() == share && (!complete_until || some.back().bytes < *complete_until))
      complete_until = some.back().bytes;
    std::ranges::move(some, std::back_inserter(all));
  }
  const auto end = all.begin() + static_cast<ptrdiff_t>(std::min(limit, all.size()));
  std::ranges::partial_sort(all, end, {}, &data::index_entry::bytes);
  all.erase(end, all.end());
  if (complete_until && (all.size() < limit || all.back().bytes > *complete_until))
    return std::nullopt;
  return all;
}

/// Asks each shard for `share` entries, and for a whole page if that wasn't enough.
struct entry_search {
  kind_ptr kind;
  data::index_query query;
  reply_handler<search_page> on_failure;
  std::function<void(found_entries)> on_entries;
  int retries_left = 50;

  void retry_or_fail(const std::vector<uint32_t>& hashes, size_t share, const refusal& why) const {
    auto next = *this;
    if (why.code != data::kind_starting_code || next.retries_left-- == 0)
      return on_failure(why);
    run_after(kind->system(), std::chrono::milliseconds{100},
              [next, hashes, share] { next.ask(hashes, share); });
  }

  void ask(const std::vector<uint32_t>& hashes, size_t share) const {
    auto part = query;
    part.limit = std::min(share, query.limit);
    ask_shards<found_entries>(
      kind, to_each_shard(hashes, encode_own(commands::search, part), request_type::query),
      std::bind_front(&entry_search::retry_or_fail, *this, hashes, share),
      [self = *this, hashes, asked = part.limit](auto shards) {
        if (auto entries = merge_entries(std::move(shards), asked, self.query.limit))
          self.on_entries(*std::move(entries));
        else
          self.ask(hashes, self.query.limit);
      });
  }
};

type_versions result_types_of(const kind_client& kind, std::string_view query) {
  const auto call = call_envelope::parse(query);
  const auto* row = call ? kind.table().find(call->message) : nullptr;
  return row != nullptr ? row->versioned_result.types : type_versions{};
}

void add_results(const kind_ptr& kind, const std::vector<shard_request>& queries,
                 const search_page& names, const reply_handler<search_page>& done) {
  ask_shards<std::optional<std::string>>(kind, queries, done, [names, done](auto results) {
    search_page page{{}, names.cursor, names.has_more};
    for (size_t i = 0; i < results.size(); ++i)
      if (auto& one = results[i])
        page.matches.emplace_back(names.matches[i].first, *std::move(one));
    done(std::move(page));
  });
}

} // namespace

void search_kind(const kind_ptr& kind, const classes::search_request& request,
                 const std::string& query, const reply_handler<search_page>& done,
                 const query_admission& admit) {
  constexpr size_t query_bytes_max = size_t{16} << 10; // Each match gets a copy.
  if (query.size() > query_bytes_max)
    return done(refusal{
      "invalid_argument",
      "the query of a search has at most " + std::to_string(query_bytes_max) + " bytes", 413});
  const auto planned = plan_search(request);
  if (const auto* refused = planned.refused())
    return done(*refused);
  const auto on_entries = [kind, request, query, done, admit](found_entries entries) {
    search_page page{{}, request.cursor, entries.size() > request.limit};
    if (page.has_more)
      entries.pop_back();
    if (!entries.empty())
      page.cursor = encode_cursor(messaging::encode(identity_of(request), entries.back().bytes));
    std::vector<shard_request> queries;
    const auto known = result_types_of(*kind, query);
    for (const auto& entry : entries) {
      page.matches.emplace_back(entry.name(), "");
      if (!query.empty())
        queries.push_back({hash_actor_name(entry.name()),
                           encode_own(commands::read_match,
                                      data::match_query{request.index, entry, query, known})});
    }
    if (queries.empty())
      return done(std::move(page));
    const auto count = queries.size();
    const auto go_on = [kind, queries = std::move(queries), page = std::move(page), done] {
      add_results(kind, queries, page, done);
    };
    admit ? admit(count, go_on) : go_on();
  };
  find_shards(kind, done,
              [search = entry_search{kind, planned.value(), done, on_entries}](const auto& hashes) {
                constexpr size_t margin =
                  8; // Names are spread evenly, so this share is nearly always enough.
                search.ask(hashes, 2 * search.query.limit / hashes.size() + margin);
              });
}

} // namespace caucus
