// Tests of users, roles and tokens as pure rules.

#include "apps/kv/access/key_access.hpp"
#include "apps/kv/access/secrets.hpp"
#include "apps/kv/access/token_renewals.hpp"
#include "base/rng.hpp"

#include <doctest/doctest.h>

using namespace kv;
using namespace std::chrono_literals;

namespace {

using rule_change = enum access_change::kind;

/// Has the users `root` and `ann`, and the role `staff` of the latter. Authentication is on.
access_control control_with_two_users() {
  access_control control;
  for (const access_change& change :
       {access_change{rule_change::add_user, "root", "", "hash 1"},
        access_change{rule_change::grant_role, "root", "root"},
        access_change{rule_change::add_user, "ann", "", "hash 2"},
        access_change{rule_change::add_role, "", "staff"},
        access_change{rule_change::grant_role, "ann", "staff"}, access_change{rule_change::enable}})
    REQUIRE(control.change({}, change) == store_error::none);
  return control;
}

store_error grant_to(access_rules& rules, const std::string& role, permission granted) {
  return rules.apply(
    {.kind = rule_change::grant_permission, .role = role, .permission = std::move(granted)});
}

} // namespace

TEST_CASE("permissions allow a range exactly if each of its keys is in one of them") {
  // Between these keys there is no other bound, so they stand for all keys.
  std::vector<std::string> keys;
  for (const char letter : std::string_view{"abcdef"})
    keys.insert(keys.end(), {std::string{letter}, std::string{letter, '\0'}});
  caucus::rng dice{7};
  const auto random_range = [&] {
    const auto first = dice.below(keys.size() - 1);
    const auto kind = dice.below(4);
    return permission{static_cast<access_mode>(dice.below(3)), keys[first / 2 * 2],
                      kind == 0   ? ""
                      : kind == 1 ? std::string(1, '\0')
                                  : keys[first + 1 + dice.below(keys.size() - first - 1)]};
  };
  size_t allowed = 0;
  for (int round = 0; round < 2000; ++round) {
    auto rules = control_with_two_users().rules;
    rules.apply({rule_change::add_role, "", "more"});
    rules.apply({rule_change::grant_role, "ann", "more"});
    for (auto count = dice.below(7); count > 0; --count)
      REQUIRE(grant_to(rules, count % 2 == 0 ? "staff" : "more", random_range())
              == store_error::none);
    const auto asked = random_range();
    const auto wanted = interval_of(asked.key, asked.range_end);
    const auto mode = round % 2 == 0 ? access_mode::read : access_mode::write;
    bool is_covered = true;
    for (const auto& key : keys) {
      bool has_key = false;
      for (const auto& [role, permissions] : rules.roles)
        for (const auto& granted : permissions)
          has_key = has_key
                    || ((granted.mode == mode || granted.mode == access_mode::read_write)
                        && interval_of(granted.key, granted.range_end).contains(key));
      is_covered = is_covered && (has_key || !wanted.contains(key));
    }
    REQUIRE(rules.allows("ann", mode, wanted) == is_covered);
    allowed += is_covered ? 1 : 0;
  }
  CHECK(allowed > 300);
  CHECK(allowed < 1700);
}

TEST_CASE("a refused change of users or roles has no effect") {
  auto rules = control_with_two_users().rules;
  const auto before = rules;
  CHECK(rules.apply({rule_change::delete_user, "root"}) == store_error::invalid_access_change);
  CHECK(rules.apply({rule_change::revoke_role, "root", "root"})
        == store_error::invalid_access_change);
  CHECK(rules.apply({rule_change::add_user, "ann", "", "other"}) == store_error::user_exists);
  CHECK(rules.apply({rule_change::add_user, ""}) == store_error::user_empty);
  CHECK(rules.apply({rule_change::grant_role, "ann", "none"}) == store_error::role_not_found);
  CHECK(rules.apply({rule_change::revoke_role, "ann", "root"}) == store_error::role_not_granted);
  CHECK(grant_to(rules, "staff", {access_mode::read, "b", "a"})
        == store_error::invalid_access_change);
  CHECK(rules == before);
}

TEST_CASE("a role that is deleted and added again has no users") {
  auto rules = control_with_two_users().rules;
  rules.apply({rule_change::delete_role, "", "staff"});
  rules.apply({rule_change::add_role, "", "staff"});
  grant_to(rules, "staff", {access_mode::read, "a"});
  CHECK_FALSE(rules.allows("ann", access_mode::read, interval_of("a", "")));
}

TEST_CASE("a grant replaces every earlier mode of its range") {
  auto rules = control_with_two_users().rules;
  const permission wide{access_mode::read_write, "a", "b"};
  const permission other{access_mode::read, "a", "c"};
  const permission narrow{access_mode::read, "a", "b"};
  rules.roles["staff"] = {wide, other, wide};
  grant_to(rules, "staff", narrow);
  CHECK(rules.roles["staff"] == std::vector{narrow, other});
}

TEST_CASE("the memory of users and roles is limited") {
  access_rules rules;
  const std::string long_name(size_t{1} << 20, 'x');
  int added = 0;
  while (added < 100
         && rules.apply({rule_change::add_role, "", long_name + std::to_string(added)})
              == store_error::none)
    ++added;
  CHECK(added == 16);
  CHECK(rules.apply({rule_change::add_user, "ann"}) == store_error::too_many_users);
  CHECK(rules.apply({rule_change::delete_role, "", long_name + "0"}) == store_error::none);
  CHECK(rules.apply({rule_change::add_user, "ann"}) == store_error::none);
}

TEST_CASE("a token ends with its user's password, and a login fails if that has just changed") {
  auto control = control_with_two_users();
  const credentials root{.user = "root"};
  REQUIRE(control.log_in({"ann", "hash 2", "digest", 1000}, 0) == store_error::none);
  REQUIRE(control.log_in({"root", "hash 1", "other", 1000}, 0) == store_error::none);
  CHECK(control.identify({"digest", "root"}).user == "ann");
  CHECK(control.change({"digest"}, {rule_change::disable}) == store_error::permission_denied);
  control.change(root, {rule_change::change_password, "ann", "", "hash 3"});
  CHECK(control.identify({"digest", "root"}).error == store_error::invalid_token);
  CHECK(control.identify({"other"}).user == "root");
  CHECK(control.log_in({"ann", "hash 2", "late", 1000}, 0) == store_error::authentication_failed);
  control.change(root, {rule_change::disable});
  control.change({}, {rule_change::enable});
  CHECK(control.identify({"other"}).error == store_error::invalid_token);
}

TEST_CASE("a full table of tokens drops the one that would expire first") {
  token_table table;
  for (size_t i = 0; i < token_table::tokens_max; ++i)
    table.add(std::to_string(i), {"ann", static_cast<int64_t>(i) + 1});
  table.renew("0", 1'000'000);
  table.add("new", {"ann", 500'000});
  CHECK(table.tokens().size() == token_table::tokens_max);
  CHECK(table.find("0") != nullptr);
  CHECK(table.find("1") == nullptr);
  table.remove_expired(500'000);
  CHECK(table.tokens().size() == 1);
  CHECK(table.next_expiry_ms() == 1'000'000);
}

TEST_CASE("a token stays valid for the whole idle time after each use") {
  token_renewals renewals{300s};
  caucus::rng dice{3};
  auto now = token_renewals::clock::time_point{} + 1h;
  auto expiry = now;
  int reports = 0;
  for (int use = 0; use < 1000; ++use, now += std::chrono::seconds{dice.below(7)}) {
    if (renewals.is_due("digest", now)) {
      expiry = now + renewals.lifetime();
      ++reports;
    }
    REQUIRE(expiry >= now + 300s);
  }
  CHECK(reports < 110);
}

TEST_CASE("passwords are hashed with bcrypt") {
  const auto hash = hash_password("secret", 4);
  REQUIRE(hash);
  CHECK(hash->starts_with("$2b$04$"));
  CHECK(hash != hash_password("secret", 4));
  CHECK(matches_hash("secret", *hash));
  CHECK_FALSE(matches_hash("Secret", *hash));
  CHECK_FALSE(matches_hash(std::string_view{"secret\0more", 11}, *hash));
  CHECK_FALSE(hash_password(std::string_view{"a\0b", 3}, 4));
  CHECK_FALSE(matches_hash("", ""));
  CHECK_FALSE(matches_hash("secret", hash->substr(0, 29)));
  const std::string long_password(1000, 'x');
  CHECK(matches_hash(long_password, hash_password(long_password, 4).value()));
}
