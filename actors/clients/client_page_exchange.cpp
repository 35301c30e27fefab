#include "actors/clients/client_page_exchange.hpp"

#include "actors/clients/client_responder.hpp"

namespace caucus {

namespace {

/// Always adds `local`: if the node queried its peers, they could query it in turn.
http::request to_request(const page_request& page) {
  const auto end = page.target.find('?');
  http::request request{.method = "GET", .path = page.target.substr(0, end), .query = "local"};
  if (end != std::string::npos)
    request.query += "&" + page.target.substr(end + 1);
  return request;
}

client_responder& as_responder(const caf::strong_actor_ptr& handle) {
  return static_cast<client_responder&>(*handle->get());
}

} // namespace

client_page_exchange::client_page_exchange(uint64_t number, const page_request& page,
                                           caf::strong_actor_ptr responder)
  : number_{number}, request_{to_request(page)}, responder_{std::move(responder)} {}

client_page_exchange::~client_page_exchange() {
  refuse({errc::stopping, "the node has dropped the request"});
}

void client_page_exchange::answer(http::response response) {
  if (!is_answered_.exchange(true))
    as_responder(responder_)
      .send_page(number_, {response.status, shared_bytes::copy_of(response.body)});
}

size_t client_page_exchange::write(std::string) {
  refuse({errc::invalid_argument, "this page has no end: ask for it over HTTP"});
  return 0;
}

void client_page_exchange::on_progress(std::function<void()> run) {
  if (is_answered_)
    run();
}

void client_page_exchange::refuse(const client_refusal& refused) {
  if (!is_answered_.exchange(true))
    as_responder(responder_).refuse_page(number_, refused);
}

} // namespace caucus
