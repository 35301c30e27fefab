#include "apps/kv/server/announcer.hpp"

#include "apps/kv/etcd/api_backend.hpp"

#include <caf/event_based_actor.hpp>
#include <caucus/reading.hpp>

namespace kv {

namespace {

/// What a node tells the store about itself.
struct announcement {
  std::optional<store_limits> limits;

  std::string grpc_address{}; ///< Empty unless the node has a separate port for gRPC.
  std::string client_address{};
  member_record record{};
};

announcement announcement_for(const store_options& options, std::vector<std::string> peer_urls) {
  const auto id = options.node.id.value();
  announcement own{.limits = options.etcd ? std::nullopt : options.limits};
  own.record = {.id = id,
                .name = options.etcd ? options.etcd->name : "node-" + std::to_string(id),
                .peer_urls = std::move(peer_urls),
                .client_urls = options.advertise_client_urls};
  for (const auto& listener : options.listeners) {
    if (listener.is_status_only || !options.advertise_client_urls.empty())
      continue;
    auto address = listener.address;
    if (is_unspecified(address)) // Clients can't connect to 0.0.0.0.
      address.host = options.node.members.at(options.node.id).host;
    if (listener.option == "--grpc")
      own.grpc_address = to_string(address);
    else
      own.record.client_urls.push_back((listener.is_encrypted ? "https://" : "http://")
                                       + to_string(address));
  }
  if (const auto& urls = own.record.client_urls; !urls.empty())
    own.client_address = urls.front().substr(urls.front().rfind('/') + 1);
  return own;
}

class announcer : public caf::event_based_actor {
public:
  announcer(caf::actor_config& config, store_actor store, announcement own)
    : caf::event_based_actor{config},
      store_{std::move(store)},
      local_store_{caucus::reading(store_, caucus::consistency::local)},
      own_{std::move(own)} {}

  caf::behavior make_behavior() override {
    send(this, announce_atom_v);
    return {[this](announce_atom) { take_next_step(); }};
  }
  const char* name() const override { return "announcer"; }

private:
  void take_next_step() {
    const auto id = own_.record.id;
    if (own_.limits)
      command([this] { own_.limits.reset(); }, *own_.limits);
    else if (!has_sent_grpc_address_)
      command([this] { has_sent_grpc_address_ = true; }, announce_atom_v, grpc_address_id(id),
              own_.grpc_address);
    else if (!has_sent_client_address_)
      command([this] { has_sent_client_address_ = true; }, announce_atom_v, id,
              own_.client_address);
    else
      read(local_store_, [this](const store_about& about) { check_record(about); });
  }

  void check_record(const store_about& local) {
    if (!missing_record(local))
      wait(std::chrono::seconds{2});
    else // Outdated peer URLs must not be written back.
      read(store_, [this](const store_about& about) { write_record(about); });
  }

  void write_record(const store_about& about) {
    const auto record = missing_record(about);
    if (!record)
      return wait();
    request(store_, caf::infinite, *record)
      .then([this](const change_answer&) { wait(); }, [this](const caf::error&) { wait(); });
  }

  /// The record that this node should have, or nothing if the store has it.
  std::optional<member_record> missing_record(const store_about& about) const {
    auto wanted = own_.record;
    const auto stored = about.members.find(wanted.id);
    if (stored == about.members.end())
      return wanted;
    wanted.peer_urls = stored->second.peer_urls;
    return wanted == stored->second ? std::nullopt : std::optional{wanted};
  }

  template <class... Request>
  void command(const std::function<void()>& on_done, const Request&... message) {
    request(store_, caf::infinite, message...)
      .then(
        [this, on_done] {
          on_done();
          take_next_step();
        },
        [this](const caf::error&) { wait(); });
  }

  void read(const store_actor& from, const std::function<void(const store_about&)>& on_answer) {
    request(from, caf::infinite, about_atom_v)
      .then([on_answer](const store_about& about) { on_answer(about); },
            [this](const caf::error&) { wait(); });
  }

  void wait(std::chrono::milliseconds delay = std::chrono::milliseconds{500}) {
    delayed_send(this, delay, announce_atom_v);
  }

  const store_actor store_;
  const store_actor local_store_;
  announcement own_;
  bool has_sent_grpc_address_ = false;
  bool has_sent_client_address_ = false;
};

} // namespace

caf::actor spawn_announcer(caf::actor_system& system, const store_actor& store,
                           const store_options& options, std::vector<std::string> first_peer_urls) {
  return system.spawn<announcer>(store, announcement_for(options, std::move(first_peer_urls)));
}

} // namespace kv
