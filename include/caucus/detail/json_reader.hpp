#pragma once

#include "caucus/detail/basic_archive.hpp"
#include "caucus/detail/json_cursor.hpp"

namespace caucus::json_codec {

/// Fills values from JSON, by their `inspect`. After an error, the cursor has the cause.
template <class Dialect>
class basic_reader : public Dialect::template inspector<basic_reader<Dialect>>,
                     inspector_namespace {
public:
  using dialect = Dialect;
  using result_type = typename Dialect::error;
  static constexpr bool reads_state = false;
  static constexpr bool writes_state = true;
  static constexpr bool is_loading = true;
  static constexpr bool has_field_names = true;

  explicit basic_reader(cursor& from) : from_{from} {}

  template <class... Ts>
  result_type operator()(Ts&&... each) {
    result_type failed;
    static_cast<void>((... || static_cast<bool>(failed = get(each))));
    return failed;
  }

  /// A field that may be missing keeps its value then.
  template <class T>
  result_type named(std::string_view name, T& value, bool is_required) {
    bool is_present = false;
    if (!from_.select(name, is_required && !archive::is_optional<T>, is_present))
      return check(false);
    return is_present ? get(value) : result_type{};
  }

  /// Reads a record into what `walk` inspects.
  template <class Walk>
  result_type record(const Walk& walk) {
    return nest(shape::record, walk);
  }

private:
  static result_type check(bool is_fine) {
    return is_fine ? result_type{} : Dialect::malformed("the JSON doesn't fit the type");
  }

  template <class Walk>
  result_type nest(shape what, const Walk& walk) {
    if (!from_.begin(what))
      return check(false);
    if (auto failed = walk()) { // Unless the cursor knows better, an `inspect` has objected.
      from_.fail_container("isn't valid: " + to_string(failed));
      return failed;
    }
    return check(from_.end());
  }

  template <class T>
  result_type get(T& x) {
    using namespace archive;
    if constexpr (spelling::is_note<T>) {
      return Dialect::template run_note<false>(x);
    } else if constexpr (is_empty_value<T, basic_archive_reader<Dialect>>) {
      return record([] { return result_type{}; });
    } else if constexpr (std::is_enum_v<T>) {
      return get_as<std::underlying_type_t<T>>([&](auto number) { x = static_cast<T>(number); });
    } else if constexpr (std::is_arithmetic_v<T> || is_text<T>) {
      return check(get_scalar(x));
    } else if constexpr (is_duration<T>) {
      return get_as<typename T::rep>([&](auto count) { x = T{count}; });
    } else if constexpr (is_time_point<T>) {
      return get_as<typename T::duration>([&](auto since) { x = T{since}; });
    } else if constexpr (is_optional<T>) {
      x = T{};
      if (from_.skip_null())
        return {};
      return get_as<std::decay_t<decltype(*x)>>([&](auto content) { x = std::move(content); });
    } else if constexpr (is_tuple<T>) {
      return nest(shape::tuple, [&] { return std::apply(*this, x); });
    } else if constexpr (is_container<T, basic_archive_reader<Dialect>>) {
      return nest(shape_of_container<T>, [&] { return get_elements(x); });
    } else if constexpr (inspectable<T, basic_reader> && !Dialect::template is_handle<T>) {
      return record([&] { return this->visit_record(x); });
    } else { // Its `inspect` doesn't take every inspector, or the archive refuses the type.
      std::string stored;
      return from_.bytes(stored) ? basic_archive_reader<Dialect>{stored}(x) : check(false);
    }
  }

  template <class T, class Use>
  result_type get_as(const Use& use) {
    T content{};
    auto failed = get(content);
    if (!failed)
      use(std::move(content));
    return failed;
  }

  template <class T>
  bool get_scalar(T& x) {
    if constexpr (std::is_same_v<T, bool>) {
      return from_.boolean(x);
    } else if constexpr (std::is_integral_v<T>) {
      uint64_t number = 0;
      const bool is_fine = from_.integer(number, integer_type_of<T>);
      x = static_cast<T>(number);
      return is_fine;
    } else if constexpr (std::is_floating_point_v<T>) {
      double number = 0;
      const bool is_fine = from_.floating(number, 8 * sizeof x);
      x = static_cast<T>(number);
      return is_fine;
    } else if constexpr (std::is_same_v<T, std::string>) {
      return from_.text(x);
    } else {
      std::string bytes;
      const bool is_fine = from_.bytes(bytes);
      x.assign(bytes.begin(), bytes.end());
      return is_fine;
    }
  }

  template <class T>
  result_type get_elements(T& x) {
    if constexpr (archive::is_fixed_range<T>) {
      for (auto& element : x)
        if (auto failed = get(element))
          return failed;
    } else {
      x.clear();
      for (auto left = from_.size(); left > 0; --left) {
        archive::element_of<T> element{};
        result_type failed;
        if constexpr (is_object_like<T>())
          failed = (*this)(element.first, element.second);
        else
          failed = get(element);
        if (failed)
          return failed;
        x.insert(x.end(), std::move(element));
      }
      if (archive::has_mapped_type<T> && x.size() != from_.size())
        return check(from_.fail_container("has the same key twice"));
    }
    return {};
  }

  cursor& from_;
};

} // namespace caucus::json_codec
