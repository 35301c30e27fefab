#pragma once

#include "caucus/actor_ref.hpp"
#include "caucus/detail/classes/kind_requests.hpp"

namespace caucus {

// Searches (docs/reference/indexes.md) and the feed of changes (docs/reference/change-feed.md).

/// One page of a search or of a feed.
template <class Item>
struct page_of {
  std::vector<Item> items;
  std::string cursor; ///< Where the next page begins. It is valid on every node.
  bool has_more = false;

  static void define(fields<page_of>& all) {
    all.name("page").stored_as("", 0).template field<&page_of::items>("items");
    all.template field<&page_of::cursor>("cursor").template field<&page_of::has_more>("has_more");
  }
};

template <class Result>
struct search_match {
  std::string name;
  std::optional<Result> result;
  std::optional<refusal> error; ///< Instead of the result, if the query has refused or thrown.

  static void define(fields<search_match>& all) {
    all.name("match").stored_as("", 0).template field<&search_match::name>("name");
    all.template field<&search_match::result>("result").template field<&search_match::error>(
      "error");
  }
};

template <class Actor>
struct actor_change {
  std::string name;
  std::optional<Actor> state; ///< Nothing if it was erased. Its collections tell only their sizes.

  static void define(fields<actor_change>& all) {
    all.name("change").stored_as("", 0).template field<&actor_change::name>("name");
    all.template field<&actor_change::state>("state");
  }
};

/// A search of an index. `Parts` are those parts of its key that `equal` hasn't fixed. Each
/// function returns a narrower search, and leaves this one as it is.
template <class Actor, class Parts>
class index_search;

template <class Actor, class... Parts>
class [[nodiscard]] index_search<Actor, std::tuple<Parts...>> {
public:
  index_search(classes::actor_pointer any, classes::search_request request)
    : any_{std::move(any)}, request_{std::move(request)} {}

  /// Fixes the key, or the next part of a tuple. It must come before a range.
  template <class Value>
  [[nodiscard]] auto equal(const Value& value) const {
    auto next = request_;
    classes::fix_next_part(next, encode(value));
    return index_search<Actor, typename split::rest>{any_, std::move(next)};
  }
  /// At least this value.
  template <class Value>
  index_search from(const Value& value) const {
    return with(&classes::search_request::from, encode(value));
  }
  template <class Value>
  index_search below(const Value& value) const {
    return with(&classes::search_request::below, encode(value));
  }
  index_search starting_with(std::string text) const {
    static_assert(std::is_same_v<typename split::first, std::string>,
                  "caucus: only a text can be searched by its beginning");
    return with(&classes::search_request::text_prefix, std::move(text));
  }
  /// 1 to 1,000 items on a page. The default is 100.
  index_search limit(uint64_t count) const { return with(&classes::search_request::limit, count); }
  /// Goes on after the page that had this cursor.
  index_search after(std::string cursor) const {
    return with(&classes::search_request::cursor, std::move(cursor));
  }

  /// In the order of the keys, and then of the names.
  [[nodiscard]] auto names() const {
    return future_response<page_of<std::string>>{start_search(any_, request_, {})};
  }
  /// The same, with each actor's answer to a query.
  template <auto Query, class... Args>
  [[nodiscard]] auto results(const Args&... args) const {
    static_assert(!classes::shape_of<Query>::is_command,
                  "caucus: a search can only run a query, which is a const member function");
    return future_response<page_of<search_match<classes::result_of<Query>>>>{
      start_search(any_, request_, classes::encode_request<Actor, Query>(args...))};
  }

private:
  template <class First = void, class... Rest>
  struct first_and_rest {
    using first = First;
    using rest = std::tuple<Rest...>;
  };
  using split = first_and_rest<Parts...>;

  template <class Value>
  static std::string encode(const Value& value) {
    using part = typename split::first;
    static_assert(!std::is_void_v<part>, "caucus: equal() has fixed the whole key already");
    static_assert(
      std::is_void_v<part> || classes::converts<Value, part>(),
      "caucus: this value doesn't convert to the next part of the index's key, or would lose data");
    if constexpr (classes::converts<Value, part>())
      return classes::encode_key(classes::convert_argument<part>(value));
    else
      return {};
  }
  template <class T>
  index_search with(T classes::search_request::*member, T value) const {
    auto next = *this;
    next.request_.*member = std::move(value);
    return next;
  }

  classes::actor_pointer any_;
  classes::search_request request_;
};

/// Reads across all named actors of a class. It has the lifetime of an `actor_ref`.
template <class Actor>
class kind_ref {
public:
  explicit kind_ref(const actor_ref<Actor>& any) : any_{any.pointer()} {}

  /// All entries of the index that `define` has declared with this member.
  template <auto Member>
  [[nodiscard]] auto search() const {
    if constexpr (classes::check_index<Actor, Member>())
      return index_search<Actor,
                          typename classes::key_parts<classes::index_key<Actor, Member>>::tuple>{
        any_, {find_index(classes::definition_of<Actor>(), &classes::member_key<Member>)}};
  }
  /// The feed's next page. `cursor` is that of the last page, `"states"` or `"now"`. If nothing has
  /// changed, an empty page comes after `wait`, which is at most a minute.
  [[nodiscard]] auto changes(std::string_view cursor, std::chrono::milliseconds wait = {}) const {
    return future_response<page_of<actor_change<Actor>>>{
      start_reading_feed(any_, classes::definition_of<Actor>(), cursor, wait.count())};
  }

private:
  classes::actor_pointer any_;
};

} // namespace caucus
