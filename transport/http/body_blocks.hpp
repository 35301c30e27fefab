#pragma once

#include <boost/beast/core/buffers_range.hpp>
#include <boost/beast/core/error.hpp>
#include <boost/beast/http/message.hpp>
#include <boost/optional.hpp>

#include <string>
#include <string_view>
#include <vector>

namespace caucus::http {

/// The body of a request while it arrives; a Body for Beast's parser. It allocates for the bytes
/// that have arrived, not for the announced length. All blocks have one size, so the allocator can
/// reuse them for the next client. Growing strings would take three times their size.
class body_blocks {
public:
  using value_type = body_blocks;

  class reader {
  public:
    template <bool is_request, class Fields>
    reader(boost::beast::http::header<is_request, Fields>&, body_blocks& into) : into_{into} {}

    static void init(const boost::optional<uint64_t>&, boost::beast::error_code& failed) {
      failed = {};
    }
    template <class Buffers>
    size_t put(const Buffers& buffers, boost::beast::error_code& failed) {
      failed = {};
      const auto before = into_.size();
      for (const auto x : boost::beast::buffers_range_ref(buffers))
        into_.append({static_cast<const char*>(x.data()), x.size()});
      return into_.size() - before;
    }
    static void finish(boost::beast::error_code& failed) { failed = {}; }

  private:
    body_blocks& into_;
  };

  [[nodiscard]] size_t size() const noexcept { return full_.size() * block_bytes + last_.size(); }
  [[nodiscard]] size_t capacity() const noexcept {
    return full_.size() * block_bytes + last_.capacity();
  }
  [[nodiscard]] std::string join() && {
    if (full_.empty())
      return std::move(last_);
    std::string all;
    all.reserve(size());
    for (const auto& block : full_)
      all += block;
    all += last_;
    return all;
  }

private:
  static constexpr size_t block_bytes = 4095; ///< One page, with the string's terminating zero.

  void append(std::string_view text) {
    while (!text.empty()) {
      if (last_.size() == block_bytes)
        full_.emplace_back().swap(last_);
      if (size() > 0) // Most bodies are short and come at once.
        make_whole_block();
      const auto part = text.substr(0, block_bytes - last_.size());
      last_ += part;
      text.remove_prefix(part.size());
    }
  }
  /// `reserve` alone may double what the string has.
  void make_whole_block() {
    if (last_.capacity() >= block_bytes)
      return;
    std::string block;
    block.reserve(block_bytes);
    block += last_;
    last_.swap(block);
  }

  std::vector<std::string> full_;
  std::string last_;
};

} // namespace caucus::http
