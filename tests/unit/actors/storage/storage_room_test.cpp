#include "actors/storage/storage_room.hpp"

#include <doctest/doctest.h>

TEST_CASE("small snapshots use the log of a full disk only within their budget") {
  caucus::storage_room room;
  CHECK(room.reserve_for_snapshot(1000));
  room.set_log_bytes_left(300);
  room.reset_snapshot_budget(800);
  room.tell("the disk is full");
  CHECK(room.reserve_for_snapshot(60));
  CHECK_FALSE(room.reserve_for_snapshot(60));
  CHECK(room.reserve_for_snapshot(40));
  room.tell("");
  CHECK(room.reserve_for_snapshot(1000));
}

TEST_CASE("the catalog may use the log of a full disk after snapshots no longer may") {
  caucus::storage_room room;
  room.tell("the disk is full");
  room.set_log_bytes_left(101);
  room.reset_snapshot_budget(800);
  CHECK_FALSE(room.reserve_for_snapshot(1));
  CHECK(room.has_room_for_catalog(800));
  room.set_log_bytes_left(100);
  CHECK_FALSE(room.has_room_for_catalog(800));
}
