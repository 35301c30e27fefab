#pragma once

// The base of an actor without a mailbox.

#include "caucus/detail/spelling/run_queue.hpp"

#include <caf/abstract_actor.hpp>

#if CAUCUS_CAF_VERSION < 10000
#include <caf/monitorable_actor.hpp>
#endif

namespace caucus::spelling {

#if CAUCUS_CAF_VERSION < 10000

class plain_actor : public caf::monitorable_actor {
public:
  void on_destroy() override {
    on_unreachable();
    caf::monitorable_actor::on_destroy();
  }

protected:
  using caf::monitorable_actor::monitorable_actor;
  /// Nobody holds it any more.
  virtual void on_unreachable() {}
};

#else

class plain_actor : public caf::abstract_actor {
protected:
  using caf::abstract_actor::abstract_actor;
  /// Only actors with a mailbox still get any.
  static bool handle_system_message(const caf::mailbox_element&, run_queue*, bool) { return false; }

private:
  void force_close_mailbox() final {}
};

#endif

} // namespace caucus::spelling
