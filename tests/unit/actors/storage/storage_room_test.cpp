#include "actors/storage/storage_room.hpp"

#include <doctest/doctest.h>

TEST_CASE("small snapshots use the log of a full disk only within their budget") {
  caucus::storage_room room;
  CHECK(room.reserve_for_snapshot(1000));
  room.set_snapshot_budget(100);
  room.tell("the disk is full");
  CHECK(room.reserve_for_snapshot(60));
  CHECK_FALSE(room.reserve_for_snapshot(60));
  CHECK(room.reserve_for_snapshot(40));
  room.tell("");
  CHECK(room.reserve_for_snapshot(1000));
}
