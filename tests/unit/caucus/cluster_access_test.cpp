#include "apps/caucus/nodes/cluster_access.hpp"

#include <doctest/doctest.h>

TEST_SUITE_BEGIN("caucus/cluster_access");

using caucus::endpoint;
using caucus_tool::cluster_access;

namespace {

caucus::result<cluster_access> parse_file(std::string_view text) {
  return cluster_access::parse(*caucus::saved_text::decode(text), "/etc/shop/");
}

std::string parse_error_of(std::string_view text) {
  const auto parsed = parse_file(text);
  return parsed ? "" : parsed.reason().what;
}

} // namespace

TEST_CASE("reads addresses as people write them") {
  const auto read = [](std::string_view text) { return *cluster_access::parse_nodes(text); };
  using list = std::vector<endpoint>;
  CHECK(read("a:1,b:2") == list{{"a", 1}, {"b", 2}});
  CHECK(read(" a:1 , b:2,, ") == list{{"a", 1}, {"b", 2}});
  CHECK(read("1=a:1,2=b:2") == list{{"a", 1}, {"b", 2}}); // The format of --members.
  CHECK(read("a,[::1]") == list{{"a", 7101}, {"::1", 7101}});
  CHECK(read("a:1,a:1") == list{{"a", 1}});
  CHECK(read(":8081") == list{{"127.0.0.1", 8081}});
  CHECK(read("").empty());
  for (const auto* invalid : {"a:x", "a:0", ":", "a:1:2", "x=a:1", "[a]:1", "a;b:1"})
    CHECK_MESSAGE(!cluster_access::parse_nodes(invalid), invalid);
}

TEST_CASE("reads a file as editors save it") {
  const auto access = parse_file("\xEF\xBB\xBF# The shop\r\n"
                                 "nodes = a:1, b:2   # two of three\r\n"
                                 "\r\n"
                                 "tls-cert = \"my cert.pem\" // ours\r\n"
                                 "TLS_Key=/keys/a#1.pem\r\n"
                                 "tls-ca = 'ca.pem'");
  REQUIRE(access);
  CHECK(access->nodes == std::vector<endpoint>{{"a", 1}, {"b", 2}});
  CHECK(access->tls.certificate == "/etc/shop/my cert.pem");
  CHECK(access->tls.key == "/keys/a#1.pem");
  CHECK(access->tls.authorities == "/etc/shop/ca.pem");
}

TEST_CASE("credentials on the command line keep the secret of the variable from being used") {
  ::setenv("CAUCUS_SECRET_FILE", "/run/secret", 1);
  const auto secret_with = [](const cluster_access& given) {
    return cluster_access::merge(given, "/dev/null")->tls.secret;
  };
  CHECK(secret_with({}) == "/run/secret");
  CHECK(secret_with({.token_file = "caller.token"}).empty());
  CHECK(secret_with({.tls = {"caller.pem", "caller-key.pem", "ca.pem"}}).empty());
  ::unsetenv("CAUCUS_SECRET_FILE");
  CHECK(parse_file("secret-file = cluster.secret")->tls.secret == "/etc/shop/cluster.secret");
}

TEST_CASE("a line of another file isn't taken for addresses, or quoted") {
  for (const auto* line : {"a:1", "root:Tiger2pass", "caller 0123456789abcdef", "[shop]",
                           "0123456789abcdef==", "caller 0123456789abcdef roles=staff"})
    CHECK(parse_error_of(line) == "line 1: expected NAME = VALUE");
}

TEST_CASE("an address in a comment is none, also where a value is missing") {
  const auto access = parse_file("nodes = # a:1\n# b:2\n; c:3\n/* d:4 */\n");
  REQUIRE(access);
  CHECK(access->nodes.empty());
}

TEST_CASE("names the line that it can't read") {
  CHECK(parse_error_of("nodes = a:1\ntls-crt = x\n")
        == "line 2: there is no option 'tls-crt'; there are nodes, secret-file, tls-cert, "
           "tls-key, tls-ca and token-file");
  CHECK(parse_error_of("\n\nnodes = a:b").starts_with("line 3: 'a:b' is not an address"));
  CHECK(parse_error_of("nodes = a:1\nnodes = ! b:2").starts_with("line 2: '!' is not an address"));
  CHECK(parse_error_of("tls-ca = 'a.pem") == "line 1: quotes must enclose the whole value");
}

TEST_SUITE_END();
