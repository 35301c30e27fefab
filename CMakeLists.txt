cmake_minimum_required(VERSION 4.4)
project(caucus VERSION 0.4.0 LANGUAGES CXX)
set(version_suffix -dev) # It is -dev between releases.

set(least_GNU 16)
set(least_Clang 22)
if(CMAKE_CXX_COMPILER_VERSION VERSION_LESS "${least_${CMAKE_CXX_COMPILER_ID}}")
  message(FATAL_ERROR "Caucus needs GCC ${least_GNU} or Clang ${least_Clang}, and ${CMAKE_CXX_COMPILER} is version "
                      "${CMAKE_CXX_COMPILER_VERSION}. Name a newer one in CXX, and configure with --fresh.")
endif()

set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF) # There are none, and scanning would read each source twice.
set(CMAKE_POSITION_INDEPENDENT_CODE ON)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)
list(PREPEND CMAKE_MODULE_PATH ${CMAKE_CURRENT_SOURCE_DIR}/cmake)
if(PROJECT_IS_TOP_LEVEL AND NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE Release)
endif()

option(CAUCUS_WERROR "Treat warnings as errors" OFF)
option(CAUCUS_SANITIZE "Build with AddressSanitizer and UndefinedBehaviorSanitizer" OFF)
option(CAUCUS_SANITIZE_THREADS "With CAUCUS_SANITIZE, build with ThreadSanitizer instead" OFF)
option(CAUCUS_UNITY_BUILD "Compile many source files as one; OFF takes several times as long from scratch" ON)
# Inside another project, as by FetchContent, only the library is built.
option(CAUCUS_PROGRAMS "Build the programs; the tests need them" ${PROJECT_IS_TOP_LEVEL})
option(CAUCUS_TOOL "Build the tool caucus, also without the other programs" OFF)
option(CAUCUS_TESTS "Build the tests" ${PROJECT_IS_TOP_LEVEL})
if(NOT CAUCUS_VERSION) # For --version, status and metrics. A package gives its own.
  set(CAUCUS_VERSION ${PROJECT_VERSION}${version_suffix})
endif()

find_program(CAUCUS_CCACHE ccache)
if(CAUCUS_CCACHE)
  # Relative paths let clones and build trees share what they compile.
  set(CMAKE_CXX_COMPILER_LAUNCHER
      ${CMAKE_COMMAND} -E env CCACHE_BASEDIR=${CMAKE_CURRENT_SOURCE_DIR} CCACHE_NOHASHDIR=true ${CAUCUS_CCACHE})
endif()

# Assertions name files from here on: shorter to read, and the same in each clone, for ccache.
add_compile_options(-fmacro-prefix-map=${CMAKE_CURRENT_SOURCE_DIR}/=)

find_package(Threads REQUIRED)
find_package(OpenSSL REQUIRED)
include(warnings)
include(find_caf)
include(sanitizers)
include(find_lz4)
include(find_nghttp2)
include(find_rocksdb)
include(allocator)
include(unity)
include(link_first)
include(linker)
include(layers)

caucus_layer(base)
caucus_layer(membership DEPENDS base)
caucus_layer(raft_types DEPENDS membership) # header-only: what raft, persistence and transport share
caucus_layer(raft DEPENDS raft_types)
caucus_layer(persistence DEPENDS raft_types PRIVATE caucus_lz4 caucus_rocksdb APART /database/rocks_)
caucus_layer(transport DEPENDS raft_types PRIVATE OpenSSL::SSL caucus_nghttp2)
add_subdirectory(actors)
add_subdirectory(testing)
if(CAUCUS_PROGRAMS)
  add_subdirectory(apps)
elseif(CAUCUS_TOOL)
  add_subdirectory(apps/caucus)
  add_subdirectory(apps/wal)
endif()
include(install)

if(CAUCUS_PROGRAMS AND CAUCUS_TESTS)
  enable_testing()
  add_subdirectory(tests)
endif()
