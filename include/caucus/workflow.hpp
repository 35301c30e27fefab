#pragma once

// A function that survives crashes (docs/reference/workflows.md). Includes nothing of CAF.
//
//     struct transfer {
//       void run(caucus::steps& step, std::string from, std::string to) {
//         step.ask<&account::withdraw>(from, 100).undo<&account::deposit>(100).wait();
//         step.ask<&account::deposit>(to, 100).wait();
//       }
//
//       static void define(caucus::workflow_kind<transfer>& kind) { kind.name("transfer"); }
//     };

#include "caucus/actor.hpp"
#include "caucus/detail/workflows/no_coroutines.hpp"
#include "caucus/steps.hpp"

namespace caucus {

// The messages of every workflow, besides `&Workflow::run`, which starts it and waits for its
// result.

/// Takes the arguments of `run`, and doesn't wait.
template <class Workflow>
inline constexpr auto workflow_start = &classes::shape_of<&Workflow::run>::start::object;
/// Waits for the result of a workflow that has been started.
template <class Workflow>
inline constexpr auto workflow_result = &classes::shape_of<&Workflow::run>::read_result::object;
template <class Workflow>
inline constexpr auto workflow_status = &workflows::standard_message<
  workflows::standard::status,
  classes::function_shape<Workflow, false, reply<std::string>>>::object;
/// Asks for a cancellation. The result says whether it came in time.
template <class Workflow>
inline constexpr auto workflow_cancel =
  &workflows::standard_message<workflows::standard::cancel,
                               classes::function_shape<Workflow, true, reply<void>>>::object;

/// Who may send one of a workflow's messages over HTTP.
class workflow_access : public access_options<workflow_access> {
public:
  using access_options::access_options;

  /// The user who has started the workflow.
  workflow_access& allow_starter() {
    workflows::allow_starter(made_, target_.position);
    return chain();
  }
};

/// Describes a workflow, in its class's `static void define(caucus::workflow_kind<T>&)`.
template <class T>
class workflow_kind {
public:
  /// Required: the name of the kind.
  workflow_kind& name(std::string_view text) {
    made_.set_name(text);
    return *this;
  }
  /// The names that HTTP callers use for the arguments of `run`.
  template <class... Names>
  workflow_kind& arguments(const Names&... names) {
    static_assert(sizeof...(Names) == classes::arguments_of<&T::run>::size,
                  "caucus: give a name to each parameter of run after the steps");
    workflows::name_arguments(made_, {names...});
    return *this;
  }
  /// How long a finished workflow keeps its name and its result: at least
  /// `idempotency-key-timeout-ms`.
  template <class Rep, class Period>
  workflow_kind& keep_for(std::chrono::duration<Rep, Period> time) {
    workflows::set_retention(made_, handlers::clamp_delay(time));
    return *this;
  }
  /// What `steps::version` says in workflows that begin after the switch to this program.
  workflow_kind& version(uint32_t number) {
    made_.set_version(number);
    return *this;
  }
  /// As in `kind_options`.
  workflow_kind& shards(uint32_t count) {
    made_.set_shards(count);
    return *this;
  }
  workflow_kind& replicas(uint32_t count) {
    made_.set_replicas(count);
    return *this;
  }

  /// A second name is that of the value, for HTTP callers.
  template <auto Signal, class... Name>
  workflow_access signal(std::string_view signal_name, const Name&... value_name) {
    size_t position = 0;
    if constexpr (workflows::check_signal<Signal>()) {
      static_assert(sizeof...(Name) <= classes::arguments_of<Signal>::size,
                    "caucus: after the signal's name, only its value can have one");
      position = workflows::add_signal(made_, signal_name, {value_name...}, *types_of<Signal>);
    }
    return {made_, {position}};
  }

  // Each of these messages is closed to HTTP until it has `expose` or a rule.
  [[nodiscard]] workflow_access run() { return access_to(workflows::standard::run); }
  [[nodiscard]] workflow_access start() { return access_to(workflows::standard::start); }
  [[nodiscard]] workflow_access result() { return access_to(workflows::standard::result); }
  [[nodiscard]] workflow_access status() { return access_to(workflows::standard::status); }
  [[nodiscard]] workflow_access cancel() { return access_to(workflows::standard::cancel); }
  /// The index `starter`, whose key is the subject of the user who has started a workflow.
  [[nodiscard]] index_options search_by_starter() { return {made_, {0, true}}; }

private:
  template <class>
  friend const classes::definition& classes::definition_of();

  template <auto Message>
  static constexpr auto types_of = &workflows::message_types<Message>::thunks;

  workflow_access access_to(workflows::standard message) {
    return {made_, {static_cast<size_t>(message)}};
  }

  static const classes::definition& make_definition() {
    constexpr bool has_run = requires { typename classes::shape_of<&T::run>::start; };
    static_assert(has_run, "caucus: a workflow needs one member function 'Result "
                           "run(caucus::steps&, ...)' that isn't static");
    workflow_kind argument;
    if constexpr (has_run)
      workflows::begin_definition(argument.made_, workflows::entry<T>::create,
                                  {types_of<&T::run>, types_of<workflow_start<T>>,
                                   types_of<workflow_result<T>>, types_of<workflow_status<T>>,
                                   types_of<workflow_cancel<T>>});
    classes::run_define<T>(argument.made_, argument);
    return argument.made_.finish();
  }

  classes::builder made_{typeid(T)};
};

} // namespace caucus
