#include "actors/classes/definition.hpp"
#include "actors/workers/thrown.hpp"

#include <cxxabi.h>
#include <list>

namespace caucus::classes {

namespace {

constexpr size_t message_name_bytes_max = 200;

definition& new_definition(const std::type_info& type) {
  // Never destroyed, because threads of a node may use them while the program exits.
  static auto& all = *new std::list<definition>;
  static std::mutex mutex;
  const std::lock_guard guard{mutex};
  auto& made = all.emplace_back();
  made.type = &type;
  return made;
}

std::string demangle(const std::type_info& type) {
  const std::unique_ptr<char, void (*)(void*)> name{
    abi::__cxa_demangle(type.name(), nullptr, nullptr, nullptr), std::free};
  return name ? name.get() : type.name();
}

/// The name is a part of a URL's path, and of a signature.
bool is_message_name(std::string_view name) {
  const auto is_allowed = [](unsigned char x) {
    return x < 0x80 && (std::isalnum(x) != 0 || x == '_' || x == '-' || x == ' ');
  };
  return !name.empty() && name.size() <= message_name_bytes_max
         && std::ranges::all_of(name, is_allowed);
}

std::string describe_invalid_name(std::string_view name) {
  return "'" + std::string{name.substr(0, message_name_bytes_max)} + "', but a name has 1 to "
         + std::to_string(message_name_bytes_max) + " letters, digits, spaces, '_' and '-'";
}

exposure& access_to(definition& actor, entry_point target) {
  return target.is_index ? actor.model.indexes.at(target.position).access
                         : actor.messages.at(target.position).access;
}

} // namespace

size_t count_data_bytes(void* object, size_t size, void (*clear_padding)()) {
  const std::span bytes{static_cast<char*>(object), size};
  const std::string before{bytes.begin(), bytes.end()};
  std::ranges::fill(bytes, '\xff');
  clear_padding();
  const auto padding = static_cast<size_t>(std::ranges::count(bytes, '\0'));
  std::ranges::copy(before, bytes.begin());
  return size - padding;
}

builder::builder(const std::type_info& type) : made_{new_definition(type)} {}

void builder::note_mistake(const std::string& mistake) {
  if (made_.mistake.empty())
    made_.mistake = demangle(*made_.type) + "::define " + mistake;
}

void builder::note_exception() { note_mistake("threw: " + describe_thrown()); }

void builder::set_name(std::string_view name) { made_.name = name; }

void builder::set_stored_type(std::string_view name, uint32_t version) {
  made_.stored_name = name;
  made_.is_versioned = version != 0;
  made_.type_version = std::max(made_.type_version, version);
}

void builder::set_data_amount(size_t amount) { made_.data_amount = amount; }

void builder::add_member(const char* key, size_t amount) {
  if (!made_.member_amounts.emplace(key, amount).second)
    note_mistake("lists a data member twice");
}

void builder::add_field(std::string_view name, const field_thunks& thunks) {
  if (!name.empty() && std::ranges::count(made_.fields, name, &field_definition::name) != 0)
    note_mistake("has two fields with the name '" + std::string{name} + "'");
  made_.fields.push_back({std::string{name}, thunks});
}

void builder::set_field_versions(uint32_t first, uint32_t end) {
  if (made_.fields.empty())
    return note_mistake("calls since() before any field");
  if (first == 0 || first >= end)
    return note_mistake(
      "has a field without any version: they count from 1, and removed() needs first < end");
  made_.fields.back().first_version = first;
  made_.fields.back().end_version = end;
  made_.type_version = std::max(made_.type_version, end == layout_sink::no_end ? first : end);
}

void builder::set_state(const state_thunks& thunks) {
  made_.state = thunks;
  made_.state_type = {{&made_.state.value, 1}};
}

void builder::set_version(uint32_t version) { made_.settings.version = version; }
void builder::set_shards(uint32_t count) { made_.options.shards = count; }
void builder::set_replicas(uint32_t count) { made_.options.replicas = count; }
void builder::set_detached() { made_.settings.has_own_thread = true; }
void builder::set_rejects_on_throw() { made_.settings.thrown = on_throw::reject; }

size_t builder::add_message(std::string_view name,
                            std::initializer_list<std::string_view> argument_names,
                            const message_thunks& thunks) {
  const auto quoted = "'" + std::string{name.substr(0, message_name_bytes_max)} + "'";
  if (!is_message_name(name))
    note_mistake("has the message " + describe_invalid_name(name));
  for (const auto& other : made_.messages)
    if (other.thunks->key == thunks.key)
      note_mistake("gives the messages '" + other.name + "' and " + quoted
                   + " the same member function");
  made_.messages.push_back({.actor = &made_,
                            .name = std::string{name},
                            .argument_names = {argument_names.begin(), argument_names.end()},
                            .thunks = &thunks,
                            .arguments = {{thunks.arguments, thunks.argument_count}},
                            .result = {{&thunks.result, thunks.result != nullptr ? 1U : 0U}}});
  return made_.messages.size() - 1;
}

size_t builder::add_index(std::string_view name, const index_thunks& thunks) {
  if (!is_message_name(name))
    note_mistake("has the index " + describe_invalid_name(name));
  auto& indexes = made_.model.indexes;
  for (const auto& other : indexes)
    if (other.name == name || other.thunks->member == thunks.member)
      note_mistake("has a second index with the name or the member of '" + other.name + "'");
  indexes.push_back({std::string{name}, &thunks});
  set_index_version(indexes.size() - 1, 1);
  return indexes.size() - 1;
}

void builder::set_index_version(size_t index, uint32_t version) {
  auto& target = made_.model.indexes.at(index);
  auto signature = "index:" + target.name + ":" + std::to_string(version);
  for (const auto* part : std::span{target.thunks->parts, target.thunks->part_count})
    signature += ":" + part->name();
  if (version == 0)
    note_mistake("has an index with the version 0, but they count from 1");
  target.version = version;
  target.id = handlers::hash_of(signature);
}

void builder::expose(entry_point target) { access_to(made_, target).open_to_callers(); }

void builder::allow_everybody(entry_point target) {
  access_to(made_, target).open_by_rule().allows_everybody = true;
}

void builder::allow_users(entry_point target) {
  access_to(made_, target).open_by_rule().allows_users = true;
}

void builder::allow_owner(entry_point target) {
  if (target.is_index && !made_.model.indexes.at(target.position).thunks->parts[0]->is_text)
    note_mistake("calls allow_owner for an index whose key doesn't begin with a std::string");
  access_to(made_, target).open_by_rule().allows_owner = true;
}

void builder::allow_role(entry_point target, std::string_view role) {
  if (role.empty())
    note_mistake("allows a role without a name");
  access_to(made_, target).open_by_rule().roles.emplace_back(role);
}

void builder::allow_if(size_t message, const message_use& query) {
  auto& target = made_.messages.at(message);
  target.access.open_by_rule();
  if (std::exchange(target.rule_query, &query) != nullptr)
    note_mistake("calls allow_if twice for '" + target.name
                 + "': combine the conditions in one function");
}

void builder::add_refusal(size_t message, std::string_view code, uint16_t status) {
  auto& target = made_.messages.at(message);
  if (!target.thunks->can_refuse)
    note_mistake("says that '" + target.name + "' refuses, but it returns no caucus::reply");
  if (code.empty() || refusal{.status = status}.http_status() != status)
    note_mistake("needs a code, and a status from 400 to 499, for each refusal of '" + target.name
                 + "'");
  target.refusals.emplace(code, status);
}

void builder::set_signature(size_t message, std::string_view signature) {
  made_.messages.at(message).stored_signature = signature;
}

void builder::check_members() {
  size_t listed_amount = 0;
  for (const auto& [key, amount] : made_.member_amounts)
    listed_amount += amount;
  if (listed_amount >= made_.data_amount)
    return;
  std::string listed;
  for (const auto& field : made_.fields)
    if (!field.name.empty())
      listed.append(listed.empty() ? " besides " : ", ").append(field.name);
  note_mistake("leaves out a data member" + listed
               + ", whose value would be lost: list each with field<>, or with transient<> if it "
                 "needn't be stored");
}

void builder::list_collections() {
  made_.model.state_type = made_.stored_name;
  for (const auto& field : made_.fields) {
    if (field.thunks.collection == nullptr)
      continue;
    made_.model.collections.push_back({field.name, field.thunks.collection, field.first_version});
    // Otherwise this program would store the collection before the switch, unlike other replicas.
    for (const auto& other : made_.fields)
      if (other.thunks.write == nullptr && other.first_version < field.first_version)
        note_mistake(
          "adds the collection '" + field.name
          + "', so each older removed<> needs its second function, which gives the old value");
  }
}

const definition& builder::finish() {
  if (made_.name.empty()) {
    note_mistake("doesn't call name()");
    made_.name = "unnamed"; // A valid kind, so that an offer gets as far as reporting the mistake.
  }
  if (made_.stored_name.empty())
    made_.stored_name = made_.name;
  if (!made_.is_versioned && made_.type_version > 1)
    note_mistake("has fields with versions in a type that is stored without one");
  check_members();
  list_collections();
  return made_;
}

} // namespace caucus::classes
