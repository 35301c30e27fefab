#include "actors/call/envelope.hpp"
#include "actors/modules/common/module_list.hpp"
#include "tests/unit/named/lone_machines.hpp"

namespace notebooks {

namespace {

/// Has one command, which doubles a number, and one key space.
class doubler final : public modules::machine_module {
public:
  doubler(char command, char keys) : command_{command}, keys_{keys} {}

  void declare(modules::command_table& table) override {
    table.add_key_spaces({keys_});
    table.add_command<uint64_t>(command_, [](uint64_t x) { return 2 * x; });
  }

private:
  own_command command_;
  messaging::key_space keys_;
};

} // namespace

TEST_CASE("a command reaches the module that has declared it, and no two modules share one") {
  modules::machine_context context{make_notebook().table(), {}, "group"};
  modules::module_list all{context};
  all.add<doubler>('A', 'A');
  const auto command = encode_own(own_command{'A'}, uint64_t{21});
  CHECK(messaging::decode<uint64_t>(all.table().apply(command.view())->view()) == 42);
  CHECK_FALSE(all.table().query(command.view()).ok());
  CHECK_THROWS_AS(static_cast<void>(all.table().apply(head_of(own_command{'A'}))),
                  unreadable_command);
  CHECK_THROWS_AS(static_cast<void>(all.table().apply(head_of(own_command{'B'}))),
                  unreadable_command);
  CHECK_THROWS_WITH(all.add<doubler>('A', 'B'), "two modules have the command or query 65");
  CHECK_THROWS_WITH(all.add<doubler>('B', 'A'), "two modules have the key space A");
}

TEST_CASE("a call is parsed with any of its optional parts, and refused if it is cut short") {
  for (unsigned parts = 0; parts < 8; ++parts) {
    CAPTURE(parts);
    call_envelope sent{.visitor = (parts & 1U) != 0 ? "token" : "", .message = 7};
    if ((parts & 2U) != 0)
      sent.actor = "ann";
    if ((parts & 4U) != 0)
      sent.key = idempotency_key{"order-17", 1000};
    const auto head = sent.encode();
    for (size_t size = 0; size < head.size(); ++size)
      CHECK_FALSE(call_envelope::parse(std::string_view{head}.substr(0, size)).has_value());
    sent.arguments = "arguments";
    const auto bytes = sent.encode();
    const auto read = call_envelope::parse(bytes).value();
    CHECK(read.actor == sent.actor);
    CHECK(read.encode() == bytes);
    CHECK(string{read.request_bytes[0]}.append(read.request_bytes[1]) == sent.bare().encode());
  }
}

TEST_CASE("a repetition is recognized by its logged bytes, also if they aren't the shortest") {
  const auto request = named_prefix("ann") + visitor_prefix("") + messaging::encode(uint32_t{7});
  const auto bytes = keyed_prefix("key", 1000) + request;
  CHECK(call_envelope::parse(bytes).value().request_bytes[0] == request);
}

} // namespace notebooks
