// example-checkout with more kinds of calls, and with pages. STATIC_FOLDER names the files of /app.

#include "tests/support/messenger.hpp"

#include <caucus/node.hpp>

namespace {

void add_pages(caucus::node& node) {
  const auto require = [](const caucus::result<void>& done) {
    if (!done)
      throw std::runtime_error{done.reason().what};
  };
  const auto greet = [](const caucus::http::exchange_ptr& request) {
    request->answer({.type = "text/plain", .body = "hello " + caucus::user_of(*request).subject});
  };
  require(node.serve_page("/welcome", caucus::page_access::everybody, greet));
  require(node.serve_page("/profile", caucus::page_access::users, greet));
  require(node.serve_http("/welcome/internal", greet));
  if (const auto* folder = ::secure_getenv("STATIC_FOLDER"))
    require(node.serve_files("/app", caucus::page_access::everybody, folder));
}

} // namespace

int main(int argc, char** argv) {
  return caucus::serve<checkout::cart, checkout::order, messenger>(argc, argv, add_pages);
}
