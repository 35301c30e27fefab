// How values become JSON, and what is said about JSON that doesn't fit.

#include "actors/gateway/arguments.hpp"
#include "actors/json/parse.hpp"
#include "actors/json/schema_sink.hpp"
#include "actors/json/text_sink.hpp"
#include "tests/unit/gateway/sample_order.hpp"

#include <doctest/doctest.h>

namespace orders {

using namespace caucus;

namespace {

const handler_table& shop_table() {
  static const auto table = make_shop()
                              .expose(caf::put_atom_v)
                              .expose(caf::add_atom_v)
                              .expose(caf::get_atom_v, "text", "count", "flag")
                              .table();
  return table;
}

const exposed_message& message_called(std::string_view name) {
  const auto all = shop_table().exposed_messages();
  return *std::ranges::find(all, name, &exposed_message::name);
}

std::string status_and_message(const gateway::read_arguments& x) {
  const auto* failed = std::get_if<gateway::failure>(&x);
  return failed == nullptr ? "accepted" : std::to_string(failed->status) + " " + failed->message;
}

/// The order as the writer has it, or the refusal.
std::string read_and_write(std::string_view body) {
  const auto read = gateway::arguments_from_body(message_called("put"), body);
  if (read.index() != 0)
    return status_and_message(read);
  return std::get<0>(gateway::to_json_result(message_called("put"), '\0' + std::get<0>(read)));
}

template <class T>
std::string written(const T& x, size_t bytes_max = SIZE_MAX) {
  json_codec::text_sink text{bytes_max};
  static_cast<void>(json_codec::writer{text}(x));
  return text.take();
}

} // namespace

TEST_CASE("a visitor doesn't learn why a result can't be read") {
  const auto lost =
    std::get<gateway::failure>(gateway::to_json_result(message_called("put"), {"\0", 1}));
  CHECK(lost.code == "result_lost");
  CHECK(gateway::for_visitor(lost).message == "the service couldn't handle this request");
}

TEST_CASE("every kind of field survives the way from JSON to the log and back") {
  CHECK(read_and_write(full_order) == full_order);
}

TEST_CASE("64-bit integers are read exactly, from numbers and from strings") {
  for (const auto* id : {"9007199254740993", R"("9007199254740993")", "9007199254740993.0"})
    CHECK(read_and_write(std::string{R"({"id":)"} + id + "}")
            .starts_with(R"({"id":"9007199254740993","note":null,"items":[],)"));
}

TEST_CASE("a body as people save it is read like a clean one") {
  CHECK(read_and_write("\xef\xbb\xbf{\r\n// the first\r\n\"id\": 1 /* one */\r\n}\r\n")
        == read_and_write(R"({"id":1})"));
}

TEST_CASE("a wrong request is refused with the path of the wrong field") {
  const std::map<std::string, std::string> cases{
    {R"("items":[{"name":"a","price":1},{"name":"b","price":-1}])",
     "'items[1].price' must be an integer from 0 to 18446744073709551615"},
    {R"("items":[{"name":"a","price":1,"parts":[{"name":2}]}])",
     "'items[0].parts[0].name' must be a string"},
    {R"("items":[{"name":"a"}])", "'items[0].price' is missing"},
    {R"("items":[{"name":"a","price":1,"prize":1}])", "'items[0].prize' isn't a known field"},
    {R"("items":[7])", "'items[0]' must be an object"},
    {R"("items":{})", "'items' must be an array"},
    {R"("is_paid":1)", "'is_paid' must be true or false"},
    {R"("note":1)", "'note' must be a string"},
    {R"("weight":"heavy")", "'weight' must be a number"},
    {R"("volume":1e39)", "'volume' is too large for a 32-bit float"},
    {R"("place":{"x":1})", "'place' must be an array"},
    {R"("place":[1])", "'place' has too few elements"},
    {R"("place":[1,32768])", "'place[1]' must be an integer from -32768 to 32767"},
    {R"("place":[-32769,1])", "'place[0]' must be an integer from -32768 to 32767"},
    {R"("size":[1,2,3])", "'size' has too many elements"},
    {R"("size":[1,2.5])", "'size[1]' must be an integer from 0 to 255"},
    {R"("stock":[])", "'stock' must be an object"},
    {R"("stock":{"a":null})", "'stock.a' must be an integer from -2147483648 to 2147483647"},
    {R"("flags":{"one":true})", "'flags.one' must be an integer from -2147483648 to 2147483647"},
    {R"("flags":{"1":true,"01":true})", "'flags' has the same key twice"},
    {R"("picture":"?")", "'picture' must be a string in Base64"},
    {R"("id":2)", "the request is refused: an object has the name \"id\" twice"},
  };
  for (const auto& [member, refusal] : cases)
    CHECK(read_and_write(R"({"id":1,)" + member + "}") == "400 " + refusal);
  CHECK(read_and_write(R"({"id":9223372036854775808})").starts_with("400 'id' must be an integer"));
  CHECK(read_and_write("{\n\"id\": x}").find("line 2, column 7") != std::string::npos);
  CHECK(read_and_write(std::string{"{\"id\":1}\0x", 10}).starts_with("400"));
  CHECK(read_and_write("{\"id\":1,\"note\":\"\xff\"}").starts_with("400"));
}

TEST_CASE("JSON beyond the limits is refused") {
  const auto nested = [](size_t depth) {
    return std::string(depth, '[') + std::string(depth, ']');
  };
  CHECK(json_codec::parse(nested(64)).ok());
  CHECK(read_and_write(nested(65))
        == "413 the request is refused: it is nested more than 64 levels deep");
  CHECK(read_and_write(std::string(1'000'000, '[')).starts_with("413"));
  CHECK(read_and_write(std::string(json_codec::text_bytes_max + 1, ' ')).starts_with("413"));
  std::string zeros;
  for (size_t i = 0; i < json_codec::values_max; ++i)
    zeros += "0,";
  CHECK(read_and_write("[" + zeros + "0]").ends_with("more than 100000 JSON values"));
}

TEST_CASE("arguments without names are an array") {
  const auto& add = message_called("add");
  CHECK(
    std::get<0>(gateway::arguments_from_body(add, R"(["a",2])"))
    == handlers::encode_message(nullptr, caf::add_atom_v, std::string{"a"}, int32_t{2}).arguments);
  CHECK(status_and_message(gateway::arguments_from_body(add, ""))
        == "400 the request must be an array");
  CHECK(gateway::arguments_from_query(add, "arguments=%5B%22a%22,2%5D").index() == 0);
}

TEST_CASE("the query of a URL has the named arguments") {
  const auto read = [](std::string_view query) {
    return gateway::arguments_from_query(message_called("get"), query);
  };
  CHECK(
    std::get<0>(read("flag=true&text=12+%C3%A4&count=3"))
    == handlers::encode_message(nullptr, caf::get_atom_v, std::string{"12 ä"}, uint32_t{3}, true)
         .arguments);
  CHECK(status_and_message(read("text=a&count=3")) == "400 'flag' is missing");
  CHECK(status_and_message(read("text=a&count=x&flag=true")).starts_with("400 'count' must be an"));
  CHECK(status_and_message(read("text=a&text=b")) == "400 'text' is given twice");
  CHECK(status_and_message(read("txet=a")) == "400 'txet' isn't a known parameter");
  CHECK(status_and_message(read("text=%ff")) == "400 'text' isn't UTF-8");
  CHECK(status_and_message(read("text=%f")).starts_with("400"));
}

TEST_CASE("what JSON can't say is still written as JSON") {
  CHECK(written(std::string{"a\xff\xc3"}) == R"("a\ufffd\ufffd")");
  CHECK(written(std::vector{std::nan(""), -HUGE_VAL}) == R"(["NaN","-Infinity"])");
  CHECK(written(std::multimap<int8_t, bool>{{1, true}, {1, false}}) == "[[1,true],[1,false]]");
  CHECK(written(-0.0) == "-0.0");
  CHECK(written(std::vector{true, false}) == "[true,false]");
}

TEST_CASE("a value that is cut off at any length is still JSON") {
  const auto bytes = std::get<0>(gateway::arguments_from_body(message_called("put"), full_order));
  order x;
  REQUIRE_FALSE(archive_reader{bytes}(x));
  for (size_t limit = 1; limit < full_order.size(); ++limit) {
    const auto text = written(x, limit);
    CHECK_MESSAGE(nlohmann::json::accept(text), text);
    CHECK(text.size() < limit + 50);
  }
}

TEST_CASE("a schema follows from the type") {
  using json_codec::schema_sink;
  const auto schema_of = [](const auto& x, schema_sink::direction of) {
    schema_sink sink{of};
    REQUIRE_FALSE(json_codec::writer{sink}(x));
    return sink.made();
  };
  CHECK(schema_of(item{}, schema_sink::direction::response).dump()
        == R"({"type":"object","properties":{"name":{"type":"string"},"price":{"type":"string",)"
           R"("format":"uint64","pattern":"^[0-9]+$"},"parts":{"type":"array","items":{)"
           R"("description":"The same type as a value that contains this one."}}},)"
           R"("required":["name","price"]})");
  CHECK(schema_of(0.0, schema_sink::direction::response).dump()
        == R"({"oneOf":[{"type":"number","format":"double"},)"
           R"({"type":"string","enum":["NaN","Infinity","-Infinity"]}]})");
  const auto all = schema_of(order{}, schema_sink::direction::request);
  CHECK(all["required"].dump() == R"(["id"])");
  CHECK(all["properties"]["note"].dump() == R"({"anyOf":[{"type":"string"},{"type":"null"}]})");
  CHECK(all["properties"]["id"]["oneOf"].size() == 2);
  CHECK(all["properties"]["size"]["maxItems"] == 2);
  CHECK(all["properties"]["place"]["prefixItems"][1]["minimum"] == -32768);
  CHECK(all["properties"]["flags"]["additionalProperties"]["type"] == "boolean");
  CHECK(all["properties"]["delay"]["description"] == "Milliseconds.");
}

} // namespace orders
