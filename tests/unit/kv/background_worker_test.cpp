#include "apps/kv/etcd/api_backend.hpp"

#include <doctest/doctest.h>

#include <future>

TEST_SUITE_BEGIN("kv/background_worker");

TEST_CASE("of the logins that wait, the newest is checked first") {
  std::promise<void> started;
  std::promise<void> all_queued;
  std::promise<void> all_done;
  std::vector<int> order;
  kv::api_services services{{}};
  services.passwords.submit([&] {
    started.set_value();
    all_queued.get_future().wait();
  });
  started.get_future().wait();
  for (const int login : {1, 2, 3})
    services.passwords.submit([&, login] {
      order.push_back(login);
      if (order.size() == 3)
        all_done.set_value();
    });
  all_queued.set_value();
  all_done.get_future().wait();
  CHECK(order == std::vector{3, 2, 1});
}

TEST_CASE("abandoned tasks make room in a full queue") {
  std::promise<void> started;
  std::promise<void> finished;
  kv::background_worker worker{"test", 1};
  worker.submit([&] {
    started.set_value();
    finished.get_future().wait();
  });
  started.get_future().wait();
  bool is_abandoned = false;
  CHECK(worker.submit([] {}, [&] { return is_abandoned; }));
  CHECK_FALSE(worker.submit([] {}));
  is_abandoned = true;
  CHECK(worker.submit([] {}));
  finished.set_value();
}

TEST_SUITE_END();
