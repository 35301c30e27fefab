#pragma once

// How CAF 0.17 stores a message that consists of one local value (local_messages.hpp).
//
// For each type of message, CAF's own storage instantiates about 200 functions: it is a tuple of
// any length that can be serialized. The specializations here need a tenth of that, because all
// local types share one implementation of CAF's `type_erased_tuple` (ADR 0033).

#include <caf/deep_to_string.hpp>
#include <caf/mailbox_element.hpp>
#include <caf/make_message.hpp>
#include <caf/rtti_pair.hpp>
#include <caf/type_erased_value.hpp>

#include <string>
#include <utility>

namespace caucus::spelling {

/// Set by `CAUCUS_LOCAL_MESSAGE`, except for the types that are built into CAF.
template <class T>
inline constexpr bool is_local_message = false;

/// The operations that depend on a local value's type.
struct local_type {
  const std::type_info* rtti;
  std::string (*stringify)(const void* value);
  caf::message (*copy)(const void* value);
};

template <class T>
inline constexpr local_type local_type_of{
  &typeid(T), [](const void* value) { return caf::deep_to_string(*static_cast<const T*>(value)); },
  [](const void* value) { return caf::make_message(*static_cast<const T*>(value)); }};

/// A local value outside its message. CAF makes one when it copies a message element by element.
class local_value final : public caf::type_erased_value {
public:
  explicit local_value(caf::message holder) : holder_{std::move(holder)} {}

  void* get_mutable() override { return holder_.get_mutable(0); }
  [[nodiscard]] const void* get() const override { return holder_.at(0); }
  [[nodiscard]] caf::rtti_pair type() const override { return holder_.type(0); }
  [[nodiscard]] std::string stringify() const override { return holder_.stringify(0); }
  [[nodiscard]] caf::type_erased_value_ptr copy() const override {
    return caf::type_erased_value_ptr{new local_value{holder_}};
  }
  // CAF skips unsafe types when it serializes.
  caf::error load(caf::deserializer&) override { return {}; }
  caf::error save(caf::serializer&) const override { return {}; }

private:
  caf::message holder_; ///< Copies its content before the first change, if it shares it.
};

/// Presents a value as a tuple of one element. The derived class owns the value.
template <class Tuple>
class local_content : public Tuple {
public:
  local_content(const local_content&) = delete;
  local_content& operator=(const local_content&) = delete;

  using Tuple::copy;
  [[nodiscard]] size_t size() const noexcept final { return 1; }
  void* get_mutable(size_t) final { return value_; }
  [[nodiscard]] const void* get(size_t) const noexcept final { return value_; }
  /// CAF gives all types but its built-in ones the number 0, and so the same token.
  [[nodiscard]] caf::rtti_pair type(size_t) const noexcept final { return {0, type_.rtti}; }
  [[nodiscard]] uint32_t type_token() const noexcept final {
    return caf::make_type_token<local_value>();
  }
  [[nodiscard]] std::string stringify(size_t) const final { return type_.stringify(value_); }
  [[nodiscard]] caf::type_erased_value_ptr copy(size_t) const final {
    return caf::type_erased_value_ptr{new local_value{copy_to_message()}};
  }
  caf::error load(size_t, caf::deserializer&) final { return {}; }
  caf::error save(size_t, caf::serializer&) const final { return {}; }

protected:
  local_content(void* value, const local_type& type) : value_{value}, type_{type} {}

  [[nodiscard]] caf::message copy_to_message() const { return type_.copy(value_); }

private:
  void* value_;
  const local_type& type_;
};

/// A mailbox's element with a local value, which the derived class owns.
class local_element : public caf::mailbox_element, private local_content<caf::type_erased_tuple> {
public:
  caf::type_erased_tuple& content() final { return *this; }
  [[nodiscard]] const caf::type_erased_tuple& content() const final { return *this; }
  [[nodiscard]] caf::message copy_content_to_message() const final { return copy_to_message(); }

protected:
  local_element(caf::strong_actor_ptr&& from, caf::message_id id, forwarding_stack&& route,
                void* value, const local_type& type)
    : caf::mailbox_element{std::move(from), id, std::move(route)}, local_content{value, type} {}
};

} // namespace caucus::spelling

namespace caf {

template <class T>
requires caucus::spelling::is_local_message<T>
class detail::tuple_vals<T> final : public caucus::spelling::local_content<detail::message_data> {
public:
  explicit tuple_vals(const T& value)
    : local_content{&held_, caucus::spelling::local_type_of<T>}, held_(value) {}
  explicit tuple_vals(T&& value)
    : local_content{&held_, caucus::spelling::local_type_of<T>}, held_(std::move(value)) {}
  // The compiler makes several entries to a virtual destructor. They should share this body.
  [[gnu::noinline]] ~tuple_vals() override = default;

  using local_content::copy;
  [[nodiscard]] message_data* copy() const override { return new tuple_vals{held_}; }

private:
  T held_;
};

template <class T>
requires caucus::spelling::is_local_message<T>
class mailbox_element_vals<T> final : public caucus::spelling::local_element {
public:
  template <class Value>
  mailbox_element_vals(strong_actor_ptr&& from, message_id id, forwarding_stack&& route,
                       Value&& value)
    : local_element{std::move(from), id, std::move(route), &held_,
                    caucus::spelling::local_type_of<T>},
      held_(std::forward<Value>(value)) {}
  [[gnu::noinline]] ~mailbox_element_vals() override = default;

  message move_content_to_message() override { return make_message(std::move(held_)); }

private:
  T held_;
};

} // namespace caf
