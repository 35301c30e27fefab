#include "apps/kv/members/founders.hpp"
#include "apps/kv/members/member_file.hpp"

#include <doctest/doctest.h>

#include <cstdlib>
#include <filesystem>

using namespace kv;

namespace {

etcd_membership flags_of_founder_a() {
  return {.name = "a",
          .initial_advertise_peer_urls = {"http://10.0.0.1:2380"},
          .initial_cluster = {{"a", {"http://10.0.0.1:2380"}},
                              {"b", {"http://10.0.0.2:2380", "http://10.0.1.2:2380"}}},
          .initial_cluster_token = "etcd-cluster"};
}

} // namespace

TEST_CASE("a founder's id depends only on its peer URLs and the token") {
  auto flags = flags_of_founder_a();
  const auto founders = *founders_in(flags);
  // Founders with different releases must agree on these.
  CHECK(founders[0].id == 242'645'429'119'055);
  CHECK(cluster_name_for("etcd-cluster") == "etcd-af161c1590bc5b19");
  CHECK(founders[0].id != founders[1].id);

  flags.initial_cluster.erase("b");
  flags.initial_cluster["renamed"] = {"http://10.0.1.2:2380", "http://10.0.0.2:2380"};
  CHECK(founders_in(flags)->at(1).id == founders[1].id);
  flags.initial_cluster_token = "other";
  CHECK(founders_in(flags)->at(1).id != founders[1].id);
  CHECK(cluster_name_for("other") != cluster_name_for("etcd-cluster"));
}

TEST_CASE("the initial cluster lists this member with its URLs, and no URL twice") {
  auto flags = flags_of_founder_a();
  SUBCASE("another name") { flags.name = "c"; }
  SUBCASE("another port") { flags.initial_advertise_peer_urls = {"http://10.0.0.1:2381"}; }
  SUBCASE("another scheme") { flags.initial_advertise_peer_urls = {"https://10.0.0.1:2380"}; }
  SUBCASE("a shared URL") { flags.initial_cluster["c"] = {"http://10.0.1.2:2380"}; }
  CHECK(!founders_in(flags));
}

TEST_CASE("a host name and its address are the same peer URL") {
  auto flags = flags_of_founder_a();
  flags.initial_advertise_peer_urls = {"http://localhost:2380"};
  flags.initial_cluster["a"] = {"http://127.0.0.1:2380"};
  CHECK(founders_in(flags).ok());
}

TEST_CASE("the member file is read as it was written, and refused when it is cut off") {
  std::string directory = std::filesystem::temp_directory_path() / "caucus-member-XXXXXX";
  REQUIRE(::mkdtemp(directory.data()) != nullptr);
  CHECK(!read_member_file(directory)->has_value());
  const member_file written{.progress = member_file::stage::restored,
                            .cluster = "name",
                            .id = 7,
                            .has_joined = true,
                            .address = {"::1", 1},
                            .advertised_urls = {"http://[::1]:1"},
                            .first_members = {{7, {"::1", 1}}, {8, {"host", 2}}},
                            .founders = *founders_in(flags_of_founder_a())};
  REQUIRE(write_member_file(directory, written).ok());
  CHECK((*read_member_file(directory) == written));
  std::filesystem::resize_file(std::filesystem::path{directory} / member_file_name, 100);
  CHECK(read_member_file(directory).reason().code == caucus::errc::malformed);
  std::filesystem::remove_all(directory);
}
