// Tests which JSON requests of etcd's API are accepted, and how answers are written.

#include "apps/kv/etcd/read_request.hpp"
#include "apps/kv/etcd/write_answer.hpp"
#include "base/base64.hpp"
#include "base/rng.hpp"

#include <doctest/doctest.h>

using namespace kv;
using caucus::append_base64;
using caucus::from_base64;

namespace {

std::string to_base64(std::string_view bytes) {
  std::string text;
  append_base64(text, bytes);
  return text;
}

/// Returns the first error in a range request, or an empty string.
std::string range_error(const char* text) {
  std::string error;
  read_range(json::parse(text), error);
  return error;
}

} // namespace

TEST_CASE("base64 is read as it was written, whatever the bytes are") {
  caucus::rng random{1};
  for (size_t size = 0; size < 200; ++size) {
    std::string bytes;
    while (bytes.size() < size)
      bytes += static_cast<char>(random.below(256));
    auto text = to_base64(bytes);
    CHECK(text.size() == (size + 2) / 3 * 4);
    CHECK(from_base64(text) == bytes);
    text.resize(text.find('=') == text.npos ? text.size() : text.find('='));
    CHECK(from_base64(text) == bytes);
  }
  CHECK(to_base64("\xfb\xff") == "+/8=");
  CHECK(from_base64("-_8") == "\xfb\xff");
  for (const auto* invalid : {"a", "a!==", "YQ=", "YQ==YQ==", "====", "Y Q="})
    CHECK_FALSE(from_base64(invalid));
}

TEST_CASE("a request's fields may be spelled in any way that etcd takes") {
  std::string error;
  const auto query = read_range(json::parse(R"({"key": "YQ==", "rangeEnd": "AA==", "limit": "5",
    "revision": 7.0, "sort_order": "DESCEND", "sortTarget": 3, "keys_only": null, "other": [1]})"),
                                error);
  CHECK(error.empty());
  CHECK(query.key == "a");
  CHECK(query.range_end == std::string(1, '\0'));
  CHECK(query.limit == 5);
  CHECK(query.revision == 7);
  CHECK(query.order == sort_order::descend);
  CHECK(query.target == sort_target::modified);
}

TEST_CASE("a field of a wrong type is named") {
  CHECK(range_error(R"({"serializable": "true"})").find("serializable") != std::string::npos);
  CHECK(range_error(R"({"limit": 1.5})").find("limit") != std::string::npos);
  CHECK(range_error(R"({"limit": "two"})").find("limit") != std::string::npos);
  CHECK(range_error(R"({"limit": ""})").find("limit") != std::string::npos);
  CHECK(range_error(R"({"limit": 9223372036854775808})").find("limit") != std::string::npos);
  CHECK(range_error(R"({"key": 5})").find("key") != std::string::npos);
  CHECK(range_error(R"({"sort_order": "UP"})").find("sort_order") != std::string::npos);
  CHECK_FALSE(range_error("[]").empty());
}

TEST_CASE("what is no JSON is refused, with the parser's words") {
  for (const auto* text : {"{", "{\"a\":1e999}", "nothing"}) {
    std::string error;
    parse_first_json(text, error);
    CHECK_FALSE(error.empty());
  }
  std::string error;
  CHECK(parse_first_json(" ", error) == json::object());
  CHECK(parse_first_json("{\"a\":1} {", error) == json{{"a", 1}});
  CHECK(error.empty());
}

TEST_CASE("a transaction that goes too deep is refused without following it") {
  std::string text;
  std::string end;
  for (int i = 0; i < 10'000; ++i) {
    text += R"({"success":[{"request_txn":)";
    end += "}]}";
  }
  text += "{}" + end;
  std::string error;
  read_transaction(json::parse(text), error);
  CHECK(error == "etcdserver: too many operations in txn request");
}

TEST_CASE("an answer leaves out what is zero, and has 64-bit numbers as strings") {
  const answer_origin origin{1, 2, 3};
  range_answer answer{.revision = 9, .count = 1};
  answer.records.push_back(make_record({"a", "", 5, 6, 2, -7}));
  CHECK(write(origin, answer)
        == R"({"header":{"cluster_id":"1","member_id":"2","revision":"9","raft_term":"3"},)"
           R"("kvs":[{"key":"YQ==","create_revision":"5","mod_revision":"6",)"
           R"("version":"2","lease":"-7"}],)"
           R"("count":"1"})");
  CHECK(write({}, erase_answer{}) == R"({"header":{}})");
  transaction_answer txn_answer;
  txn_answer.has_succeeded = true;
  operation_answer nested;
  nested.kind = operation::kind::put;
  nested.put.revision = 4;
  txn_answer.answers.push_back(nested);
  CHECK(write({}, txn_answer)
        == R"({"header":{},"succeeded":true,)"
           R"("responses":[{"response_put":{"header":{"revision":"4"}}}]})");
}
