#include "actors/node/logging/event_file.hpp"

#include <doctest/doctest.h>

#include <fcntl.h>
#include <filesystem>
#include <fstream>
#include <future>
#include <sys/stat.h>
#include <unistd.h>

namespace caucus::testing {

namespace {

/// Where events go, in a directory of its own.
struct event_place {
  event_place() { REQUIRE(::mkdtemp(directory.data()) != nullptr); }
  ~event_place() { std::filesystem::remove_all(directory); }

  [[nodiscard]] std::unique_ptr<event_log> open() const {
    auto opened = open_event_file(path(), node_id{1}, std::make_shared<null_logger>());
    REQUIRE(opened);
    return *std::move(opened);
  }
  [[nodiscard]] std::string path() const { return directory + "/events.jsonl"; }

  std::string directory =
    (std::filesystem::temp_directory_path() / "caucus-events-XXXXXX").string();
};

raft::soft_state follower_in(uint64_t term) { return {.term = term_t{term}}; }

} // namespace

TEST_CASE("that a node leads is in the file before it acts as the leader, with all before") {
  const event_place where;
  const auto events = where.open();
  events->role_changed("g", follower_in(1));
  events->role_changed("g", {term_t{2}, node_id{1}, raft::role::leader});
  std::ifstream file{where.path()};
  std::string line;
  REQUIRE(std::getline(file, line));
  CHECK(line.ends_with(R"("node":1,"group":"g","role":"follower","term":1,"leader":0})"));
  REQUIRE(std::getline(file, line));
  CHECK(line.ends_with(R"("node":1,"group":"g","role":"leader","term":2,"leader":1})"));
  CHECK_FALSE(std::getline(file, line));
}

TEST_CASE("a file that takes nothing holds up nobody who stops leading") {
  const event_place where;
  REQUIRE(::mkfifo(where.path().c_str(), 0600) == 0);
  const int disk = ::open(where.path().c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC);
  REQUIRE(disk >= 0);
  const auto events = where.open();
  constexpr uint64_t lines = 5'000; // More than a pipe holds.
  auto told = std::async(std::launch::async, [&] {
    for (uint64_t term = 1; term <= lines; ++term)
      events->role_changed("g", follower_in(term));
  });
  CHECK(told.wait_for(std::chrono::seconds{10}) == std::future_status::ready);
  // Now it takes them all, in their order.
  std::string got;
  const auto last = "\"term\":" + std::to_string(lines) + ",";
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds{10};
  std::array<char, 4096> piece{};
  while (got.find(last) == std::string::npos && std::chrono::steady_clock::now() < deadline)
    if (const auto n = ::read(disk, piece.data(), piece.size()); n > 0)
      got.append(piece.data(), static_cast<size_t>(n));
  CHECK(std::count(got.begin(), got.end(), '\n') == lines);
  CHECK(got.find(last) != std::string::npos);
  ::close(disk);
}

} // namespace caucus::testing
