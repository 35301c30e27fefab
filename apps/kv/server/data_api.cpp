#include "apps/kv/server/data_api.hpp"

#include "apps/kv/etcd/gateway.hpp"
#include "apps/kv/server/refuse.hpp"
#include "transport/http/percent.hpp"

namespace kv {

using caucus::http::exchange_ptr;

namespace {

/// With its escapes and quotes a value in JSON is larger.
constexpr size_t value_bytes_max = size_t{3} << 19;

constexpr auto condition_failed =
  "the key isn't as If-Match or If-None-Match say: nothing has happened";

void answer_revision(const exchange_ptr& x, int64_t revision) {
  caucus::http::response answer{.body = R"({"revision":)" + std::to_string(revision) + "}\n"};
  if (x->asked().method == "PUT")
    answer.headers.emplace_back("ETag", entity_tag(revision));
  x->answer(std::move(answer));
}

/// Whether `?raw` is given. Any other parameter would ask for something that doesn't happen, except
/// `_`, with which scripts in browsers get past caches.
caucus::result<bool> read_parameters(const std::string& query) {
  bool is_raw = false;
  for (const auto& [name, value] : caucus::http::parameters_of(query)) {
    if (name == "raw" && (value.empty() || value == "true" || value == "1"))
      is_raw = true;
    else if (name != "_" && !name.empty() && !(name == "raw" && (value == "false" || value == "0")))
      return caucus::error{
        caucus::errc::invalid_argument,
        "the parameter '" + name
          + "' isn't supported; there is ?raw, and If-Match or If-None-Match for conditions"};
  }
  return is_raw;
}

} // namespace

std::function<void(const refusal&)> data_api::refuser(const exchange_ptr& x) {
  return [x](const refusal& why) {
    if (why.text == no_leader.text)
      refuse(x, 503, "no leader: nothing has happened, try again");
    else if (why.text == timed_out.text)
      refuse(x, 503, "no answer in time: it may have happened, or may still happen");
    else if (why.text == refusal_of(fault::no_space).text)
      refuse(x, 507, "the store has reached its size limit: delete keys, or raise the limit");
    else if (why.text == refusal_of(fault::key_missing).text)
      refuse(x, 400, "the key is empty");
    else
      refuse(x, why.status, std::string{why.text});
  };
}

bool data_api::serve(const exchange_ptr& x) const {
  constexpr std::string_view root = "/v1/data";
  const auto& asked = x->asked();
  if (!asked.path.starts_with(root))
    return false;
  auto rest = std::string_view{asked.path}.substr(root.size());
  if (!rest.empty() && rest.front() != '/')
    return false;
  const auto key = caucus::http::from_percent(rest.substr(rest.empty() ? 0 : 1));
  const bool has_key = key && !key->empty();
  const auto& how = asked.method;
  const bool is_known =
    has_key ? how == "GET" || how == "HEAD" || how == "PUT" || how == "DELETE" : how == "POST";
  const auto is_raw = read_parameters(asked.query);
  const auto wanted = precondition::read(*x);
  if (!key) {
    refuse(x, 400, "the key has a % without two hexadecimal digits behind it");
  } else if (!is_known) {
    const json why{{"error", has_key ? "expected GET, PUT or DELETE"
                                     : "expected POST; for a key: /v1/data/KEY"}};
    x->answer({.status = 405,
               .body = to_text(why) + '\n',
               .headers = {{"Allow", has_key ? "GET, HEAD, PUT, DELETE" : "POST"}}});
  } else if (!is_raw || !wanted) {
    refuse(x, 400, (is_raw ? wanted.reason() : is_raw.reason()).what);
  } else if (how == "DELETE" && !asked.body.empty()) {
    refuse(x, 400, "DELETE takes no body; for a condition, use If-Match");
  } else if (how == "POST") {
    post(x, *wanted);
  } else if (how == "PUT") {
    put(x, *key, asked.body, *wanted);
  } else if (how == "DELETE") {
    erase(x, *key, *wanted);
  } else {
    get(x, *key, *wanted, *is_raw);
  }
  return true;
}

void data_api::get(http_exchange x, std::string key, const precondition& wanted,
                   bool is_raw) const {
  auto client = requester_of(x);
  client.refuse = refuser(x);
  ask_within_budget<range_answer>(
    store_->shared, std::move(client),
    [x, wanted, is_raw](const answer_origin&, const range_answer& found) {
      if (found.records.empty())
        return refuse(x, 404, "there is no such key");
      const auto& record = *found.records.front();
      caucus::http::response answer{.headers = {{"ETag", entity_tag(record.modified)}}};
      if (!wanted.passes_if_match(record.modified))
        return refuse(x, 412, condition_failed);
      if (!wanted.passes_if_none_match(record.modified)) {
        answer.status = 304;
        answer.type.clear();
      } else if (is_raw) {
        answer.type = "application/octet-stream";
        answer.body = record.value;
      } else if (is_text(record.key) && is_text(record.value)) {
        answer.body = to_text({{"k", record.key}, {"v", record.value}}) + '\n';
      } else {
        return refuse(x, 406,
                      "the key or its value isn't UTF-8: add ?raw to get the value's bytes");
      }
      x->answer(std::move(answer));
    },
    range_query{.key = std::move(key)});
}

void data_api::post(http_exchange x, const precondition& wanted) const {
  const auto body = json::parse(x->asked().body, nullptr, false);
  const auto is_text_field = [&](const char* name) {
    return body.is_object() && body.contains(name) && body[name].is_string();
  };
  if (!is_text_field("k") || !is_text_field("v") || body.size() != 2)
    return refuse(x, 400, R"(expected {"k": "KEY", "v": "VALUE"}, both texts, and no other field)");
  put(x, body["k"].get<std::string>(), body["v"].get<std::string>(), wanted);
}

void data_api::put(http_exchange x, const std::string& key, std::string value,
                   const precondition& wanted) const {
  if (key.size() + value.size() > value_bytes_max)
    return refuse(x, 413, "key and value together have more than 1.5 MiB");
  operation what;
  what.kind = operation::kind::put;
  what.put = {.key = key, .value = std::move(value)};
  if (!wanted.is_none())
    return write_if(x, key, std::move(what), wanted);
  ask<put_answer>(
    store_->shared,
    [x](const answer_origin&, const put_answer& done) { answer_revision(x, done.revision); },
    refuser(x), std::move(what.put));
}

void data_api::erase(http_exchange x, const std::string& key, const precondition& wanted) const {
  operation what;
  what.kind = operation::kind::erase;
  what.erase = {.key = key};
  if (!wanted.is_none())
    return write_if(x, key, std::move(what), wanted);
  ask<erase_answer>(
    store_->shared,
    [x](const answer_origin&, const erase_answer& done) { answer_revision(x, done.revision); },
    refuser(x), std::move(what.erase));
}

void data_api::write_if(http_exchange x, const std::string& key, operation what,
                        const precondition& wanted) const {
  auto conditions = wanted.conditions_of(key);
  if (!conditions)
    return refuse(x, 400, "If-Match: a write takes one ETag");
  ask<transaction_answer>(
    store_->shared,
    [x](const answer_origin&, const transaction_answer& done) {
      if (done.has_succeeded)
        answer_revision(x, done.revision);
      else
        refuse(x, 412, condition_failed);
    },
    refuser(x), transaction{*std::move(conditions), {std::move(what)}, {}});
}

} // namespace kv
