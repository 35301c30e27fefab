#include "actors/admin/control/steering.hpp"

#include "actors/admin/control/refused_request.hpp"
#include "actors/admin/http/other_sites.hpp"
#include "actors/admin/http/page_visit.hpp"
#include "actors/cluster/service.hpp"
#include "transport/http/media_type.hpp"

#include <caf/send.hpp>

#include <algorithm>
#include <array>

namespace caucus {

namespace {

constexpr std::string_view groups_root = "/v1/groups/";
constexpr std::string_view level_path = "/v1/log-level";
constexpr std::string_view backup_verb = "backup";
constexpr std::array<std::string_view, 5> group_verbs{"transfer", "step-down", "snapshot",
                                                      "members", backup_verb};

} // namespace

bool steering::is_refused(const http::exchange_ptr& x, std::string_view method) const {
  const auto refuse = [&](unsigned status, const error& why) {
    auto told = refused_request(status, why);
    if (status == 405)
      told.headers.emplace_back("Allow", method);
    x->answer(std::move(told));
    return true;
  };
  if (x->asked().method != method)
    return refuse(
      405, {errc::invalid_argument, "this path takes " + std::string{method} + " requests only"});
  if (const auto why = why_from_other_site(*x, how_.node->options); !why.empty())
    return refuse(403, {errc::identity_mismatch, why});
  if (method == "POST" && !http::is_media_type(x->header("Content-Type"), "application/json"))
    return refuse(400, {errc::invalid_argument,
                        "the request needs the header 'Content-Type: application/json' and a body "
                        "such as {}"});
  return false;
}

cluster::service* steering::cluster_for(const http::exchange_ptr& x,
                                        std::string_view method) const {
  // Reading is open to the pages of other sites, which can't see the answer.
  if ((method != "GET" || x->asked().method != method) && is_refused(x, method))
    return nullptr;
  if (!how_.cluster)
    x->answer(refused_request(409, how_.cluster.reason()));
  return how_.cluster ? *how_.cluster : nullptr;
}

bool steering::serve(const http::exchange_ptr& x) const {
  const std::string_view path = x->asked().path;
  if (serve_cluster(x) || serve_recovery(x) || serve_messages(x) || serve_balance(x)
      || serve_versions(x))
    return true;
  if (path == level_path) {
    if (!is_refused(x, "POST"))
      change_level(x);
    return true;
  }
  if (!path.starts_with(groups_root))
    return false;
  const auto rest = path.substr(groups_root.size());
  const auto slash = std::min(rest.find('/'), rest.size());
  const auto verb = rest.substr(std::min(slash + 1, rest.size()));
  if (std::find(group_verbs.begin(), group_verbs.end(), verb) == group_verbs.end())
    return false;
  if (!is_refused(x, verb == backup_verb ? "GET" : "POST"))
    change_group(x, rest.substr(0, slash), verb);
  return true;
}

void steering::change_level(const http::exchange_ptr& x) const {
  const auto level = how_.read_level(x->asked().body);
  if (!level)
    return x->answer(refused_request(400, level.reason()));
  const auto before = how_.node->lines->set_least(*level);
  x->answer(json_answer(R"({"node":)" + std::to_string(how_.node->options.id.value())
                        + R"(,"level":")" + std::string{to_string(*level)} + R"(","was":")"
                        + std::string{to_string(before)} + "\"}\n"));
}

void steering::change_group(const http::exchange_ptr& x, std::string_view name,
                            std::string_view what) const {
  const auto decoded = http::from_percent(name);
  if (!decoded)
    return x->answer(
      refused_request(400, {errc::malformed, "the group's name isn't percent-encoded"}));
  const auto known = how_.cluster ? (*how_.cluster)->copy().find(*decoded) : nullptr;
  if (what == "members" && known && is_placed(known->generation))
    return x->answer(refused_request(
      409,
      {errc::invalid_change,
       "the cluster chooses the members of this group: use configure, drain, leave or remove"}));
  const auto group = how_.find(*decoded);
  if (!group) {
    const auto& why = group.reason();
    return x->answer(refused_request(why.code == errc::no_such_group ? 404 : 503, why));
  }
  if (what == backup_verb) {
    // An older tool copies one group after the other without holds, which doubles and loses
    // messages.
    if (const auto gauge = how_.node->actors->find(*decoded);
        gauge && gauge->has_level && page_visit{x}.parameter("with-messages") != "true")
      return x->answer(refused_request(
        409, {errc::invalid_argument,
              "this group exchanges messages with others, so a consistent backup needs this "
              "release's caucus; for its file alone, add ?with-messages=true"}));
    caf::anon_send(how_.desk, steering_backup{std::make_shared<sent_backup>(
                                sent_backup{.x = x, .group = *group, .name = *decoded})});
    return;
  }
  auto change = how_.read_change(what, x->asked().body);
  if (!change)
    return x->answer(refused_request(400, change.reason()));
  caf::anon_send(how_.desk, steering_change{x, *group, *std::move(change)});
}

} // namespace caucus
