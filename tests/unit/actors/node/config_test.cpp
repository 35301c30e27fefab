// What a program is told by CAF's configuration file.

#include "caucus/config.hpp"
#include "caucus/detail/spelling/caf_spelling.hpp"

#include <doctest/doctest.h>

#include <filesystem>
#include <fstream>
#include <unistd.h>

namespace caucus::testing {

namespace {

/// What CAF's main says, and what the node is told then.
result<node_options> told_by(const std::vector<std::string>& options) {
  config x;
  if (const auto failed = x.parse(options))
    return error{errc::invalid_argument, render(x, failed)};
  return x.node();
}

/// CAF 1.x has no sections in the form `[name]`.
bool is_known_form(std::string_view text) {
  return CAUCUS_CAF_VERSION < 1800 || !text.starts_with('[');
}

class config_file_fixture {
public:
  config_file_fixture() { REQUIRE(::mkdtemp(directory_.data()) != nullptr); }
  ~config_file_fixture() {
    std::error_code ignored;
    std::filesystem::remove_all(directory_, ignored);
  }
  config_file_fixture(const config_file_fixture&) = delete;
  config_file_fixture& operator=(const config_file_fixture&) = delete;

  result<node_options> told(const std::string& text, std::vector<std::string> options = {}) {
    const auto file = directory_ + "/program.conf";
    std::ofstream{file, std::ios::binary} << text;
    options.insert(options.begin(), "--config-file=" + file);
    return told_by(options);
  }

  /// Without the directory.
  std::string refusal(const std::string& text) {
    const auto options = told(text);
    const auto& what = options ? std::string{"fine"} : options.reason().what;
    const auto at = what.find("program.conf");
    return at == what.npos ? what : what.substr(at);
  }

protected:
  std::string directory_ =
    (std::filesystem::temp_directory_path() / "caucus-config-XXXXXX").string();
};

} // namespace

TEST_CASE_FIXTURE(config_file_fixture, "what CAF would ignore in its file is refused by name") {
  CHECK(refusal("") == "fine");
  CHECK(refusal("id=1\ncaucus { tick-ms=50 }\nmiddleman { app-identifiers=[\"x\"] }\nmine { x=5 }")
          .starts_with("--id needs --members"));
  CHECK(refusal("member=\"1=a:1,2=b:2\"")
        == "program.conf: line 1, column 1: member isn't an option");
  CHECK(refusal("caucus { election-tics=7 }")
        == "program.conf: line 1, column 10: election-tics isn't an option");
  CHECK(refusal("Caucus { election-ticks=7 }")
        == "program.conf: line 1, column 1: Caucus isn't an option");
#if CAUCUS_CAF_VERSION < 1800 // Later, CAF itself refuses them.
  CHECK(refusal("id=\"2\"") == "program.conf: line 1, column 1: id can't be \"2\"");
  for (const std::string form : {"caucus { ", "[caucus]\n"}) {
    const auto of = [&](const std::string& setting) {
      const auto why = refusal(form + setting + (form.back() == ' ' ? " }" : ""));
      return why.substr(why.rfind(": ") + 2);
    };
    CHECK(of("tick-ms=\"0\"") == "tick-ms can't be \"0\"");
    CHECK(of("lease=\"maybe\"") == "lease can't be \"maybe\"");
    CHECK(of("election-ticks=-7") == "election-ticks can't be -7");
  }
  CHECK(refusal("scheduler { max-threads=\"2\" }")
        == "program.conf: line 1, column 13: max-threads can't be \"2\"");
#endif
}

TEST_CASE_FIXTURE(config_file_fixture,
                  "a section counts in each form, and what is told precedes it") {
  for (const std::string text : {"[caucus]\ntick-ms=50\nlease=true\npre-vote=false",
                                 "caucus { tick-ms=50, lease=true, pre-vote=false }",
                                 "caucus = {\n  tick-ms=50\n  lease=true\n  pre-vote=false\n}\n"}) {
    CAPTURE(text);
    const auto options = told(text);
    if (!is_known_form(text)) {
      CHECK(refusal(text).find("line 1") != std::string::npos);
      continue;
    }
    REQUIRE_MESSAGE(options.ok(), options.reason().what);
    CHECK(options->tick_ms == 50);
    CHECK(options->lease);
    CHECK_FALSE(options->pre_vote);
    const auto other = told(text, {"--caucus.tick-ms=70", "--caucus.lease=false"});
    REQUIRE_MESSAGE(other.ok(), other.reason().what);
    CHECK(other->tick_ms == 70);
    CHECK_FALSE(other->lease);
  }
}

TEST_CASE_FIXTURE(config_file_fixture, "the program's own sections count in each form") {
  struct program_config : config {
    program_config() { opt_group{custom_options_, "shop"}.add(doors, "doors", "number of doors"); }
    uint64_t doors = 1;
  };
  const auto file = directory_ + "/shop.conf";
  for (const auto* text : {"[shop]\ndoors=5", "shop { doors=5 }"}) {
    std::ofstream{file} << text;
    program_config x;
    if (!is_known_form(text)) {
      CHECK(x.parse({"--config-file=" + file}));
      continue;
    }
    REQUIRE_FALSE(x.parse({"--config-file=" + file}));
    CHECK(x.doors == 5);
    program_config y;
    REQUIRE_FALSE(y.parse({"--config-file=" + file, "--shop.doors", "7"}));
    CHECK(y.doors == 7);
  }
}

TEST_CASE_FIXTURE(config_file_fixture, "CAF's file is read as people save it") {
  const std::string text =
    std::string{"data=\"here\" # mine\r\n\r\n"}
    + (CAUCUS_CAF_VERSION < 1800 ? "[ caucus ]\r\n tick-ms = 50 ; fast\r\n"
                                 : "caucus {\r\n tick-ms = 50 # fast\r\n}\r\n");
  std::string wide{"\xFF\xFE"};
  for (const char x : text)
    wide += {x, '\0'};
  for (const auto& saved : {text, "\xEF\xBB\xBF" + text, wide}) {
    const auto options = told(saved);
    REQUIRE_MESSAGE(options.ok(), options.reason().what);
    CHECK(options->data_directory == "here");
    CHECK(options->tick_ms == 50);
  }
}

TEST_CASE_FIXTURE(config_file_fixture, "a mistake in CAF's file is named with its place") {
  CHECK(refusal("data=\"x\"\ncaucus {\n  tick-ms=50\n")
          .starts_with("program.conf: line 2, column 8: this bracket isn't closed"));
  CHECK(
    refusal("data=\"x\"\ndata=\"y\"").starts_with("program.conf: line 2, column 1: 'data' stands"));
  CHECK(refusal("\n=x").find("line 2") != std::string::npos);
#if CAUCUS_CAF_VERSION < 1800 // Later, texts need no quotation marks.
  CHECK(refusal("\ndata=x").starts_with("program.conf: line 2: CAF can't read this"));
  CHECK(refusal("caucus {\n lease=truex }").starts_with("program.conf: line 2"));
  for (const std::string line : {"data", "data=", "join=yes", "join=true }", "a { b }", "/* a"})
    CHECK_MESSAGE(refusal("zone=\"a\"\n" + line).starts_with("program.conf: line 2"), line);
#else
  CHECK(refusal("caucus {\n lease=truex }").starts_with("program.conf: "));
#endif
  CHECK(told_by({"--config-file=" + directory_ + "/none"}).reason().what.find("none")
        != std::string::npos);
  CHECK(told_by({"--config-file=" + directory_}).reason().what.find("is it a file")
        != std::string::npos);
}

TEST_CASE_FIXTURE(config_file_fixture, "the command line takes back what a file switches on") {
  const std::string text = "join=true\nrequire-state=true\nmembers=\"1=a:1,2=b:2\"\nid=1";
  CHECK(told(text)->join);
  CHECK(told(text)->require_state);
  const auto options = told(text, {"--join=false", "--require-state", "false", "--id", "2"});
  REQUIRE_MESSAGE(options.ok(), options.reason().what);
  CHECK_FALSE(options->join);
  CHECK_FALSE(options->require_state);
  CHECK(options->id == node_id{2});
}

TEST_CASE("a switch takes a value, and the last one counts") {
  CHECK(told_by({})->pre_vote);
  CHECK_FALSE(told_by({"--caucus.pre-vote=false"})->pre_vote);
  CHECK_FALSE(told_by({"--caucus.pre-vote", "false"})->pre_vote);
  CHECK_FALSE(told_by({"--caucus.pre-vote=0", "--caucus.tick-ms", "50"})->pre_vote);
  CHECK(told_by({"--caucus.pre-vote=0", "--caucus.tick-ms", "50"})->tick_ms == 50);
  CHECK(told_by({"--caucus.pre-vote=false", "--caucus.pre-vote=true"})->pre_vote);
  CHECK(told_by({"--caucus.lease"})->lease);
  CHECK(told_by({"--caucus.lease", "serve"})->lease); // A word for the program.
  const auto refusal = [](const std::vector<std::string>& words) {
    const auto options = told_by(words);
    return options ? "fine" : options.reason().what;
  };
  CHECK(refusal({"--join=maybe"}).find("--join is a switch: true or false, not 'maybe'")
        != std::string::npos);
  CHECK(refusal({"--join", "no"}).find("not 'no'") != std::string::npos);
  CHECK(refusal({"--join="}).find("not ''") != std::string::npos);
  CHECK(refusal({"serve", "--caucus.tick-ms=50"}).find("has to stand before argument 1")
        != std::string::npos);
  CHECK(refusal({"serve", "--", "--caucus.tick-ms=50"}) == "fine");
#if CAUCUS_CAF_VERSION < 1800 // Later, --join is the directory's name.
  CHECK(refusal({"--data", "--join"}).find("missing_argument") != std::string::npos);
#endif
}

TEST_CASE("a repeated list is joined, and another option can't have two texts") {
  const auto options =
    told_by({"--allow-origins=https://a.example", "--zone=a", "--allow-origins",
             "https://b.example", "--zone=a", "--caucus.tick-ms=40", "--caucus.tick-ms=50"});
  REQUIRE_MESSAGE(options.ok(), options.reason().what);
  CHECK(options->allow_origins.size() == 2);
  CHECK(options->tick_ms == 50);
  for (const std::string name : {"--data", "--oidc-issuer", "--tokens-file", "--id"})
    CHECK(told_by({name + "=1", name, "2"}).reason().what.find(name + " is given twice")
          != std::string::npos);
}

TEST_CASE_FIXTURE(config_file_fixture, "CAF's file has a list as one text, or as several") {
  const std::string rest = "\noidc-issuer=\"https://id.example\"\nuser-listen=\"127.0.0.1:1\"";
  for (const std::string list : {R"("web,app")", "[\"web\", # The page.\n \"app\",]"}) {
    const auto options = told(("oidc-claims=[\"a\"]\noidc-audience = " + list).append(rest));
    REQUIRE_MESSAGE(options.ok(), options.reason().what);
    CHECK(options->oidc_audience == "web,app");
    CHECK(options->oidc_claims == "a");
  }
  CHECK(told("oidc-audience=[\"web\"]" + rest, {"--oidc-audience", "app"})->oidc_audience == "app");
  CHECK(refusal("oidc-audience=[]" + rest).find("needs --oidc-audience") != std::string::npos);
  CHECK(refusal("oidc-audience=[\"web\", 1]" + rest).starts_with("program.conf: "));
}

TEST_CASE("a node's own priority can be told") {
  CHECK(told_by({"--caucus.priority=50"})->priority == 50);
  CHECK(told_by({})->priority == 100);
  CHECK(told_by({"--caucus.priority=101"}).reason().what.find("--caucus.priority=101")
        != std::string::npos);
}

TEST_CASE("an option that makes no sense is named as it was given") {
  const auto told = told_by({"--caucus.heartbeat-ticks=9"});
  REQUIRE_FALSE(told.ok());
  CHECK(told.reason().what
        == "--caucus.election-ticks 10 must be at least twice --caucus.heartbeat-ticks 9");
}

TEST_CASE("who is told its id, and of no members, founds nothing") {
  CHECK(told_by({"--id=2"}).reason().what.starts_with("--id needs --members"));
  CHECK(told_by({"--id=2", "--members=1=a:1,2=b:2"})->id == node_id{2});
  CHECK(told_by({})->id == node_id{1});
}

TEST_CASE("what is told precedes the cluster's file, also if it is the default") {
  auto file = (std::filesystem::temp_directory_path() / "caucus-cluster-XXXXXX").string();
  const int opened = ::mkstemp(file.data());
  REQUIRE(opened >= 0);
  ::close(opened);
  std::ofstream{file} << R"({"members": {"1": "127.0.0.1:1"}, "options": {"tick-ms": 50}})";
  const auto of_file = told_by({"--cluster-file=" + file});
  REQUIRE(of_file.ok());
  CHECK(of_file->tick_ms == 50);
  const auto told = told_by({"--cluster-file=" + file, "--caucus.tick-ms=100"});
  REQUIRE(told.ok());
  CHECK(told->tick_ms == 100);
  std::filesystem::remove(file);
}

TEST_CASE("a program's node can be mended as one of caucus-counter") {
  const auto told = told_by({"--listen=127.0.0.1:7"});
  REQUIRE(told.ok());
  CHECK(told->listen == endpoint{"127.0.0.1", 7});
  CHECK(told_by({"--force-new-cluster"})->force_new_cluster);
  CHECK(told_by({"--force-new-cluster", "--force-again=7"})->force_again == 7);
  CHECK(told_by({"--restore=f", "--restore-group=counter"})->restore_group == "counter");
  CHECK(told_by({"--restore=a,b"})->restore_file == "a,b");
  CHECK(told_by({"--require-state"})->require_state);
  CHECK(told_by({"--require-empty"})->require_empty);
  CHECK_FALSE(told_by({"--require-empty", "--require-state"}).ok());
  CHECK(told_by({"--listen=x"}).reason().what.starts_with("--listen: "));
}

} // namespace caucus::testing
