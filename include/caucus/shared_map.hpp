#pragma once

// For large states. A snapshot begins with a copy of the state, and its actor waits for that: for
// seconds, of a `std::map` of 1 GiB. This one is copied in milliseconds:
//
//     struct accounts { caucus::shared_map<std::string, int64_t> balances; };

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <memory>
#include <stdexcept>
#include <type_traits>
#include <utility>
#include <vector>

namespace caucus {

struct shared_map_shape; // Looks inside: of the tests.

/// An ordered map whose copies share what none of them has changed since. Leaves point to a dozen
/// elements each, branches to leaves, with a key beside each leaf and branch: a search touches few
/// elements, which may be anywhere in memory. Who changes an element first copies it, and what its
/// leaf and its branch hold, if another map has them, too: more would make each command slow for as
/// long as a snapshot is written. Copies may be used by different threads. In an archive it has the
/// same bytes as a `std::map`, so that one can take the other's place in a state that is stored
/// already.
///
/// Elements are read through iterators, which are good until the map is changed, and changed
/// through `operator[]`: what it returned is good until the element goes or the map is copied.
template <class Key, class Value>
class shared_map {
  static constexpr size_t leaf_max = 16;
  static constexpr size_t branch_max = 32;

public:
  using key_type = Key;
  using mapped_type = Value;
  using value_type = std::pair<Key, Value>;

private:
  /// A leaf or a branch, which isn't empty.
  template <class T>
  struct part {
    Key from; ///< Above all keys before, and not above any that is held.
    std::shared_ptr<T> held;
    size_t elements = 0; ///< Counted for branches only.
  };
  using leaf = std::vector<std::shared_ptr<value_type>>;
  using branch = std::vector<part<leaf>>;

public:
  class const_iterator {
  public:
    using iterator_category = std::forward_iterator_tag;
    using value_type = shared_map::value_type;
    using difference_type = std::ptrdiff_t;
    using pointer = const value_type*;
    using reference = const value_type&;

    const_iterator() = default;

    reference operator*() const { return *(*(*branch_->held)[leaf_].held)[at_]; }
    pointer operator->() const { return &**this; }
    const_iterator& operator++() {
      ++at_;
      skip_ends();
      return *this;
    }
    const_iterator operator++(int) {
      auto before = *this;
      ++*this;
      return before;
    }
    friend bool operator==(const const_iterator&, const const_iterator&) = default;

  private:
    friend class shared_map;
    const_iterator(const part<branch>* in, size_t leaf, size_t at)
      : branch_{in}, leaf_{leaf}, at_{at} {}

    [[nodiscard]] size_t place_in_branch() const {
      auto before = at_;
      for (size_t i = 0; i < leaf_; ++i)
        before += (*branch_->held)[i].held->size();
      return before;
    }

    /// From behind the last element of a leaf to the next one's first.
    void skip_ends() {
      if (at_ < (*branch_->held)[leaf_].held->size())
        return;
      at_ = 0;
      if (++leaf_ < branch_->held->size())
        return;
      leaf_ = 0;
      ++branch_;
    }

    const part<branch>* branch_ = nullptr;
    size_t leaf_ = 0;
    size_t at_ = 0;
  };
  using iterator = const_iterator;

  shared_map() = default;
  shared_map(const shared_map&) = default;
  shared_map(shared_map&& from) noexcept
    : branches_{std::move(from.branches_)}, size_{std::exchange(from.size_, 0)} {}
  shared_map& operator=(shared_map from) noexcept {
    branches_.swap(from.branches_);
    std::swap(size_, from.size_);
    return *this;
  }
  ~shared_map() = default;

  [[nodiscard]] size_t size() const noexcept { return size_; }
  [[nodiscard]] bool empty() const noexcept { return size_ == 0; }
  [[nodiscard]] const_iterator begin() const { return {branches_.data(), 0, 0}; }
  [[nodiscard]] const_iterator end() const { return {branches_.data() + branches_.size(), 0, 0}; }

  /// The first element whose key isn't less.
  [[nodiscard]] const_iterator lower_bound(const Key& key) const {
    if (empty())
      return end();
    const auto to = place_of(key);
    const_iterator found{branches_.data() + to.branch, to.leaf, to.at};
    found.skip_ends();
    return found;
  }
  [[nodiscard]] const_iterator find(const Key& key) const {
    const auto found = lower_bound(key);
    return found == end() || key < found->first ? end() : found;
  }
  /// How many elements lie between two iterators. Takes one step for hundreds of elements.
  [[nodiscard]] size_t distance(const_iterator first, const_iterator last) const {
    size_t count = 0;
    for (const auto* in = first.branch_; in != last.branch_; ++in)
      count += in->elements;
    return count + last.place_in_branch() - first.place_in_branch();
  }
  [[nodiscard]] bool contains(const Key& key) const { return find(key) != end(); }
  /// A copy: what is there may go as soon as `operator[]` is asked for the same key.
  [[nodiscard]] Value at(const Key& key) const {
    const auto found = find(key);
    if (found == end())
      throw std::out_of_range{"caucus::shared_map::at: there is no such key"};
    return found->second;
  }

  /// The key's value, to be changed; a new one if there was none.
  Value& operator[](const Key& key) {
    const auto to = place_of(key);
    return is_at(to, key) ? own(own_leaf(to)[to.at]).second : add(to, {key, Value{}});
  }
  void insert_or_assign(const Key& key, Value value) { (*this)[key] = std::move(value); }
  /// As a `std::map` does: an element that is there stays. The hint isn't needed.
  void insert(const_iterator, value_type x) {
    const auto to = place_of(x.first);
    if (!is_at(to, x.first))
      add(to, std::move(x));
  }
  /// @returns how many there were.
  size_t erase(const Key& key) {
    const auto from = place_of(key);
    if (!is_at(from, key))
      return 0;
    auto& elements = own_leaf(from);
    elements.erase(elements.begin() + static_cast<std::ptrdiff_t>(from.at));
    --size_;
    --branches_[from.branch].elements;
    auto& leaves = *branches_[from.branch].held;
    join_neighbours(leaves, from.leaf, leaf_max);
    join_neighbours(branches_, from.branch, branch_max);
    return 1;
  }
  void clear() noexcept {
    branches_.clear();
    size_ = 0;
  }

  friend bool operator==(const shared_map& a, const shared_map& b) {
    return a.size_ == b.size_ && std::equal(a.begin(), a.end(), b.begin());
  }

private:
  friend shared_map_shape;

  struct place {
    size_t branch;
    size_t leaf;
    size_t at;
  };

  /// Where the key is, or belongs: perhaps behind the last element of a leaf.
  [[nodiscard]] place place_of(const Key& key) const {
    if (empty())
      return {0, 0, 0};
    const auto in_branch = last_not_above(branches_, key);
    const auto& leaves = *branches_[in_branch].held;
    const auto in_leaf = last_not_above(leaves, key);
    const auto& in = *leaves[in_leaf].held;
    for (const auto& element : in) // The cache misses of the search then overlap.
      __builtin_prefetch(element.get());
    const auto found = std::lower_bound(in.begin(), in.end(), key,
                                        [](const auto& x, const Key& y) { return x->first < y; });
    return {in_branch, in_leaf, static_cast<size_t>(found - in.begin())};
  }

  /// The last of a row that isn't above the key, or else its first.
  template <class T>
  static size_t last_not_above(const std::vector<part<T>>& row, const Key& key) {
    const auto next = std::upper_bound(row.begin(), row.end(), key,
                                       [](const Key& x, const auto& y) { return x < y.from; });
    return static_cast<size_t>(next - row.begin()) - (next == row.begin() ? 0 : 1);
  }

  [[nodiscard]] bool is_at(const place& which, const Key& key) const {
    if (empty())
      return false;
    const auto& in = *(*branches_[which.branch].held)[which.leaf].held;
    return which.at < in.size() && !(key < in[which.at]->first);
  }

  /// What is held, to be changed.
  template <class T>
  static T& own(std::shared_ptr<T>& held) {
    if (held.use_count() > 1)
      held = std::make_shared<T>(*held);
    else // Another thread's copy may have had it, and read it before it let go: that is known now.
      static_cast<void>(std::shared_ptr<T>{held});
    return *held;
  }
  leaf& own_leaf(const place& of) { return own(own(branches_[of.branch].held)[of.leaf].held); }

  Value& add(place to, value_type x) {
    if (empty()
        || (to.at == leaf_max && to.branch + 1 == branches_.size()
            && to.leaf + 1 == branches_.back().held->size()))
      return append(std::move(x));
    if ((*branches_[to.branch].held)[to.leaf].held->size() == leaf_max) {
      make_room(branches_, to.branch, to.leaf, branch_max);
      make_room(own(branches_[to.branch].held), to.leaf, to.at, leaf_max);
    }
    auto& into = own_leaf(to);
    if (into.size() == into.capacity())
      into.reserve(std::min(2 * into.size(), leaf_max));
    lower(branches_[to.branch].from, x.first);
    lower((*branches_[to.branch].held)[to.leaf].from, x.first);
    const auto added = into.insert(into.begin() + static_cast<std::ptrdiff_t>(to.at),
                                   std::make_shared<value_type>(std::move(x)));
    ++size_;
    ++branches_[to.branch].elements;
    return (*added)->second;
  }

  /// Who comes before all others may come before their part's key, too.
  static void lower(Key& from, const Key& key) {
    if (key < from)
      from = key;
  }

  /// Behind a full leaf. What grows at its end, as when it is loaded, leaves only full ones behind.
  Value& append(value_type x) {
    const auto from = x.first;
    part<leaf> next{from, std::make_shared<leaf>(1, std::make_shared<value_type>(std::move(x)))};
    if (empty() || branches_.back().held->size() == branch_max)
      branches_.push_back({from, std::make_shared<branch>(1, std::move(next))});
    else
      own(branches_.back().held).push_back(std::move(next));
    ++size_;
    ++branches_.back().elements;
    return branches_.back().held->back().held->back()->second;
  }

  static const Key& key_of(const std::shared_ptr<value_type>& element) { return element->first; }
  template <class T>
  static const Key& key_of(const part<T>& x) {
    return x.from;
  }

  /// Halves the `which`th of a row if it is full. What was `at` there is where they say then.
  template <class T>
  static void make_room(std::vector<part<T>>& row, size_t& which, size_t& at, size_t max) {
    if (row[which].held->size() < max)
      return;
    if (row.size() == row.capacity()) // Nothing may fail once elements have moved.
      row.reserve(2 * row.size());
    auto& from = own(row[which].held);
    const auto middle = from.begin() + static_cast<std::ptrdiff_t>(max / 2);
    part<T> rest{key_of(*middle), nullptr};
    rest.held = std::make_shared<T>(std::move_iterator{middle}, std::move_iterator{from.end()});
    if constexpr (std::is_same_v<T, branch>)
      for (const auto& moved : *rest.held)
        rest.elements += moved.held->size();
    row[which].elements -= rest.elements;
    row.insert(row.begin() + static_cast<std::ptrdiff_t>(which) + 1, std::move(rest));
    from.erase(middle, from.end());
    if (at >= max / 2) {
      ++which;
      at -= max / 2;
    }
  }

  /// So that what has shrunk doesn't stay in many small parts.
  template <class T>
  static void join_neighbours(std::vector<part<T>>& row, size_t which, size_t max) {
    if (row[which].held->empty()) {
      row.erase(row.begin() + static_cast<std::ptrdiff_t>(which));
      return;
    }
    join_with_next(row, which, max);
    if (which > 0)
      join_with_next(row, which - 1, max);
  }
  template <class T>
  static void join_with_next(std::vector<part<T>>& row, size_t which, size_t max) {
    const auto next = which + 1;
    if (next == row.size() || row[which].held->size() + row[next].held->size() > max / 2)
      return;
    auto& to = own(row[which].held);
    auto& from = own(row[next].held);
    to.insert(to.end(), std::move_iterator{from.begin()}, std::move_iterator{from.end()});
    row[which].elements += row[next].elements;
    row.erase(row.begin() + static_cast<std::ptrdiff_t>(next));
  }

  std::vector<part<branch>> branches_; ///< By their keys.
  size_t size_ = 0;
};

} // namespace caucus
