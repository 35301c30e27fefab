#include "base/secret_text.hpp"

#include <doctest/doctest.h>

namespace caucus {

TEST_SUITE("base/secret_text") {

  TEST_CASE("an error shows only the name of an unexpected option") {
    CHECK(shown_word("--pasword=hunter2") == "--pasword");
    CHECK(shown_word("--pasword hunter2") == "--pasword…");
    CHECK(shown_word("password=hunter2") == "password=…");
    CHECK(shown_word("-pHunter2") == "-p…");
    CHECK(shown_word("hunter") == hidden_text);
  }

  TEST_CASE("an unexpected option that is too long for a name is cut") {
    const auto longest = "--" + std::string(shown_name_bytes_max - 2, 'x');
    CHECK(shown_word(longest) == longest);
    CHECK(shown_word(longest + "x") == "--…");
  }
}

} // namespace caucus
