#include "actors/classes/definition.hpp"
#include "caucus/detail/classes/kind_requests.hpp"

namespace caucus::classes {

namespace {

struct message_uses {
  std::mutex mutex; ///< A library that is loaded later registers its own.
  std::vector<message_use> all;
};

message_uses& registered_uses() {
  static message_uses uses;
  return uses;
}

const message_definition* find_definition(const message_use& use) {
  for (const auto& message : use.actor().messages)
    if (message.thunks->key == use.key)
      return &message;
  return nullptr;
}

std::string describe_undefined(const message_use& use) {
  constexpr std::string_view label = "Member = ";
  std::string_view member{use.spelling()};
  if (const auto start = member.find(label); start != std::string_view::npos)
    member.remove_prefix(start + label.size());
  return std::string{member.substr(0, member.rfind(']'))}
         + " is used as a message, but its class's define has no "
         + (use.actor().model.workflow ? "signal" : "message") + "<> for it";
}

const message_definition& require_definition(const message_use& use) {
  const auto* message = find_definition(use);
  if (message == nullptr)
    throw std::logic_error{describe_undefined(use)};
  return *message;
}

std::string find_mistake_in_records(const definition& actor) {
  record_search search;
  type_versions unused;
  writer::list_types_of(actor.state_type, unused);
  for (const auto& message : actor.messages)
    writer::list_types_of(std::pair{message.arguments, message.result}, unused);
  for (const auto* record : std::span{search.found}.subspan(1)) // The first one is the state.
    if (!record->model.collections.empty())
      return "'" + record->name
             + "' has collections, so it can't be a field, an argument or a result";
  std::map<std::string_view, const definition*> by_name;
  for (const auto* record : search.found) {
    if (!record->mistake.empty())
      return record->mistake;
    if (by_name.emplace(record->stored_name, record).first->second != record)
      return "two of its types have the name '" + record->stored_name + "'";
  }
  return {};
}

/// Otherwise replicas store other bytes before a switch, and disagree on a call's limits.
std::string find_unwritable_element(const definition& actor) {
  record_search search;
  type_versions unused;
  for (const auto& field : actor.model.collections)
    writer::list_types_of(value_list{{&field.thunks->value, 1}}, unused);
  for (const auto* record : search.found)
    for (const auto& field : record->fields)
      if (field.thunks.write == nullptr)
        return "'" + record->name
               + "' is stored in a collection, so its removed<> needs the second function, which "
                 "gives the old value";
  return {};
}

std::string find_mistake_in_class(const definition& actor) {
  if (actor.state.make == nullptr)
    return "an actor's define must take a caucus::kind, not caucus::fields";
  if (auto mistake = find_mistake_in_records(actor); !mistake.empty())
    return mistake;
  if (auto mistake = find_unwritable_element(actor); !mistake.empty())
    return mistake;
  std::set<std::string> signatures;
  for (const auto& message : actor.messages)
    if (!signatures.insert(message.signature()).second)
      return "two of its messages are " + message.signature() + ": give each a name of its own";
  for (const auto& message : actor.messages) {
    const auto* query = message.rule_query;
    if (query != nullptr && &query->actor() != &actor)
      return "the rule of '" + message.name + "' is a member function of another class";
    if (query != nullptr && find_definition(*query) == nullptr)
      return describe_undefined(*query);
  }
  return {};
}

/// The receiver's class needn't be offered by this program.
std::string find_mistake_in_uses() {
  auto& uses = registered_uses();
  const std::lock_guard guard{uses.mutex};
  std::set<const definition*> receivers;
  for (const auto& use : uses.all) {
    if (receivers.insert(&use.actor()).second)
      if (const auto mistake = find_mistake_in_class(use.actor()); !mistake.empty())
        return "the receiver '" + use.actor().name + "': " + mistake;
    if (find_definition(use) == nullptr)
      return describe_undefined(use);
  }
  return {};
}

} // namespace

const std::string& name_of(const definition& actor) { return actor.name; }
const kind_options& options_of(const definition& actor) { return actor.options; }

std::string message_definition::signature() const {
  if (!stored_signature.empty())
    return stored_signature;
  auto text = name;
  for (const auto* type : arguments.types)
    text.append(text.size() == name.size() ? "(" : ", ").append(type->name());
  return arguments.types.empty() ? text : text + ")";
}

bool register_use(const message_use& use) {
  auto& uses = registered_uses();
  const std::lock_guard guard{uses.mutex};
  uses.all.push_back(use);
  return true;
}

message_name find_message(const message_use& use) {
  const auto signature = require_definition(use).signature();
  return {&use.actor(), signature, handlers::hash_of(signature)};
}

std::string describe_message(const message_use& use, type_versions& types) {
  const auto& message = require_definition(use);
  writer::list_types_of(message.arguments, types);
  return message.signature();
}

std::string find_mistake(const definition& actor) {
  const auto own = find_mistake_in_class(actor);
  return own.empty() ? find_mistake_in_uses() : own;
}

uint32_t find_index(const definition& actor, const char* member) {
  for (const auto& index : actor.model.indexes)
    if (index.thunks->member == member)
      return index.id;
  throw std::logic_error{"the define of '" + actor.name
                         + "' has no index<> for the member that is searched"};
}

} // namespace caucus::classes
