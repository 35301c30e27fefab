#include "actors/clients/client_codec.hpp"
#include "actors/clients/client_tags.hpp"
#include "transport/msgpack_reader.hpp"

#include <algorithm>
#include <limits>

namespace caucus {

namespace {

/// Reads a msgpack body without copying its payloads. Errors are sticky: check `ok` after reading.
class body_reader {
public:
  body_reader(std::span<const std::byte> body, std::shared_ptr<const void> owner)
    : owner_{std::move(owner)}, in_{owner_ ? body : copy_body(body)} {}

  uint64_t number() { return in_.read_uint(); }
  bool flag() { return in_.read_bool(); }
  std::string text() { return std::string{in_.read_str()}; }
  size_t array() { return in_.read_array(); }
  void array_of(size_t fields) { is_valid_ &= array() == fields; }
  shared_bytes payload() {
    const auto bytes = in_.read_bin();
    return bytes.empty() ? shared_bytes{} : shared_bytes::window(owner_, bytes);
  }
  template <class T>
  void fill(T& value) {
    const auto read = number();
    value = static_cast<T>(read);
    is_valid_ &= read <= std::numeric_limits<T>::max();
  }
  /// Reads an enumerator, which must not exceed `last`.
  template <class T>
  T one_of(T last) {
    const auto read = number();
    is_valid_ &= read <= static_cast<uint64_t>(last);
    return static_cast<T>(read);
  }
  /// Also accepts the codes of newer releases, because a code's number implies its class.
  errc code() { return one_of(static_cast<errc>(UINT8_MAX)); }
  void require(bool holds) { is_valid_ &= holds; }

  [[nodiscard]] bool ok() const { return in_.ok() && is_valid_; }
  [[nodiscard]] bool is_complete() const { return ok() && in_.at_end(); }

private:
  std::span<const std::byte> copy_body(std::span<const std::byte> body) {
    auto copy = std::make_shared_for_overwrite<std::byte[]>(body.size());
    std::copy(body.begin(), body.end(), copy.get());
    const std::span<const std::byte> view{copy.get(), body.size()};
    owner_ = std::move(copy);
    return view;
  }

  std::shared_ptr<const void> owner_;
  transport::msgpack_reader in_;
  bool is_valid_ = true;
};

void read(body_reader& in, command& value) {
  in.array_of(command_fields);
  value.session = in.number();
  value.sequence = in.number();
  value.lowest_unanswered = in.number();
  value.timeout_ms = in.number();
  value.payload = in.payload();
}

void read(body_reader& in, shared_bytes& value) { value = in.payload(); }

void read(body_reader& in, uint32_t& value) { in.fill(value); }

void read(body_reader& in, std::string& value) { value = in.text(); }

void read(body_reader& in, outcome& decoded) {
  in.array_of(outcome_fields);
  decoded.kind = in.one_of(outcome_kind::unknown);
  decoded.reason = in.code();
  decoded.index = in.number();
  decoded.term = in.number();
  decoded.session = in.number();
  decoded.expected = in.number();
  decoded.leader = in.number();
  decoded.detail = in.text();
  decoded.reply = in.payload();
  if (decoded.kind != outcome_kind::committed && decoded.reason == errc::none)
    decoded.reason = errc::timeout; // Converting the outcome to an error requires a reason.
}

void read(body_reader& in, member_info& member) {
  in.array_of(member_fields);
  member.node = in.number();
  member.address = in.text();
  member.role = in.text();
  member.match = in.number();
  member.is_active = in.flag();
}

/// Grows the vector element by element, so that a forged count can't cause a huge allocation.
template <class T>
void read_all(body_reader& in, std::vector<T>& into, size_t count_max = SIZE_MAX) {
  const auto count = in.array();
  in.require(count <= count_max);
  while (in.ok() && into.size() < count)
    read(in, into.emplace_back());
}

template <class T>
void read_batch(body_reader& in, std::vector<T>& into) {
  read_all(in, into, batch_requests_max);
  in.require(!into.empty());
}

void read(body_reader& in, served_group& served) {
  read_all(in, served.handlers.commands);
  read_all(in, served.handlers.queries);
  served.handlers.request_bytes_max = in.number();
  served.frame_bytes_max = in.number();
  read_all(in, served.handlers.results);
  served.handlers.founding = in.number();
}

void read(body_reader& in, group_members& members) {
  members.node = in.number();
  members.term = in.number();
  members.is_member = in.flag();
  members.is_leader = in.flag();
  members.fault = in.text();
  members.configuration = in.number();
  members.is_joint = in.flag();
  members.leader = in.number();
  read_all(in, members.members);
}

/// Returns false if this release doesn't know the tag.
bool read_arguments(body_reader& in, client_request& request, request_tag tag, size_t arguments) {
  const auto expect_arguments = [&](size_t expected) { in.require(arguments == expected); };
  switch (tag) {
    case request_tag::handlers:
      expect_arguments(0);
      request.content = handlers_request{};
      return true;
    case request_tag::members:
      expect_arguments(0);
      request.content = members_request{};
      return true;
    case request_tag::open_session:
      expect_arguments(1);
      request.content = open_session{in.number()};
      return true;
    case request_tag::close_session:
      expect_arguments(1);
      request.content = close_session{in.number()};
      return true;
    case request_tag::commands:
      expect_arguments(1);
      read_batch(in, request.content.emplace<command_batch>().commands);
      return true;
    case request_tag::queries: {
      expect_arguments(4);
      auto& batch = request.content.emplace<query_batch>();
      batch.how = in.one_of(freshness::stale);
      batch.timeout_ms = in.number();
      batch.at_least = in.number();
      read_batch(in, batch.payloads);
      return true;
    }
    case request_tag::page: {
      expect_arguments(2);
      auto& page = request.content.emplace<page_request>();
      page.node = in.number();
      page.target = in.text();
      return true;
    }
  }
  request.content = unknown_request{static_cast<uint64_t>(tag)};
  return false;
}

void read_values(body_reader& in, client_answer& answer, answer_tag tag, size_t values) {
  const auto expect_values = [&](size_t expected) { in.require(values == expected); };
  switch (tag) {
    case answer_tag::refused: {
      expect_values(2);
      auto& content = answer.content.emplace<client_refusal>();
      content.code = in.code();
      content.reason = in.text();
      in.require(content.code != errc::none);
      return;
    }
    case answer_tag::handlers: {
      in.require(values == 6 || values == 7);
      auto& content = answer.content.emplace<served_group>();
      read(in, content);
      content.handlers.generation = values == 7 ? in.number() : 0;
      return;
    }
    case answer_tag::members:
      expect_values(9);
      return read(in, answer.content.emplace<group_members>());
    case answer_tag::outcome: expect_values(1); return read(in, answer.content.emplace<outcome>());
    case answer_tag::outcomes: {
      expect_values(2);
      auto& content = answer.content.emplace<batch_outcomes>();
      content.is_last = in.flag();
      return read_batch(in, content.outcomes);
    }
    case answer_tag::ended: {
      expect_values(3);
      auto& content = answer.content.emplace<replica_ended>();
      content.group = in.text();
      content.code = in.code();
      content.reason = in.text();
      return;
    }
    case answer_tag::page: {
      expect_values(2);
      auto& content = answer.content.emplace<page_response>();
      content.status = in.number();
      content.body = in.payload();
      return;
    }
  }
  in.require(false);
}

} // namespace

result<client_request> decode_client_request(std::span<const std::byte> body,
                                             const std::shared_ptr<const void>& owner) {
  body_reader in{body, owner};
  const auto fields = in.array();
  // Decoded in place to avoid a move.
  result<client_request> request = client_request{};
  request->number = in.number();
  request->group = in.text();
  const auto tag = in.number();
  in.require(fields >= 3 && request->number < request_numbers_end && tag <= UINT8_MAX);
  const bool is_known =
    in.ok() && read_arguments(in, *request, static_cast<request_tag>(tag), fields - 3);
  if (is_known ? !in.is_complete() : !in.ok())
    request = error{errc::malformed, "a client's request does not decode"};
  return request;
}

result<client_answer> decode_client_answer(std::span<const std::byte> body,
                                           const std::shared_ptr<const void>& owner) {
  body_reader in{body, owner};
  const auto fields = in.array();
  result<client_answer> answer = client_answer{};
  answer->number = in.number();
  const auto tag = in.number();
  in.require(fields >= 2 && tag <= UINT8_MAX);
  if (in.ok())
    read_values(in, *answer, static_cast<answer_tag>(tag), fields - 2);
  if (!in.is_complete())
    answer = error{errc::malformed, "a node's answer does not decode"};
  return answer;
}

} // namespace caucus
