#include "actors/clients/client_codec.hpp"
#include "actors/clients/client_tags.hpp"
#include "transport/msgpack_reader.hpp"

#include <algorithm>
#include <limits>

namespace caucus {

namespace {

/// Reads a body whose payloads stay where they are.
class body_reader {
public:
  body_reader(std::span<const std::byte> body, std::shared_ptr<const void> owner)
    : owner_{std::move(owner)}, in_{owner_ ? body : copied(body)} {}

  uint64_t number() { return in_.read_uint(); }
  bool flag() { return in_.read_bool(); }
  std::string text() { return std::string{in_.read_str()}; }
  size_t array() { return in_.read_array(); }
  void array_of(size_t fields) { is_as_agreed_ &= array() == fields; }
  shared_bytes payload() {
    const auto bytes = in_.read_bin();
    return bytes.empty() ? shared_bytes{} : shared_bytes::window(owner_, bytes);
  }
  template <class T>
  void fill(T& x) {
    const auto read = number();
    x = static_cast<T>(read);
    is_as_agreed_ &= read <= std::numeric_limits<T>::max();
  }
  /// One of the enumeration's values up to `last`.
  template <class T>
  T one_of(T last) {
    const auto read = number();
    is_as_agreed_ &= read <= static_cast<uint64_t>(last);
    return static_cast<T>(read);
  }
  /// A newer version's, too: its class is part of its number.
  errc code() { return one_of(static_cast<errc>(UINT8_MAX)); }
  void require(bool holds) { is_as_agreed_ &= holds; }

  [[nodiscard]] bool ok() const { return in_.ok() && is_as_agreed_; }
  [[nodiscard]] bool is_complete() const { return ok() && in_.at_end(); }

private:
  std::span<const std::byte> copied(std::span<const std::byte> body) {
    auto copy = std::make_shared_for_overwrite<std::byte[]>(body.size());
    std::copy(body.begin(), body.end(), copy.get());
    const std::span<const std::byte> place{copy.get(), body.size()};
    owner_ = std::move(copy);
    return place;
  }

  std::shared_ptr<const void> owner_;
  transport::msgpack_reader in_;
  bool is_as_agreed_ = true;
};

void read(body_reader& in, command& x) {
  in.array_of(command_fields);
  x.session = in.number();
  x.sequence = in.number();
  x.lowest_unanswered = in.number();
  x.timeout_ms = in.number();
  x.payload = in.payload();
}

void read(body_reader& in, shared_bytes& x) { x = in.payload(); }

void read(body_reader& in, uint32_t& x) { in.fill(x); }

void read(body_reader& in, std::string& x) { x = in.text(); }

void read(body_reader& in, outcome& x) {
  in.array_of(outcome_fields);
  x.kind = in.one_of(outcome_kind::unknown);
  x.reason = in.code();
  x.index = in.number();
  x.term = in.number();
  x.session = in.number();
  x.expected = in.number();
  x.leader = in.number();
  x.detail = in.text();
  x.reply = in.payload();
  if (x.kind != outcome_kind::committed && x.reason == errc::none)
    x.reason = errc::timeout; // Whoever makes an error of it needs a reason.
}

void read(body_reader& in, member_info& x) {
  in.array_of(member_fields);
  x.node = in.number();
  x.address = in.text();
  x.role = in.text();
  x.match = in.number();
  x.is_active = in.flag();
}

/// Grows with what has been read: the count alone is believed for nothing.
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

void read(body_reader& in, served_group& x) {
  read_all(in, x.handlers.commands);
  read_all(in, x.handlers.queries);
  x.handlers.request_bytes_max = in.number();
  x.frame_bytes_max = in.number();
  read_all(in, x.handlers.results);
  x.handlers.founding = in.number();
}

void read(body_reader& in, group_members& x) {
  x.node = in.number();
  x.term = in.number();
  x.is_member = in.flag();
  x.is_leader = in.flag();
  x.fault = in.text();
  x.configuration = in.number();
  x.is_joint = in.flag();
  x.leader = in.number();
  read_all(in, x.members);
}

/// False: it isn't one that this version knows.
bool read_arguments(body_reader& in, client_request& x, request_tag tag, size_t arguments) {
  const auto takes = [&](size_t expected) { in.require(arguments == expected); };
  switch (tag) {
    case request_tag::handlers:
      takes(0);
      x.what = handlers_request{};
      return true;
    case request_tag::members:
      takes(0);
      x.what = members_request{};
      return true;
    case request_tag::open_session:
      takes(1);
      x.what = open_session{in.number()};
      return true;
    case request_tag::close_session:
      takes(1);
      x.what = close_session{in.number()};
      return true;
    case request_tag::commands:
      takes(1);
      read_batch(in, x.what.emplace<command_batch>().commands);
      return true;
    case request_tag::queries: {
      takes(4);
      auto& asked = x.what.emplace<query_batch>();
      asked.how = in.one_of(freshness::stale);
      asked.timeout_ms = in.number();
      asked.at_least = in.number();
      read_batch(in, asked.payloads);
      return true;
    }
    case request_tag::page: {
      takes(2);
      auto& asked = x.what.emplace<page_request>();
      asked.node = in.number();
      asked.target = in.text();
      return true;
    }
  }
  x.what = unknown_request{static_cast<uint64_t>(tag)};
  return false;
}

void read_values(body_reader& in, client_answer& x, answer_tag tag, size_t values) {
  const auto has = [&](size_t expected) { in.require(values == expected); };
  switch (tag) {
    case answer_tag::refused: {
      has(2);
      auto& told = x.what.emplace<client_refusal>();
      told.code = in.code();
      told.reason = in.text();
      in.require(told.code != errc::none);
      return;
    }
    case answer_tag::handlers: {
      in.require(values == 6 || values == 7);
      auto& told = x.what.emplace<served_group>();
      read(in, told);
      told.handlers.generation = values == 7 ? in.number() : 0;
      return;
    }
    case answer_tag::members: has(9); return read(in, x.what.emplace<group_members>());
    case answer_tag::outcome: has(1); return read(in, x.what.emplace<outcome>());
    case answer_tag::outcomes: {
      has(2);
      auto& told = x.what.emplace<batch_outcomes>();
      told.is_last = in.flag();
      return read_batch(in, told.outcomes);
    }
    case answer_tag::ended: {
      has(3);
      auto& told = x.what.emplace<replica_ended>();
      told.group = in.text();
      told.code = in.code();
      told.reason = in.text();
      return;
    }
    case answer_tag::page: {
      has(2);
      auto& told = x.what.emplace<told_page>();
      told.status = in.number();
      told.body = in.payload();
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
  // Filled in place.
  result<client_request> x = client_request{};
  x->number = in.number();
  x->group = in.text();
  const auto tag = in.number();
  in.require(fields >= 3 && x->number < request_numbers_end && tag <= UINT8_MAX);
  const bool is_known =
    in.ok() && read_arguments(in, *x, static_cast<request_tag>(tag), fields - 3);
  if (is_known ? !in.is_complete() : !in.ok())
    x = error{errc::malformed, "a client's request does not decode"};
  return x;
}

result<client_answer> decode_client_answer(std::span<const std::byte> body,
                                           const std::shared_ptr<const void>& owner) {
  body_reader in{body, owner};
  const auto fields = in.array();
  result<client_answer> x = client_answer{};
  x->number = in.number();
  const auto tag = in.number();
  in.require(fields >= 2 && tag <= UINT8_MAX);
  if (in.ok())
    read_values(in, *x, static_cast<answer_tag>(tag), fields - 2);
  if (!in.is_complete())
    x = error{errc::malformed, "a node's answer does not decode"};
  return x;
}

} // namespace caucus
