#pragma once

#include <caf/config.hpp>

/// Which CAF there is: 1706 for 0.17.6, 10100 for 1.1.0. CAF's own `CAF_VERSION` can't be asked: in
/// 1.1.0 it is 0100, which is octal.
#define CAUCUS_CAF_VERSION (CAF_MAJOR_VERSION * 10000 + CAF_MINOR_VERSION * 100 + CAF_PATCH_VERSION)
