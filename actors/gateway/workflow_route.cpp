// /v1/kinds/KIND/workflow: what operators see of one workflow, and their orders.

#include "actors/call/envelope.hpp"
#include "actors/call/written_error.hpp"
#include "actors/data/data_model.hpp"
#include "actors/gateway/kind_request.hpp"
#include "actors/json/parse.hpp"
#include "actors/named/named_handle.hpp"
#include "actors/shards/shard_names.hpp"
#include "actors/shards/workflow_orders.hpp"

namespace caucus::gateway {

namespace {

workflows::order read_order(const kind_request& request) {
  using workflows::action_names;
  request.allow_parameters({"name", "action", "step", "force"});
  const auto* action = std::ranges::find(action_names, request.find("action").value_or(""));
  if (action == action_names.end())
    throw refused_request{"'action' must be cancel, resume, dismiss, retry, fail or succeed"};
  const auto step = request.number("step", 0);
  workflows::order given{static_cast<workflows::order_action>(action - action_names.begin()),
                         static_cast<uint32_t>(step), request.find("force") == "true"};
  if (step != given.step || given.concerns_step() == (step == 0))
    throw refused_request{
      "retry, fail and succeed need a step's number, and the other actions take none"};
  if (given.action == workflows::order_action::retry && !given.is_forced)
    throw refused_request{"a retry can execute the step a second time, unless its service still "
                          "knows the key; find out what has happened, and add --force"};
  if (given.action == workflows::order_action::succeed) {
    given.result = request.exchange->asked().body;
    if (const auto json = json_codec::parse(given.result); !json)
      throw refused_request{"the step's result is refused: " + json.reason().what};
  }
  return given;
}

void answer_operator(const kind_request& request, bool is_order, const outcome& x) {
  if (x.kind != outcome_kind::committed)
    return request.exchange->answer(to_response(failure_of(x, is_order)));
  const auto rest = x.reply.view().substr(1);
  if (x.reply.view().front() != 0)
    return request.refuse(read_written_error(rest).reason);
  request.exchange->answer(to_response(std::string{is_order ? R"({"is_accepted":true})" : rest}));
}

} // namespace

void serve_workflow(const kind_request& request) {
  if (!is_workflow(*request.table))
    throw refused_request{"the actors of this kind aren't workflows"};
  const auto name = request.find("name").value_or("");
  if (const auto valid = check_actor_name(name); !valid)
    throw refused_request{valid.reason().what};
  const bool is_order = request.exchange->asked().method == "POST";
  if (!is_order)
    request.allow_parameters({"name", "first_event"});
  const auto* row = request.table->find(
    handlers::hash_of(is_order ? workflows::order_message : workflows::report_message));
  const auto arguments = is_order ? messaging::encode(read_order(request))
                                  : messaging::encode(request.number("first_event", UINT64_MAX));
  find_named_target(request.kind, named_prefix(name), hash_actor_name(name),
                    [request, row, arguments](const result<actor_target>& target) {
                      if (!target)
                        return request.exchange->answer(to_response(failure_of(target.reason())));
                      target->group().submit(
                        *row, target->request(row->id, arguments),
                        std::bind_front(answer_operator, request, row->is_command));
                    });
}

} // namespace caucus::gateway
