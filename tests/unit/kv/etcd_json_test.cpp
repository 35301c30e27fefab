// Tests which JSON requests of etcd's API are accepted, and how answers are written.

#include "apps/kv/grpc/etcd_service.hpp"
#include "apps/kv/grpc/from_wire.hpp"
#include "apps/kv/grpc/json_mapping.hpp"
#include "apps/kv/grpc/to_wire.hpp"
#include "base/base64.hpp"
#include "base/rng.hpp"

#include <doctest/doctest.h>
#include <google/protobuf/util/json_util.h>
#include <management.pb.h>

using namespace kv;
using caucus::append_base64;
using caucus::from_base64;

namespace {

std::string to_base64(std::string_view bytes) {
  std::string text;
  append_base64(text, bytes);
  return text;
}

template <class Message>
Message read_json(const std::string& text) {
  std::string error;
  Message message;
  CHECK(message.ParseFromString(json_to_message(json::parse(text), *Message::descriptor(), error)));
  CHECK(error == "");
  return message;
}

/// Returns the first error in a request, or an empty string.
template <class Message>
std::string error_in(const std::string& text) {
  std::string error;
  json_to_message(json::parse(text), *Message::descriptor(), error);
  return error;
}

std::string range_error(const char* text) { return error_in<wire::RangeRequest>(text); }

std::string json_of(const std::string& message, const google::protobuf::Descriptor* type) {
  std::string text;
  append_as_json(text, message, *type);
  return text;
}

/// Gives most fields of `message` a value, and lists two.
void fill_at_random(google::protobuf::Message& message, caucus::rng& random, int depth) {
  using field_type = google::protobuf::FieldDescriptor;
  const auto& fields = *message.GetReflection();
  const auto number = [&] { return random.next() >> random.below(64); };
  const auto text = [&] { return std::string(random.below(3), "a\"\n<"[random.below(4)]); };
  for (int i = 0; i < 2 * message.GetDescriptor()->field_count(); ++i) {
    const auto* field = message.GetDescriptor()->field(i / 2);
    const bool is_list = field->is_repeated();
    if (random.below(3) == 0)
      continue;
    switch (field->cpp_type()) {
      case field_type::CPPTYPE_MESSAGE:
        if (depth > 0)
          fill_at_random(is_list ? *fields.AddMessage(&message, field)
                                 : *fields.MutableMessage(&message, field),
                         random, depth - 1);
        break;
      case field_type::CPPTYPE_STRING:
        is_list ? fields.AddString(&message, field, text())
                : fields.SetString(&message, field, text());
        break;
      case field_type::CPPTYPE_ENUM:
        is_list ? fields.AddEnumValue(&message, field, 1) : fields.SetEnumValue(&message, field, 1);
        break;
      case field_type::CPPTYPE_BOOL: fields.SetBool(&message, field, true); break;
      case field_type::CPPTYPE_INT64:
        fields.SetInt64(&message, field, static_cast<int64_t>(number()));
        break;
      case field_type::CPPTYPE_UINT64: fields.SetUInt64(&message, field, number()); break;
      case field_type::CPPTYPE_UINT32:
        fields.SetUInt32(&message, field, static_cast<uint32_t>(number()));
        break;
      default: FAIL("the translation doesn't know the type of " << field->full_name());
    }
  }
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

TEST_CASE("base64 is refused wherever a character is not a digit") {
  for (const std::string valid : {"AAAAAA", "///////", "YWJjZGVm"})
    for (size_t i = 0; i < valid.size(); ++i)
      for (const char wrong : {'!', '\0', '\xff'})
        CHECK_FALSE(from_base64(std::string{valid}.replace(i, 1, 1, wrong)));
}

TEST_CASE("a request's fields may be spelled in any way that etcd takes") {
  const auto query = from_wire(read_json<wire::RangeRequest>(R"({"key": "YQ==", "rangeEnd": "AA==",
    "limit": "5", "revision": 7.0, "sort_order": "DESCEND", "sortTarget": 3, "keys_only": null,
    "other": [1]})"))
                       .value();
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
  CHECK(error_in<wire::MemberRequest>(R"({"ID": -1})").starts_with("field ID:"));
  CHECK(error_in<wire::Permission>(R"({"permType": "WRIT"})").starts_with("field permType:"));
  CHECK(error_in<wire::Compare>(R"({"version": 1, "value": ""})")
        == "field value: expected no other operand beside it");
  CHECK(error_in<wire::WatchRequest>(R"({"create_request": {"key": 1}})")
        == "field key: expected base64");
  const auto deep = std::string(100'000, '[') + std::string(100'000, ']');
  CHECK(error_in<wire::WatchCreateRequest>(R"({"filters":)" + deep + "}")
        == "field filters: expected one of the names that the API has for it");
}

TEST_CASE("each object in a watch's body is a request") {
  const auto read = [](const char* text) { return from_wire(read_json<wire::WatchRequest>(text)); };
  const auto options = std::get<watch_create>(
    read(R"({"create_request": {"watch_id": 7, "filters": ["NOPUT"]}})").value());
  CHECK(options.id == 7);
  CHECK(options.keys.first == std::string(1, '\0'));
  CHECK_FALSE(options.wants_puts);
  CHECK(options.wants_deletes);
  CHECK(std::get<watch_cancel>(read(R"({"cancelRequest": {"watchId": "7"}})").value()).id == 7);
  CHECK(std::holds_alternative<watch_progress>(read(R"({"progress_request": {}})").value()));
  CHECK(std::holds_alternative<watch_progress>(read(R"({"progress_request": true})").value()));
  const auto first = read(R"({"create_request": {"filters": [null]}, "progress_request": {}})");
  CHECK_FALSE(std::get<watch_create>(first.value()).wants_puts);
  CHECK_FALSE(read(R"({"other": 1})"));
  CHECK(error_in<wire::EmptyRequest>("[]") == "");
  std::string error;
  CHECK(parse_json_sequence("{} {\"a\": 1}{}", error).size() == 3);
}

TEST_CASE("the translation of every request and response agrees with protobuf's own") {
  namespace protobuf = google::protobuf;
  protobuf::util::JsonPrintOptions options;
  options.preserve_proto_field_names = true;
  caucus::rng random{1};
  const auto make = [&](const protobuf::Descriptor* type) {
    std::unique_ptr<protobuf::Message> message{
      protobuf::MessageFactory::generated_factory()->GetPrototype(type)->New()};
    fill_at_random(*message, random, 4);
    return message;
  };
  const auto by_protobuf = [&](const protobuf::Message& message) {
    std::string text;
    REQUIRE(protobuf::util::MessageToJsonString(message, &text, options).ok());
    return json::parse(text);
  };
  for (int round = 0; round < 20; ++round)
    for (const auto& method : etcd_service::methods()) {
      CAPTURE(method.name);
      const auto response = make(method.response);
      CHECK(json::parse(json_of(response->SerializeAsString(), method.response))
            == by_protobuf(*response));
      const auto request = make(method.request);
      const auto sent = by_protobuf(*request);
      std::string error;
      REQUIRE(request->ParseFromString(json_to_message(sent, *method.request, error)));
      CHECK(error == "");
      CHECK(by_protobuf(*request) == sent);
    }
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
  CHECK(error_in<wire::TxnRequest>(text) == "etcdserver: too many operations in txn request");
}

TEST_CASE("an answer leaves out what is zero, and has 64-bit numbers as strings") {
  const answer_origin origin{1, 2, 3};
  range_answer answer{.revision = 9, .count = 1};
  answer.records.push_back(make_record({"a", "", 5, 6, 2, -7}));
  CHECK(json_of(to_wire(origin, answer), wire::RangeResponse::descriptor())
        == R"({"header":{"cluster_id":"1","member_id":"2","revision":"9","raft_term":"3"},)"
           R"("kvs":[{"key":"YQ==","create_revision":"5","mod_revision":"6",)"
           R"("version":"2","lease":"-7"}],)"
           R"("count":"1"})");
  CHECK(json_of(to_wire({}, erase_answer{}), wire::DeleteRangeResponse::descriptor())
        == R"({"header":{}})");
  transaction_answer txn_answer;
  txn_answer.has_succeeded = true;
  operation_answer nested;
  nested.kind = operation::kind::put;
  nested.put.revision = 4;
  txn_answer.answers.push_back(nested);
  CHECK(json_of(to_wire({}, txn_answer), wire::TxnResponse::descriptor())
        == R"({"header":{},"succeeded":true,)"
           R"("responses":[{"response_put":{"header":{"revision":"4"}}}]})");
}
