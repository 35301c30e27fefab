#include "actors/modules/common/handler_run.hpp"

#include "actors/call/visitor.hpp"
#include "actors/call/written_error.hpp"
#include "actors/modules/common/hashing_sink.hpp"
#include "actors/outcomes/handler_watch.hpp"
#include "actors/workers/thrown.hpp"
#include "caucus/named_actors.hpp"

#include <new>

namespace caucus::modules {

std::string run_handler(const upgrades::version_terms* terms, const invocation& x, void* state,
                        effects& asked) {
  std::string result;
  handlers::encoded_sender sender{x.visitor, x.origin};
  sender.is_seeded = x.seed != 0;
  asked.set_sender(&sender);
  x.row->run(state, asked, x.arguments, result);
  if (result.front() != 0
      && (terms == nullptr || !terms->scope.undoes_refusals)) // The old program writes no code.
    result.resize(result.size()
                  - read_written_error(std::string_view{result}.substr(1)).refusal_bytes);
  return result;
}

void require_fitting_answer(const invocation& x, std::string_view reply) {
  if (x.origin == nullptr || is_step(*x.origin) || !reply.starts_with('\0'))
    return;
  const auto& answer = x.origin->message.on_result;
  if (const auto bytes = answer.arguments.size() + reply.size() - 1;
      !answer.name.empty() && bytes > actor_message_bytes_max)
    throw std::length_error{"the answer would have " + std::to_string(bytes)
                            + " bytes, and one between actors has at most "
                            + std::to_string(actor_message_bytes_max)};
}

std::string result_of_thrown(const handler_row& row) {
  try {
    throw;
  } catch (const unreadable_command&) {
    throw;
  } catch (const std::bad_alloc&) {
    throw;
  } catch (const disk_failure&) {
    throw;
  } catch (const call_deferred&) {
    throw;
  } catch (const outcomes::run_abandoned&) {
    throw;
  } catch (...) {
    std::string result;
    handlers::write_error(
      caf::make_error(caf::sec::runtime_error, row.name + " threw: " + describe_thrown()), result);
    return result;
  }
}

void throw_missing_command(const handler_row* row) {
  throw unreadable_command{"this program has no handler for a command in the log"
                           + (row ? ": " + row->name + " is a query here" : std::string{})};
}

uint64_t state_format(const machine_context& context) {
  std::string outline;
  return context.program.state.outline(outline, context.type_limits()) ? 0 : hash_of_bytes(outline);
}

} // namespace caucus::modules
