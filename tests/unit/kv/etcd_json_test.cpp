// etcd's messages in JSON: what is accepted, and how answers look.

#include "apps/kv/etcd/read_request.hpp"
#include "apps/kv/etcd/write_answer.hpp"
#include "base/base64.hpp"
#include "base/rng.hpp"

#include <doctest/doctest.h>

using namespace kv;
using caucus::append_base64;
using caucus::from_base64;

namespace {

std::string to_base64(std::string_view x) {
  std::string text;
  append_base64(text, x);
  return text;
}

/// The first mistake.
std::string refusal(const char* text) {
  std::string wrong;
  read_range(json::parse(text), wrong);
  return wrong;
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
  for (const auto* wrong : {"a", "a!==", "YQ=", "YQ==YQ==", "====", "Y Q="})
    CHECK_FALSE(from_base64(wrong));
}

TEST_CASE("a request's fields may be spelled in any way that etcd takes") {
  std::string wrong;
  const auto x = read_range(json::parse(R"({"key": "YQ==", "rangeEnd": "AA==", "limit": "5",
    "revision": 7.0, "sort_order": "DESCEND", "sortTarget": 3, "keys_only": null, "other": [1]})"),
                            wrong);
  CHECK(wrong.empty());
  CHECK(x.key == "a");
  CHECK(x.range_end == std::string(1, '\0'));
  CHECK(x.limit == 5);
  CHECK(x.revision == 7);
  CHECK(x.order == sort_order::descend);
  CHECK(x.target == sort_target::modified);
}

TEST_CASE("a field of a wrong type is named") {
  CHECK(refusal(R"({"serializable": "true"})").find("serializable") != std::string::npos);
  CHECK(refusal(R"({"limit": 1.5})").find("limit") != std::string::npos);
  CHECK(refusal(R"({"limit": "two"})").find("limit") != std::string::npos);
  CHECK(refusal(R"({"limit": ""})").find("limit") != std::string::npos);
  CHECK(refusal(R"({"limit": 9223372036854775808})").find("limit") != std::string::npos);
  CHECK(refusal(R"({"key": 5})").find("key") != std::string::npos);
  CHECK(refusal(R"({"sort_order": "UP"})").find("sort_order") != std::string::npos);
  CHECK_FALSE(refusal("[]").empty());
}

TEST_CASE("what is no JSON is refused, with the parser's words") {
  for (const auto* text : {"{", "{\"a\":1e999}", "nothing"}) {
    std::string wrong;
    read_first(text, wrong);
    CHECK_FALSE(wrong.empty());
  }
  std::string wrong;
  CHECK(read_first(" ", wrong) == json::object());
  CHECK(read_first("{\"a\":1} {", wrong) == json{{"a", 1}});
  CHECK(wrong.empty());
}

TEST_CASE("a transaction that goes too deep is refused without following it") {
  std::string text;
  std::string end;
  for (int i = 0; i < 10'000; ++i) {
    text += R"({"success":[{"request_txn":)";
    end += "}]}";
  }
  text += "{}" + end;
  std::string wrong;
  read_transaction(json::parse(text), wrong);
  CHECK(wrong == "etcdserver: too many operations in txn request");
}

TEST_CASE("an answer leaves out what is zero, and has 64-bit numbers as strings") {
  const answer_origin from{1, 2, 3};
  range_answer found{.revision = 9, .count = 1};
  found.records.push_back(make_record({"a", "", 5, 6, 2, -7}));
  CHECK(write(from, found)
        == R"({"header":{"cluster_id":"1","member_id":"2","revision":"9","raft_term":"3"},)"
           R"("kvs":[{"key":"YQ==","create_revision":"5","mod_revision":"6",)"
           R"("version":"2","lease":"-7"}],)"
           R"("count":"1"})");
  CHECK(write({}, erase_answer{}) == R"({"header":{}})");
  transaction_answer ran;
  ran.has_succeeded = true;
  operation_answer one;
  one.kind = operation::kind::put;
  one.put.revision = 4;
  ran.answers.push_back(one);
  CHECK(write({}, ran)
        == R"({"header":{},"succeeded":true,)"
           R"("responses":[{"response_put":{"header":{"revision":"4"}}}]})");
}
