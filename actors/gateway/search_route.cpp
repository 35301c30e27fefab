#include "actors/data/data_model.hpp"
#include "actors/gateway/arguments.hpp"
#include "actors/gateway/kind_request.hpp"
#include "actors/gateway/paths.hpp"
#include "actors/gateway/visitors.hpp"
#include "actors/json/text_sink.hpp"
#include "actors/named/kind_search.hpp"
#include "actors/users/session.hpp"

namespace caucus::gateway {

namespace {

const data_model::index& find_open_index(const kind_request& request, const std::string& name) {
  const auto& all = data_model::of(*request.table).indexes;
  const auto index = std::ranges::find(all, name, &data_model::index::name);
  const bool needs_exposure = is_for_callers(request.exchange->asked().path);
  if (index == all.end() || (needs_exposure && !index->access.is_exposed))
    throw refused_request{
      failure{404, "not_found",
              needs_exposure ? "this kind exposes no such index; the path is /v1/search/KIND/INDEX"
                             : "this kind has no such index"}};
  if (const auto* caller = users::caller_of(*request.exchange);
      caller != nullptr && !admits_caller(index->access.rule, *caller))
    throw refused_request{closed_to_caller("index")};
  const auto* session = users::visitor_of(*request.exchange);
  if (session != nullptr
      && !holds_without_state(index->access.rule, session->user,
                              request.find("equal").value_or("")))
    throw refused_request{session->user.is_signed_in()
                            ? failure{403, "forbidden", "this user may not make this search"}
                            : sign_in_needed()};
  return *index;
}

std::string read_key_part(const classes::index_thunks& index, size_t position,
                          const std::string& name, const std::string& text) {
  using type = json_codec::value::type;
  if (position >= index.part_count)
    throw refused_request{"'" + name
                          + "' is one too many: 'equal' has fixed the whole key already"};
  const auto& part = *index.parts[position];
  if (name == "starting_with") {
    if (!part.is_text)
      throw refused_request{"'starting_with' needs a key that is a text"};
    return text;
  }
  // Numbers are read from strings too.
  const json_codec::value json{
    !part.is_text && (text == "true" || text == "false") ? type::boolean : type::text, text};
  json_codec::cursor cursor{json};
  classes::json_reader from{cursor};
  std::string bytes;
  if (part.from_json(from, bytes))
    throw refused_request{"'" + name + "' " + cursor.error_message()};
  return bytes;
}

classes::search_request read_search(const kind_request& request, const data_model::index& index) {
  classes::search_request search{index.id};
  size_t position = 0;
  for (const auto& [name, text] : request.parameters)
    if (name == "equal")
      search.equal += read_key_part(*index.thunks, position++, name, text);
  for (const auto& [name, bound] :
       {std::pair{"from", &search.from}, std::pair{"below", &search.below},
        std::pair{"starting_with", &search.text_prefix}})
    if (const auto text = request.find(name))
      *bound = read_key_part(*index.thunks, position, name, *text);
  search.limit = request.number("limit", search.limit);
  search.cursor = request.find("cursor").value_or("");
  return search;
}

/// Has no message if the search asks only for names.
addressed_message read_search_query(const kind_request& request) {
  addressed_message query{.actor = {.kind = {}, .name = {}, .table = request.table}};
  const auto name = request.find("query");
  if (!name && !request.find("arguments"))
    return query;
  const auto exposed = request.table->exposed_messages();
  const auto found = std::ranges::find(exposed, name.value_or(""), &exposed_message::name);
  if (found == exposed.end() || request.table->find(found->id)->is_command)
    throw refused_request{"'query' must name an exposed query of this kind"};
  query.message = &*found;
  if (auto denied = admit_sender(query, *request.exchange))
    throw refused_request{*std::move(denied)};
  auto arguments = arguments_from_body(*found, request.find("arguments").value_or(""));
  if (auto* failed = std::get_if<failure>(&arguments))
    throw refused_request{std::move(*failed)};
  query.arguments = std::get<std::string>(std::move(arguments));
  return query;
}

std::string describe_match(const addressed_message& query, const std::string& name,
                           std::string_view answer) {
  if (query.message == nullptr)
    return json_codec::quoted(name);
  const auto converted = to_json_result(*query.message, answer);
  const auto* failed = std::get_if<failure>(&converted);
  return R"({"name":)" + json_codec::quoted(name)
         + (failed == nullptr
              ? R"(,"result":)" + std::get<std::string>(converted)
              : R"(,"error":)" + (query.is_from_visitor ? for_visitor(*failed) : *failed).to_json())
         + "}";
}

/// The page of one search, which may have to wait for memory.
struct search_answer : std::enable_shared_from_this<search_answer> {
  kind_request request;
  addressed_message query;
  std::shared_ptr<page_budget> budget;
  std::shared_ptr<page_budget::reservation> held;
  int waits_left = 100;

  void admit(size_t items, const std::function<void()>& go_on) {
    held = budget->try_reserve(request.exchange->asked().path + ' ' + query.message->name, items);
    if (held)
      return go_on();
    if (waits_left-- == 0)
      return request.refuse({"too_many_pages",
                             "too many large pages are being made or sent; try again, or ask for "
                             "fewer items",
                             503});
    run_after(request.kind->system(), std::chrono::milliseconds{50},
              std::bind_front(&search_answer::admit, shared_from_this(), items, go_on));
  }

  void send(const reply<search_page>& found) {
    const auto reserved = std::move(held);
    if (const auto* refused = found.refused())
      return request.refuse(*refused);
    const auto& page = found.value();
    std::string body = R"({"items":[)";
    for (const auto& [name, result] : page.matches)
      body.append(body.back() == '[' ? "" : ",").append(describe_match(query, name, result));
    body += "]," + page_end(page.cursor, page.has_more) + "}";
    if (reserved)
      reserved->note_page(page.matches.size(), body.size());
    request.exchange->answer(to_response(std::move(body)));
    if (reserved) // The server drops this function once the page is sent, or its client has gone.
      request.exchange->on_progress([reserved, exchange = request.exchange] {});
  }
};

} // namespace

void serve_search(const kind_request& request, const std::string& index_name,
                  std::shared_ptr<page_budget> budget) {
  const auto& index = find_open_index(request, index_name);
  request.allow_parameters(
    {"equal", "from", "below", "starting_with", "limit", "cursor", "query", "arguments"});
  const auto answer = std::make_shared<search_answer>();
  answer->request = request;
  answer->budget = std::move(budget);
  const auto& query = answer->query = read_search_query(request);
  const auto bytes =
    query.message == nullptr
      ? ""
      : query.visitor_prefix + messaging::encode(query.message->id) + query.arguments;
  search_kind(request.kind, read_search(request, index), bytes,
              std::bind_front(&search_answer::send, answer),
              std::bind_front(&search_answer::admit, answer));
}

} // namespace caucus::gateway
