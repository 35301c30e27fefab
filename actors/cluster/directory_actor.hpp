#pragma once

#include "actors/cluster/commands.hpp"
#include "caucus/detail/handler_table.hpp"
#include "caucus/local_messages.hpp"

namespace caucus::cluster {

using directory_actor =
  interface<caf::result<verdict>(found_cluster), caf::result<verdict>(node_command),
            caf::result<verdict>(group_command), caf::result<verdict>(member_reports),
            caf::result<verdict>(revision_query), caf::result<changes>(changes_query)>;

/// The directory as a replicated actor.
handler_table directory_table();

/// Commands as the directory's log has them.
shared_bytes to_entry(const found_cluster& x);
shared_bytes to_entry(const group_command& x);

} // namespace caucus::cluster

// The log knows these messages by the names here.
CAUCUS_BEGIN_LOCAL_MESSAGES(caucus_directory, 505)
CAUCUS_NAMED_LOCAL_MESSAGE(caucus_directory, caucus::cluster::found_cluster)
CAUCUS_NAMED_LOCAL_MESSAGE(caucus_directory, caucus::cluster::node_command)
CAUCUS_NAMED_LOCAL_MESSAGE(caucus_directory, caucus::cluster::group_command)
CAUCUS_NAMED_LOCAL_MESSAGE(caucus_directory, caucus::cluster::member_reports)
CAUCUS_NAMED_LOCAL_MESSAGE(caucus_directory, caucus::cluster::verdict)
CAUCUS_NAMED_LOCAL_MESSAGE(caucus_directory, caucus::cluster::revision_query)
CAUCUS_NAMED_LOCAL_MESSAGE(caucus_directory, caucus::cluster::changes_query)
CAUCUS_NAMED_LOCAL_MESSAGE(caucus_directory, caucus::cluster::changes)
CAUCUS_END_LOCAL_MESSAGES(caucus_directory)
