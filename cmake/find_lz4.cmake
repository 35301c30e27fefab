# Debian 12 ships no CMake package for LZ4.
find_path(LZ4_INCLUDE_DIR lz4.h REQUIRED)
find_library(LZ4_LIBRARY lz4 REQUIRED)
if(NOT TARGET caucus_lz4)
  add_library(caucus_lz4 UNKNOWN IMPORTED)
  set_target_properties(caucus_lz4 PROPERTIES IMPORTED_LOCATION "${LZ4_LIBRARY}"
                                              INTERFACE_INCLUDE_DIRECTORIES "${LZ4_INCLUDE_DIR}")
endif()
