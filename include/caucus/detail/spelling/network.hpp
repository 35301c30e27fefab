#pragma once

// Names in CAF's network module, and a random identity for an actor system.

#include "caucus/detail/spelling/caf_version.hpp"

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>

#if CAUCUS_CAF_VERSION < 1800
#include <caf/group.hpp>
#include <caf/group_module.hpp>

#include <random>
#include <unistd.h>
#endif

namespace caucus::spelling {

#if CAUCUS_CAF_VERSION < 1800

inline constexpr char workers_option[] = "middleman.workers";
inline constexpr auto basp_name = caf::atom("BASP");

/// Hears of a system before it has begun.
class system_witness final : public caf::thread_hook {
public:
  explicit system_witness(std::shared_ptr<caf::actor_system*> seen) : seen_{std::move(seen)} {}

  void init(caf::actor_system& system) override { *seen_ = &system; }
  void thread_started() override {}
  void thread_terminates() override {}

private:
  std::shared_ptr<caf::actor_system*> seen_;
};

/// Has no groups: CAF makes a system's group modules between its identity and its first actor.
class no_groups final : public caf::group_module {
public:
  explicit no_groups(caf::actor_system& system) : caf::group_module{system, "caucus-identity"} {}

  void stop() override {}
  caf::expected<caf::group> get(const std::string&) override {
    return caf::make_error(caf::sec::no_such_group_module);
  }
  caf::error load(caf::deserializer&, caf::group&) override {
    return caf::make_error(caf::sec::no_such_group_module);
  }
};

inline void take_random_identity(const caf::actor_system& system) {
  caf::node_id own = system.node(); // All copies share what it holds.
  if (!own)                         // Without a network there is none.
    return;
  std::random_device source;
  caf::node_id::default_data::host_id_type random{};
  for (auto& byte : random)
    byte = static_cast<uint8_t>(source());
  static_cast<caf::node_id::default_data&>(*own) = {static_cast<uint32_t>(::getpid()), random};
}

inline void set_identity(caf::actor_system_config& config) {
  auto seen = std::make_shared<caf::actor_system*>();
  config.add_thread_hook<system_witness>(seen);
  config.group_module_factories.emplace_back([seen]() -> caf::group_module* {
    take_random_identity(**seen);
    return new no_groups{**seen}; // CAF owns it.
  });
}

#else

inline constexpr char workers_option[] = "caf.middleman.workers";
inline constexpr char basp_name[] = "BASP";

inline void set_identity(caf::actor_system_config&) {} // It is random already.

#endif

} // namespace caucus::spelling
