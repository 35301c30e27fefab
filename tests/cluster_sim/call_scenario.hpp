#pragma once

#include "caucus/actor.hpp"
#include "tests/cluster_sim/machines.hpp"
#include "tests/cluster_sim/scenario.hpp"

namespace caucus::cluster_sim {

/// Orders charge an unreliable provider while nodes crash, lose their disks and are cut off. The
/// provider must see one key for each order, and each order must handle one truthful answer.
class call_scenario {
public:
  call_scenario(uint64_t seed, tally& counts);

  void run();
  [[nodiscard]] const std::string& final_log() const { return cluster_.log(); }

private:
  struct provider_record {
    std::set<std::string> keys;
    bool is_charged = false;
  };

  testing::service_answer answer(const testing::service_request& request);
  void place_order();
  void cause_accident();
  void heal();
  void check_order(size_t number);
  template <class T>
  response<T> await(const future_response<T>& future);

  rng random_;
  tally& counts_;
  std::map<std::string, provider_record> provider_; ///< By the request's path.
  std::set<std::string> keys_;
  machines cluster_;
  std::vector<future_response<>> placed_;
  bool has_wiped_ = false;
};

} // namespace caucus::cluster_sim
