#include "apps/kv/grpc/json_mapping.hpp"

#include "apps/kv/protocol/api_error.hpp"
#include "apps/kv/store/request_check.hpp"
#include "apps/serving/whole_number.hpp"
#include "base/base64.hpp"

#include <google/protobuf/io/coded_stream.h>

#include <array>
#include <cmath>
#include <utility>

namespace kv {

// Each nested transaction uses up one operation, so only a raised limit would allow more.
const int message_depth_max = 2 * (operations_max + 1);

namespace {

using google::protobuf::FieldDescriptor;

// A field's tag has its number above these bits, and within them whether a length follows.
constexpr int tag_type_bits = 3;
constexpr uint32_t tag_has_length = 2;

uint32_t tag_of(const FieldDescriptor& field) {
  return static_cast<uint32_t>(field.number()) << tag_type_bits;
}

void append_varint(std::string& message, uint64_t number) {
  constexpr size_t varint_bytes_max = 10;
  std::array<uint8_t, varint_bytes_max> bytes{};
  message.append(bytes.data(), google::protobuf::io::CodedOutputStream::WriteVarint64ToArray(
                                 number, bytes.data()));
}

template <class Number>
std::optional<uint64_t> read_number(const json& item) {
  const auto if_it_fits = [](auto number) {
    return std::in_range<Number>(number) ? std::optional<uint64_t>{number} : std::nullopt;
  };
  // Accepts 5.0, but nothing above 2^53, where doubles are inexact.
  const auto is_whole = [](double x) { return std::trunc(x) == x && std::abs(x) <= 0x1p53; };
  if (item.is_number_unsigned())
    return if_it_fits(item.get<uint64_t>());
  if (item.is_number_integer() || (item.is_number() && is_whole(item.get<double>())))
    return if_it_fits(item.get<int64_t>());
  const auto* text = item.get_ptr<const std::string*>();
  const auto number = text != nullptr ? serving::parse_whole_number<Number>(*text) : std::nullopt;
  return number ? if_it_fits(*number) : std::nullopt;
}

std::optional<uint64_t> read_enum(const json& item, const google::protobuf::EnumDescriptor& type) {
  // In a list, null stands for the first value.
  const auto number = item.is_null() ? 0 : read_number<int32_t>(item);
  const auto* value = number             ? type.FindValueByNumber(static_cast<int>(*number))
                      : item.is_string() ? type.FindValueByName(item.get<std::string>())
                                         : nullptr;
  return value != nullptr ? std::optional<uint64_t>{value->number()} : std::nullopt;
}

/// Any value stands for a message without fields, as in `"progress_request": true`.
bool can_be_message(const json& item, const google::protobuf::Descriptor& type) {
  return item.is_object() || type.field_count() == 0;
}

class message_writer {
public:
  message_writer(std::string& error, int depth) : error_{error}, depth_{depth} {}

  std::string write(const json& object, const google::protobuf::Descriptor& type) {
    const FieldDescriptor* chosen = nullptr; // No message has more than one `oneof`.
    for (int i = 0; i < type.field_count() && error_.empty(); ++i) {
      const auto& field = *type.field(i);
      auto found = object.find(field.name());
      if (found == object.end())
        found = object.find(field.json_name());
      if (found == object.end() || found->is_null())
        continue;
      if (field.containing_oneof() != nullptr && std::exchange(chosen, &field) != nullptr)
        refuse(field, "no other " + field.containing_oneof()->name() + " beside it");
      else if (!field.is_repeated())
        add(field, *found);
      else if (!found->is_array())
        refuse(field, "a list");
      else
        for (const auto& item : *found)
          add(field, item);
    }
    return std::move(message_);
  }

private:
  void add(const FieldDescriptor& field, const json& item) {
    const auto* text = item.get_ptr<const std::string*>();
    switch (field.type()) {
      case FieldDescriptor::TYPE_MESSAGE: return add_message(field, item);
      case FieldDescriptor::TYPE_STRING:
        return text != nullptr ? add_bytes(field, *text) : refuse(field, "a string");
      case FieldDescriptor::TYPE_BYTES: {
        const auto bytes = text != nullptr ? caucus::from_base64(*text) : std::nullopt;
        return bytes ? add_bytes(field, *bytes) : refuse(field, "base64");
      }
      case FieldDescriptor::TYPE_BOOL:
        return add_number(
          field, item.is_boolean() ? std::optional<uint64_t>{item.get<bool>()} : std::nullopt,
          "true or false");
      case FieldDescriptor::TYPE_ENUM:
        return add_number(field, read_enum(item, *field.enum_type()),
                          "one of the names that the API has for it");
      case FieldDescriptor::TYPE_INT64:
        return add_number(field, read_number<int64_t>(item), "a whole number of 64 bits");
      default: return add_number(field, read_number<uint64_t>(item), "a whole number from 0");
    }
  }

  void add_message(const FieldDescriptor& field, const json& item) {
    if (!can_be_message(item, *field.message_type()))
      refuse(field, "an object");
    else if (depth_ == message_depth_max)
      error_ = to_api_error(store_error::too_many_operations).text;
    else
      add_bytes(field, message_writer{error_, depth_ + 1}.write(item, *field.message_type()));
  }

  void add_bytes(const FieldDescriptor& field, std::string_view bytes) {
    append_varint(message_, tag_of(field) | tag_has_length);
    append_varint(message_, bytes.size());
    message_ += bytes;
  }

  void add_number(const FieldDescriptor& field, std::optional<uint64_t> number,
                  const char* expected) {
    if (!number)
      return refuse(field, expected);
    append_varint(message_, tag_of(field));
    append_varint(message_, *number);
  }

  void refuse(const FieldDescriptor& field, const std::string& expected) {
    if (error_.empty())
      error_ = "field " + field.name() + ": expected " + expected;
  }

  std::string& error_;
  const int depth_;
  std::string message_;
};

/// `bytes` is the value of a field that has a length, and `number` that of any other.
void append_value(std::string& text, const FieldDescriptor& field, uint64_t number,
                  std::string_view bytes) {
  switch (field.type()) {
    case FieldDescriptor::TYPE_MESSAGE: return append_as_json(text, bytes, *field.message_type());
    case FieldDescriptor::TYPE_STRING: text += to_json_text(bytes); return;
    case FieldDescriptor::TYPE_BOOL: text += number != 0 ? "true" : "false"; return;
    case FieldDescriptor::TYPE_UINT32: text += std::to_string(number); return;
    default: break;
  }
  text += '"';
  if (field.type() == FieldDescriptor::TYPE_BYTES)
    caucus::append_base64(text, bytes);
  else if (field.type() == FieldDescriptor::TYPE_INT64)
    text += std::to_string(static_cast<int64_t>(number));
  else if (field.type() != FieldDescriptor::TYPE_ENUM)
    text += std::to_string(number);
  else if (const auto* value = field.enum_type()->FindValueByNumber(static_cast<int>(number)))
    text += value->name();
  text += '"';
}

} // namespace

std::string json_to_message(const json& object, const google::protobuf::Descriptor& type,
                            std::string& error) {
  if (!can_be_message(object, type) && !object.is_null() && error.empty())
    error = "expected a JSON object";
  return message_writer{error, 0}.write(object, type);
}

void append_as_json(std::string& text, std::string_view message,
                    const google::protobuf::Descriptor& type) {
  google::protobuf::io::CodedInputStream input{reinterpret_cast<const uint8_t*>(message.data()),
                                               static_cast<int>(message.size())};
  const FieldDescriptor* previous = nullptr; // The items of a list follow each other.
  const auto end_list = [&] { text += previous != nullptr && previous->is_repeated() ? "]" : ""; };
  text += '{';
  uint64_t number = 0;
  for (auto tag = input.ReadTag(); tag != 0 && input.ReadVarint64(&number); tag = input.ReadTag()) {
    const auto bytes = message.substr(static_cast<size_t>(input.CurrentPosition()),
                                      (tag & tag_has_length) != 0 ? number : 0);
    input.Skip(static_cast<int>(bytes.size()));
    const auto* field = type.FindFieldByNumber(static_cast<int>(tag >> tag_type_bits));
    if (field == nullptr)
      continue;
    if (field == previous) {
      text += ',';
    } else {
      end_list();
      text += std::exchange(previous, field) != nullptr ? ",\"" : "\"";
      text += field->name();
      text += field->is_repeated() ? "\":[" : "\":";
    }
    append_value(text, *field, number, bytes);
  }
  end_list();
  text += '}';
}

} // namespace kv
