#include "actors/call/written_error.hpp"
#include "actors/classes/plain_calls.hpp"
#include "actors/named/kind_feed.hpp"
#include "actors/named/kind_search.hpp"
#include "actors/named/named_handle.hpp"

namespace caucus::classes {

namespace {

const kind_ptr& kind_behind(const actor_pointer& any) {
  const auto* handle = dynamic_cast<const named_handle*>(any.get()->get());
  if (handle == nullptr)
    throw std::logic_error{"only named actors have indexes and a feed"};
  return handle->kind();
}

/// Fills the slot with the bytes of a `page_of`. `write_item` appends one of the page's items.
template <class Page, class Items, class WriteItem>
reply_handler<Page> filling(const counted_pointer<response_slot>& slot, Items Page::*items,
                            WriteItem write_item) {
  return [slot, items, write_item](const reply<Page>& answer) {
    if (const auto* refused = answer.refused())
      return fill(*slot,
                  {refused->status == 503 ? call_outcome::not_executed : call_outcome::refused,
                   {},
                   *refused});
    const auto& page = answer.value();
    std::string bytes;
    writer{bytes}.small_number((page.*items).size());
    for (const auto& item : page.*items)
      write_item(bytes, item);
    writer{bytes}(page.cursor, page.has_more);
    fill(*slot, {call_outcome::value, std::move(bytes)});
  };
}

void write_match(std::string& to, const std::pair<std::string, std::string>& match) {
  const auto& [name, answer] = match;
  writer write{to};
  write(name);
  if (answer.empty())
    return;
  const bool has_result = answer.front() == 0;
  write(has_result);
  if (has_result)
    to.append(answer, 1);
  write(has_result ? std::nullopt : std::optional{read_written_error(answer.substr(1)).reason});
}

void write_change(std::string& to, const data::change& x) {
  writer{to}(x.actor, x.state.has_value());
  to += x.state.value_or("");
}

} // namespace

void fix_next_part(search_request& request, std::string_view part) {
  if (!(request.from + request.below + request.text_prefix).empty())
    throw std::logic_error{"in a search, equal() must come before a range"};
  request.equal += part;
}

counted_pointer<response_slot> start_search(const actor_pointer& any, const search_request& request,
                                            const std::optional<encoded_request>& query) {
  const auto& kind = kind_behind(any);
  auto slot = make_slot(kind->system());
  search_kind(kind, request, query ? messaging::encode(query->id) + query->arguments : "",
              filling(slot, &search_page::matches, write_match));
  return slot;
}

counted_pointer<response_slot> start_reading_feed(const actor_pointer& any, const definition& actor,
                                                  std::string_view cursor, int64_t wait_ms) {
  const auto& kind = kind_behind(any);
  auto slot = make_slot(kind->system());
  feed_request request{std::string{cursor}, std::chrono::milliseconds{wait_ms}};
  table_of(actor).state.list_types(request.known, nullptr);
  read_changes(kind, std::move(request), filling(slot, &kind_feed_page::changes, write_change));
  return slot;
}

} // namespace caucus::classes
