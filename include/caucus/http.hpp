#pragma once

// What a program's own pages on its node's port are made of: `node::serve_http` mounts a handler.
//
//     using caucus::http::exchange_ptr;
//     node.serve_http("/hello", [](const exchange_ptr& x) {
//       x->answer({.type = "text/plain", .body = "hello\n"});
//     });
//
// A node runs one handler at a time, so a handler must not wait for anything. It keeps the exchange
// instead and answers later, from any thread or actor:
//
//     void count(caf::event_based_actor* self, const counter_actor& counter, exchange_ptr x) {
//       self->request(counter, caf::infinite, get_atom_v).then([x](int64_t n) {
//         x->answer({.body = std::to_string(n)});
//       });
//     }
//
//     node.serve_http("/count", [&system, counter](const exchange_ptr& x) {
//       system.spawn(count, counter, x);
//     });

#include "caucus/page_access.hpp"
#include "transport/http/exchange.hpp"
#include "transport/http/message.hpp"
#include "transport/http/percent.hpp"
