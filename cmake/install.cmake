# `cmake --install`: headers, libraries and a package, so that an outside project says
# find_package(caucus) and links caucus::caucus, or caucus::raft alone and brings its own I/O.
include(CMakePackageConfigHelpers)

set(CMAKE_INSTALL_DEFAULT_COMPONENT_NAME library)
set(package_dir ${CMAKE_INSTALL_LIBDIR}/cmake/caucus)
set(targets)
foreach(layer base membership raft_types raft persistence transport actors)
  if(TARGET caucus_${layer})
    list(APPEND targets caucus_${layer})
  endif()
endforeach()
# Ours include each other as "base/rng.hpp"; installed, as <caucus/core/base/rng.hpp>, for a program may have
# a base/rng.hpp of its own. Made in the build tree first: only whole headers that have changed are installed,
# so that nobody's build breaks or begins anew.
install(CODE "set(source \"${PROJECT_SOURCE_DIR}\")\nset(made \"${PROJECT_BINARY_DIR}/installed/caucus\")")
install(CODE [[
  function(make_header name text)
    set(known "")
    if(EXISTS "${made}/${name}")
      file(READ "${made}/${name}" known)
    endif()
    if(NOT known STREQUAL text)
      file(WRITE "${made}/${name}" "${text}")
    endif()
  endfunction()

  set(folders base membership raft persistence transport)
  set(wanted)
  foreach(folder IN LISTS folders ITEMS include/caucus)
    file(GLOB_RECURSE headers RELATIVE "${source}" "${source}/${folder}/*.hpp")
    foreach(header IN LISTS headers)
      file(READ "${source}/${header}" text)
      string(REGEX REPLACE "#include \"((base|membership|raft|persistence|transport)/[^\"]*)\""
             "#include <caucus/core/\\1>" text "${text}")
      string(REGEX REPLACE "^include/caucus/" "" name "${header}")
      if(name STREQUAL header)
        set(name "core/${header}")
      endif()
      make_header("${name}" "${text}")
      list(APPEND wanted "${name}")
    endforeach()
  endforeach()
  file(GLOB_RECURSE there RELATIVE "${made}" "${made}/*.hpp")
  list(REMOVE_ITEM there ${wanted})
  foreach(name IN LISTS there)
    file(REMOVE "${made}/${name}")
  endforeach()
]])
install(DIRECTORY ${PROJECT_BINARY_DIR}/installed/caucus DESTINATION ${CMAKE_INSTALL_INCLUDEDIR})
if(TARGET caucus_actors)
  set_target_properties(caucus_actors PROPERTIES EXPORT_NAME caucus)
  target_include_directories(caucus_actors PUBLIC $<INSTALL_INTERFACE:${CMAKE_INSTALL_INCLUDEDIR}>)
endif()
if(TARGET caucus_testing) # Its header is a public one.
  list(APPEND targets caucus_testing)
endif()
install(TARGETS ${targets} EXPORT caucusTargets ARCHIVE DESTINATION ${CMAKE_INSTALL_LIBDIR}
        LIBRARY DESTINATION ${CMAKE_INSTALL_LIBDIR})
install(EXPORT caucusTargets NAMESPACE caucus:: DESTINATION ${package_dir})

# A static library needs at link time what it uses privately, so the package finds all of these.
set(CAUCUS_DEPENDENCIES)
foreach(target IN LISTS targets)
  get_target_property(linked ${target} INTERFACE_LINK_LIBRARIES)
  foreach(name spdlog fmt CURL OpenSSL nlohmann_json msgpackc-cxx msgpack-cxx CLI11)
    if(linked MATCHES "(^|;|:)${name}(::|;|>|$)")
      list(APPEND CAUCUS_DEPENDENCIES ${name})
    endif()
  endforeach()
endforeach()
list(REMOVE_DUPLICATES CAUCUS_DEPENDENCIES)

configure_package_config_file(
  ${CMAKE_CURRENT_LIST_DIR}/caucusConfig.cmake.in ${PROJECT_BINARY_DIR}/package/caucusConfig.cmake
  INSTALL_DESTINATION ${package_dir} NO_SET_AND_CHECK_MACRO)
write_basic_package_version_file(${PROJECT_BINARY_DIR}/package/caucusConfigVersion.cmake
                                 COMPATIBILITY SameMajorVersion)
install(
  FILES ${PROJECT_BINARY_DIR}/package/caucusConfig.cmake ${PROJECT_BINARY_DIR}/package/caucusConfigVersion.cmake
        ${CMAKE_CURRENT_LIST_DIR}/find_caf.cmake ${CMAKE_CURRENT_LIST_DIR}/find_lz4.cmake
        ${CMAKE_CURRENT_LIST_DIR}/find_nghttp2.cmake ${CMAKE_CURRENT_LIST_DIR}/find_rocksdb.cmake
  DESTINATION ${package_dir})

# Its paths begin at the file itself, so that the whole may be moved.
cmake_path(RELATIVE_PATH CMAKE_INSTALL_FULL_INCLUDEDIR BASE_DIRECTORY ${CMAKE_INSTALL_FULL_LIBDIR}
           OUTPUT_VARIABLE include_from_libdir)
configure_file(${CMAKE_CURRENT_LIST_DIR}/caucus.pc.in ${PROJECT_BINARY_DIR}/package/caucus.pc @ONLY)
install(FILES ${PROJECT_BINARY_DIR}/package/caucus.pc DESTINATION ${CMAKE_INSTALL_LIBDIR}/pkgconfig)

install(FILES ${PROJECT_SOURCE_DIR}/LICENSE DESTINATION ${CMAKE_INSTALL_DATADIR}/doc/caucus COMPONENT license)
install(FILES ${PROJECT_SOURCE_DIR}/docs/alerts.yml DESTINATION ${CMAKE_INSTALL_DATADIR}/caucus COMPONENT tool)

if(CAUCUS_PRIVATE_LIBDIR) # For packages that bring libraries along: each program looks in a folder of its own name.
  foreach(program caucus caucus-kv)
    set_target_properties(${program} PROPERTIES INSTALL_RPATH ${CAUCUS_PRIVATE_LIBDIR}/${program})
  endforeach()
endif()
