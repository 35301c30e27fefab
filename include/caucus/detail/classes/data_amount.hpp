#pragma once

// Finds a data member that a `define` has left out, also a private one that fits into padding.
// Standard C++ can't count such members, so each compiler is asked in its own way.

#include <cstddef>
#include <type_traits>

namespace caucus::classes {

/// Has the layout of a `T`, but runs none of its code.
template <class T>
union uninitialized {
  uninitialized() {}  // NOLINT(modernize-use-equals-default): that would be deleted.
  ~uninitialized() {} // NOLINT(modernize-use-equals-default)
  T object;
};

template <class Member>
struct lone_member {
  Member object;
};

/// Counts the bytes of an object that `clear_padding` leaves set. The object is then as before.
size_t count_data_bytes(void* object, size_t size, void (*clear_padding)());

#ifdef __clang__

/// The number of data members of `T` and its bases. An aggregate counts as its own members.
template <class T>
size_t measure_data() {
  // Only a constructed object says where its virtual bases are.
  static std::conditional_t<std::is_aggregate_v<T>, uninitialized<T>, lone_member<T>> storage;
  size_t count = 0;
  // Only the line of a member with a value has an indentation, a type, a name and that value.
  const auto count_line = [&count](const char* /*format*/, const auto&... parts) {
    count += sizeof...(parts) >= 4 ? 1 : 0;
  };
  __builtin_dump_struct(&storage.object, count_line);
  return count;
}

#else

template <class T>
struct table_pointers;

template <class T, class... Bases>
inline constexpr size_t inherited_table_pointers =
  ((table_pointers<Bases>::count + __builtin_is_virtual_base_of(Bases, T)) + ... + 0);

/// An upper bound for the pointers to virtual tables, apart from those in data members.
template <class T>
struct table_pointers {
  static constexpr size_t inherited = inherited_table_pointers<T, __direct_bases(T)...>;
  static constexpr size_t count = inherited == 0 && std::is_polymorphic_v<T> ? 1 : inherited;
};

/// The number of bytes that the data members of `T` and its bases have, without padding.
template <class T>
size_t measure_data() {
  // In a union, GCC would make code for each element of a large array.
  constexpr bool is_constructed = sizeof(T) > 4096 && std::is_default_constructible_v<T>;
  static std::conditional_t<is_constructed, T, uninitialized<T>> storage;
  const size_t count = count_data_bytes(__builtin_addressof(storage), sizeof storage, [] {
    __builtin_clear_padding(__builtin_addressof(storage));
  });
  const size_t pointer_bytes = table_pointers<T>::count * sizeof(void*);
  return count > pointer_bytes ? count - pointer_bytes : 0;
}

#endif

/// How much data a class has. That is the sum of `data_amount<lone_member<M>>()` for its members.
template <class T>
size_t data_amount() {
  static const size_t amount = measure_data<T>();
  return amount;
}

} // namespace caucus::classes
