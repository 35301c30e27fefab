# The tests are dozens of large programs, which mold links several times as fast as the default linker. Programs that
# get installed or measured keep the default.
if(CAUCUS_TESTS AND CMAKE_BUILD_TYPE STREQUAL Debug)
  include(CheckLinkerFlag)
  check_linker_flag(CXX -fuse-ld=mold CAUCUS_HAS_MOLD)
  if(CAUCUS_HAS_MOLD)
    add_link_options(-fuse-ld=mold)
  endif()
endif()
