#pragma once

#include "tests/unit/cluster/placed_cluster.hpp"
#include "tests/unit/named/notebook.hpp"

namespace notebooks {

using namespace std::chrono_literals;

/// A request whose client is the test.
class recorded_exchange final : public caucus::http::exchange {
public:
  using header_map = std::map<string, string, std::less<>>;

  recorded_exchange(caucus::http::request asked, header_map headers)
    : asked_{std::move(asked)}, headers_{std::move(headers)} {}

  [[nodiscard]] const caucus::http::request& asked() const noexcept override { return asked_; }
  [[nodiscard]] std::string_view header(std::string_view name) const override {
    const auto found = headers_.find(name);
    return found == headers_.end() ? std::string_view{} : found->second;
  }
  void answer(caucus::http::response x) override {
    response = std::move(x);
    is_over_ = true;
  }
  void begin(caucus::http::response&& head) override { response = std::move(head); }
  size_t write(string text) override {
    unread_ += is_over_ ? "" : text;
    return unread_.size();
  }
  [[nodiscard]] size_t waiting_bytes() const noexcept override { return unread_.size(); }
  void end() override { hang_up(); }
  void on_progress(std::function<void()> run) override { on_progress_ = std::move(run); }
  [[nodiscard]] bool is_over() const noexcept override { return is_over_; }

  /// The data of the events that have come since the last call.
  std::vector<string> read_events() {
    std::vector<string> events;
    const auto text = std::exchange(unread_, {});
    for (size_t at = 0; (at = text.find("\ndata: ", at)) != string::npos;) {
      at += 7;
      events.push_back(text.substr(at, text.find('\n', at) - at));
    }
    if (const auto run = on_progress_)
      run();
    return events;
  }
  void hang_up() {
    is_over_ = true;
    if (const auto run = std::exchange(on_progress_, nullptr))
      run();
  }
  /// Such as `200 "a"`.
  [[nodiscard]] string summary() const {
    return std::to_string(response.status) + " "
           + response.body.substr(0, response.body.size() - 1);
  }
  [[nodiscard]] bool is_replay() const {
    return std::ranges::count(response.headers, "Idempotent-Replayed",
                              &std::pair<string, string>::first)
           == 1;
  }

  caucus::http::response response;

private:
  caucus::http::request asked_;
  header_map headers_;
  string unread_;
  std::function<void()> on_progress_;
  bool is_over_ = false;
};

using exchange_ptr = std::shared_ptr<recorded_exchange>;

inline auto make_exposed_notebook() {
  return make_notebook().expose(note_atom_v, "word").expose(read_atom_v).expose(erase_atom_v);
}

/// Nodes with notebooks of all three sorts: `book` is named, `pad` is placed, and `_/own` is the
/// program's own.
class gateway_cluster : public caucus::testing::placed_cluster {
public:
  explicit gateway_cluster(uint64_t nodes = 3, uint64_t seed = 1,
                           std::function<void(caucus::node_options&)> adjust = {})
    : placed_cluster{nodes, seed, std::move(adjust)} {
    for (uint64_t id = 1; id <= nodes; ++id)
      offer_on(id);
    must(at(1).begin_group<notebook_actor>("pad/one"));
  }
  ~gateway_cluster() {
    for (const auto& x : streams_)
      x->hang_up();
  }
  gateway_cluster(const gateway_cluster&) = delete;
  gateway_cluster& operator=(const gateway_cluster&) = delete;

  void offer_on(uint64_t id) {
    must(at(id).offer_actors("book", make_exposed_notebook(), {.shards = 2}));
    must(at(id).offer("pad", make_exposed_notebook()));
    at(id).spawn_replicated("own", make_exposed_notebook());
  }
  void restart(uint64_t id) {
    run(id);
    offer_on(id);
  }

  exchange_ptr begin_request(uint64_t id, const string& method, const string& target,
                             string body = {}, recorded_exchange::header_map headers = {}) {
    const auto mark = std::min(target.find('?'), target.size());
    headers.emplace("Content-Type", "application/json");
    auto x = std::make_shared<recorded_exchange>(
      caucus::http::request{method, target.substr(0, mark),
                            target.substr(std::min(mark + 1, target.size())), std::move(body)},
      std::move(headers));
    node_of(id).pages().serve(x);
    return x;
  }
  exchange_ptr finish(exchange_ptr x) {
    REQUIRE(run_until([&] { return x->is_over(); }));
    return x;
  }
  string get(uint64_t id, const string& target) {
    return finish(begin_request(id, "GET", target))->summary();
  }
  /// `actor`: KIND/NAME.
  exchange_ptr begin_note(uint64_t id, const string& actor, const string& word, const string& key) {
    return begin_request(id, "POST", "/v1/actors/" + actor + "/note", R"({"word":")" + word + "\"}",
                         {{"Idempotency-Key", key}});
  }
  string note(uint64_t id, const string& actor, const string& word, const string& key = {}) {
    const auto x = finish(begin_note(id, actor, word, key));
    return x->summary() + (x->is_replay() ? " again" : "");
  }
  exchange_ptr subscribe(uint64_t id, const string& actor) {
    return streams_.emplace_back(begin_request(id, "GET", "/v1/actors/" + actor + "/read", {},
                                               {{"Accept", "text/event-stream"}}));
  }
  /// What a stream has within this time, read at once, with spaces between the events.
  string events_within(const exchange_ptr& stream, std::chrono::milliseconds time) {
    string all;
    for (; time > 0ms; time -= 100ms) {
      advance(100ms);
      for (const auto& event : stream->read_events())
        all += (all.empty() ? "" : " ") + event;
    }
    return all;
  }

private:
  std::vector<exchange_ptr> streams_;
};

inline const std::vector<string> all_sorts{"book/alice", "pad/one", "_/own"};

/// Whether an answer has this status, and these words in its body.
inline bool is_answer(const string& summary, unsigned status, std::string_view words) {
  const bool fits =
    summary.starts_with(std::to_string(status) + " ") && summary.find(words) != string::npos;
  if (!fits)
    MESSAGE(summary);
  return fits;
}

} // namespace notebooks
