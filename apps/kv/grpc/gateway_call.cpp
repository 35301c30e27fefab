#include "apps/kv/grpc/gateway_call.hpp"

#include "apps/kv/etcd/gateway.hpp"

#include <google/protobuf/util/json_util.h>

#include <atomic>

namespace kv {

namespace {

namespace protobuf = google::protobuf;

/// Copies a value or a list of values. Anything nested in it becomes an empty object, which the
/// parser refuses. A full copy would recurse as deeply as the client likes.
json shallow_copy(const json& value) {
  const auto plain = [](const json& item) { return item.is_structured() ? json::object() : item; };
  if (!value.is_array())
    return plain(value);
  auto list = json::array();
  for (const auto& item : value)
    list.push_back(plain(item));
  return list;
}

/// Removes the fields that the message doesn't have. The parser's option for that would also skip
/// unknown names of enum values, and so turn a misspelled permission into READ.
json known_fields(const json& object, const protobuf::Descriptor& type) {
  if (!object.is_object())
    return shallow_copy(object);
  auto known = json::object();
  for (int i = 0; i < type.field_count(); ++i) {
    const auto& field = *type.field(i);
    auto found = object.find(field.name());
    if (found == object.end())
      found = object.find(field.json_name());
    if (found != object.end())
      known[field.name()] = field.message_type() == nullptr
                              ? shallow_copy(*found)
                              : known_fields(*found, *field.message_type());
  }
  return known;
}

class gateway_call final : public rpc::call {
public:
  gateway_call(caucus::http::exchange_ptr exchange, const etcd_service::method& called,
               std::string request)
    : exchange_{std::move(exchange)},
      called_{called},
      name_{called.name},
      request_{std::move(request)} {}

  [[nodiscard]] const std::string& method() const noexcept override { return name_; }
  [[nodiscard]] std::string metadata(const std::string& name) const override {
    return std::string{exchange_->header("Grpc-Metadata-" + name)};
  }
  [[nodiscard]] bool is_from_gateway() const noexcept override { return true; }

  void read(reader on_message) override { on_message(std::exchange(request_, std::nullopt)); }
  size_t write(std::string message) override {
    has_begun_ = true;
    return exchange_->write(R"({"result":)" + to_json(message) + "}\n");
  }
  [[nodiscard]] size_t unsent_bytes() const override { return exchange_->waiting_bytes(); }
  void cancel() override { exchange_->abort(); }
  void answer(std::string message) override {
    if (called_.type == etcd_service::call_type::unary)
      return exchange_->answer({.body = to_json(message)});
    write(std::move(message));
    exchange_->end();
  }
  void finish(int code, std::string_view text) override {
    const api_error error{code, text};
    if (code != 0 && !has_begun_)
      return exchange_->answer(error_response(error));
    if (code != 0)
      exchange_->write(error_stream_line(error));
    exchange_->end();
  }
  void on_progress(std::function<void()> callback) override {
    exchange_->on_progress(std::move(callback));
  }
  [[nodiscard]] bool is_over() const override { return exchange_->is_over(); }

private:
  [[nodiscard]] std::string to_json(const std::string& bytes) const {
    const std::unique_ptr<protobuf::Message> response{called_.response->New()};
    protobuf::util::JsonPrintOptions options;
    options.preserve_proto_field_names = true;
    std::string text;
    if (!response->ParseFromString(bytes)
        || !protobuf::util::MessageToJsonString(*response, &text, options).ok())
      return to_json_text({{"error", "caucus-kv: the response has text that isn't UTF-8"}});
    if (called_.path != "cluster/member/list")
      return text;
    // Released versions have sent this list even while it is empty.
    auto list = json::parse(text);
    if (const auto members = list.find("members"); members != list.end())
      for (auto& member : *members)
        member.emplace("clientURLs", json::array());
    return to_json_text(list);
  }

  const caucus::http::exchange_ptr exchange_;
  const etcd_service::method& called_;
  const std::string name_;
  std::optional<std::string> request_;
  std::atomic<bool> has_begun_{false};
};

} // namespace

rpc::call_ptr make_gateway_call(const caucus::http::exchange_ptr& exchange,
                                const etcd_service::method& method, const json& body) {
  const std::unique_ptr<protobuf::Message> request{method.request->New()};
  const auto known =
    body.is_null() ? json::object() : known_fields(body, *request->GetDescriptor());
  const auto status = protobuf::util::JsonStringToMessage(to_json_text(known), request.get());
  if (!check_parsed(exchange,
                    status.ok() ? "" : "invalid request: " + std::string{status.message()}))
    return nullptr;
  return std::make_shared<gateway_call>(exchange, method, request->SerializeAsString());
}

} // namespace kv
