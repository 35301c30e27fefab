#include "caucus/detail/message_instances.hpp"

CAUCUS_COMMON_MESSAGES(template)
CAUCUS_GROUP_MESSAGES(template)
