// A local message behaves like any other of CAF's, however it is stored.

#include "caucus/detail/spelling/caf_spelling.hpp"
#include "caucus/local_messages.hpp"

#include <caf/behavior.hpp>

#include <doctest/doctest.h>

#include <memory>
#include <string>

namespace parcels {

struct parcel {
  std::string label;
  std::shared_ptr<int> owner{}; ///< Counts the copies.
};

struct other_parcel {};

inline std::string to_string(const parcel& x) { return "parcel " + x.label; }

} // namespace parcels

CAUCUS_BEGIN_LOCAL_MESSAGES(local_messages_test, 690)
CAUCUS_LOCAL_MESSAGE(local_messages_test, parcels::parcel)
CAUCUS_LOCAL_MESSAGE(local_messages_test, parcels::other_parcel)
CAUCUS_END_LOCAL_MESSAGES(local_messages_test)

namespace parcels {

TEST_CASE("a local message matches its own type alone") {
  const auto message = caf::make_message(parcel{"a"});
  CHECK(message.size() == 1);
  CHECK(message.match_elements<parcel>());
  CHECK_FALSE(message.match_elements<other_parcel>());
  CHECK_FALSE(message.match_elements<std::string>());
  CHECK(message.get_as<parcel>(0).label == "a");
}

TEST_CASE("a local message is copied only when one of its holders changes it") {
  const auto owner = std::make_shared<int>();
  {
    const auto first = caf::make_message(parcel{"a", owner});
    auto second = first;
    CHECK(owner.use_count() == 2);
    second.get_mutable_as<parcel>(0).label = "b";
    CHECK(owner.use_count() == 3);
    CHECK(first.get_as<parcel>(0).label == "a");
    CHECK(second.get_as<parcel>(0).label == "b");
  }
  CHECK(owner.use_count() == 1);
}

TEST_CASE("a handler that changes a shared local message gets a copy") {
  auto first = caf::make_message(parcel{"a"});
  const auto second = first;
  std::string seen;
  caf::behavior handlers{[](other_parcel) { FAIL("the wrong handler"); },
                         [&](parcel& x) { seen = x.label += "b"; }};
  static_cast<void>(handlers(first));
  CHECK(seen == "ab");
  CHECK(second.get_as<parcel>(0).label == "a");
}

#if CAUCUS_CAF_VERSION < 1800 // Later, a mailbox's element holds an ordinary message.
TEST_CASE("a mailbox's element hands out its local value by copy and by move") {
  const auto owner = std::make_shared<int>();
  auto element = caucus::spelling::element(nullptr, caf::make_message_id(), parcel{"a", owner});
  CHECK(element->content().match_elements<parcel>());
  CHECK(element->content().type_token() == caf::make_type_token<parcel>());
  CHECK(element->content().stringify(0) == "parcel a");
  const auto copied = element->copy_content_to_message();
  const auto by_element = caf::message::copy(element->content());
  CHECK(owner.use_count() == 4);
  const auto moved = element->move_content_to_message();
  element.reset();
  CHECK(owner.use_count() == 4);
  for (const auto* message : {&copied, &by_element, &moved}) {
    REQUIRE(message->match_elements<parcel>());
    CHECK(message->get_as<parcel>(0).label == "a");
    CHECK(message->stringify(0) == "parcel a");
  }
}
#endif

} // namespace parcels
