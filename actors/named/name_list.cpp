#include "actors/named/name_list.hpp"

#include "actors/interfaces/error_words.hpp"
#include "actors/modules/states/commands.hpp"
#include "actors/named/named_handle.hpp"
#include "caucus/detail/sent_rows.hpp"
#include "caucus/named_actors.hpp"
#include "caucus/outcome_error.hpp"

#include <caf/event_based_actor.hpp>

namespace caucus {

namespace {

constexpr uint32_t listed_names_max = 1000;

using name_set = std::set<std::string>;

const handler_row& row_of_name_list() {
  static const auto row = [] {
    using signatures = signatures_of<name_list_actor, handlers::list>;
    auto made = handlers::rows_of_sent(static_cast<signatures*>(nullptr)).front();
    made.id = 0; // A request of Caucus itself.
    made.is_command = false;
    return made;
  }();
  return row;
}

/// One request, until all shards have answered.
struct name_listing {
  std::shared_ptr<kind_client> kind;
  name_page page;
  std::function<void(const result<name_set>&)> done;
  name_set found{};
  size_t missing = 0;

  void finish(const result<name_set>& x) {
    if (done)
      std::exchange(done, nullptr)(x);
  }
};

void gather_names(caf::event_based_actor* self, const std::shared_ptr<name_listing>& x) {
  const auto prefix = head_of(commands::list_names);
  const auto hashes = x->kind->hashes_of_shards();
  x->missing = hashes.size();
  for (const auto hash : hashes) {
    const auto shard = named_handle::make(x->kind, {prefix, hash, {}, &row_of_name_list()});
    self
      ->request(caf::actor_cast<caf::actor>(shard), caf::infinite, caf::get_atom{}, x->page.prefix,
                x->page.after, x->page.limit)
      .then(
        [x](name_set& names) {
          x->found.merge(names);
          while (x->found.size() > x->page.limit)
            x->found.erase(std::prev(x->found.end()));
          if (--x->missing == 0)
            x->finish(std::move(x->found));
        },
        // A page without one shard's names would say that they don't exist.
        [x](const caf::error& why) { x->finish(to_error(why, errc::stopping)); });
  }
}

class name_list final : public mailboxless_actor {
public:
  name_list(caf::actor_config& config, std::shared_ptr<kind_client> kind)
    : mailboxless_actor{config}, kind_{std::move(kind)} {}

  const char* name() const override { return "name_list"; }

private:
  void handle(caf::mailbox_element_ptr request, spelling::run_queue* /*host*/) override {
    const auto& content = request->content();
    if (!row_of_name_list().matches(content))
      return refuse_with(*request, caf::make_error(caf::sec::unexpected_message));
    const auto limit = content.get_as<uint32_t>(3);
    if (limit == 0 || limit > listed_names_max)
      return refuse_with(
        *request, make_response_error(errc::invalid_proposal, "a page has 1 to 1,000 names"));
    list_names(kind_, {content.get_as<std::string>(1), content.get_as<std::string>(2), limit},
               [reply = reply_address::of(*request, ctrl())](const result<name_set>& x) mutable {
                 reply.deliver(
                   x ? caf::make_message(*x)
                     : caf::make_message(make_response_error(x.reason().code, x.reason().what)));
               });
  }

  const std::shared_ptr<kind_client> kind_;
};

} // namespace

void list_names(const std::shared_ptr<kind_client>& kind, name_page page,
                std::function<void(const result<name_set>&)> done) {
  const auto listing =
    std::make_shared<name_listing>(name_listing{kind, std::move(page), std::move(done)});
  kind->when_ready([listing](const result<void>& ready) {
    if (ready)
      listing->kind->system().spawn(gather_names, listing);
    else
      listing->finish(ready.reason());
  });
}

caf::strong_actor_ptr make_name_list(const std::shared_ptr<kind_client>& kind) {
  return make_unscheduled<name_list>(kind->system(), kind);
}

} // namespace caucus
