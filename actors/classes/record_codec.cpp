// The fields of a type with `define`, in the bytes that `caucus::versioned` gives them.

#include "actors/classes/definition.hpp"

namespace caucus::classes {

namespace {

codec_error describe_fields(writer& to, const definition& type, void* object) {
  auto& layout = *to.layout();
  if (type.is_versioned)
    layout.begin_versioned(type.stored_name.c_str(), 1, type.type_version);
  for (const auto& field : type.fields) {
    layout.begin_field(field.name, field.first_version, field.end_version);
    const auto* removed = field.thunks.removed_type;
    if (const auto failed =
          removed != nullptr ? removed->copy(nullptr, &to) : field.thunks.write(to, object))
      return failed;
    layout.end();
  }
  if (type.is_versioned)
    layout.end();
  return {};
}

/// The group's version of the type, unless that has a removed field which this program can't write.
uint32_t version_to_write(const writer& to, const definition& type) {
  const auto limit = to.version_limit(type.stored_name.c_str(), type.type_version);
  const auto is_unwritable = [limit](const field_definition& field) {
    return field.is_in(limit) && field.thunks.write == nullptr;
  };
  return limit == type.type_version || std::ranges::any_of(type.fields, is_unwritable)
           ? type.type_version
           : limit;
}

template <auto Function, class Archive>
codec_error visit_version(Archive& archive, const definition& type, void* object,
                          uint32_t version) {
  for (const auto& field : type.fields)
    if (field.is_in(version))
      if (const auto failed = (field.thunks.*Function)(archive, object))
        return failed;
  return {};
}

template <auto Function, class Archive>
codec_error visit_by_name(Archive& archive, const definition& type, void* object,
                          uint32_t version) {
  for (const auto& field : type.fields)
    if (const auto visit = field.thunks.*Function; visit != nullptr && field.is_in(version))
      if (const auto failed = visit(archive, object, field.name, field.first_version == 1))
        return failed;
  return {};
}

} // namespace

codec_error visit_fields(writer& to, const definition& type, void* object) {
  if (record_search::current != nullptr) [[unlikely]]
    record_search::current->found.push_back(&type);
  if (to.layout() != nullptr) [[unlikely]]
    return describe_fields(to, type, object);
  const auto version = version_to_write(to, type);
  if (type.is_versioned) {
    to.on_version(type.stored_name.c_str(), version);
    to(version);
  }
  return visit_version<&field_thunks::write>(to, type, object, version);
}

codec_error visit_fields(reader& from, const definition& type, void* object) {
  uint32_t version = 1;
  if (type.is_versioned) {
    if (const auto failed = from(version))
      return failed;
    from.on_version(type.stored_name.c_str(), version);
  }
  if (version == 0 || version > type.type_version)
    return {type.stored_name.c_str(), version, type.type_version};
  return visit_version<&field_thunks::read>(from, type, object, version);
}

codec_error visit_fields(json_writer& to, const definition& type, void* object) {
  return visit_by_name<&field_thunks::write_json>(
    to, type, object, limited_version(to.limits(), type.stored_name.c_str(), type.type_version));
}

codec_error visit_fields(json_reader& from, const definition& type, void* object) {
  return visit_by_name<&field_thunks::read_json>(from, type, object, type.type_version);
}

void throw_out_of_range() {
  throw std::out_of_range{"an integer argument is outside the range of the message's parameter"};
}

void dialect::sort(std::vector<std::string>& texts) { std::ranges::sort(texts); }

codec_error value_list::copy(reader* from, writer* to) const {
  for (const auto* type : types)
    if (const auto failed = type->copy(from, to))
      return failed;
  return {};
}

std::string to_string(const codec_error& failed) {
  std::string text = failed ? failed.what : "";
  if (failed.newest_version != 0)
    text += " of version " + std::to_string(failed.unknown_version)
            + ", and this program knows up to " + std::to_string(failed.newest_version);
  return text;
}

} // namespace caucus::classes
