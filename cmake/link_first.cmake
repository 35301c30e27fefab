# Of each inline function, the linker keeps the first copy that it meets. That should be the most optimized one: with
# the copies from test cases, which aren't optimized at all, a library's searches take five times as long.

# caucus_link_first(<target> <library>...)
#
# Puts our static libraries among these, and those that they use, in front of the target's own objects.
function(caucus_link_first target)
  set(queue ${ARGN})
  set(archives)
  while(queue)
    list(POP_FRONT queue library)
    if(NOT TARGET ${library})
      continue()
    endif()
    get_target_property(type ${library} TYPE)
    get_target_property(is_imported ${library} IMPORTED)
    get_target_property(used ${library} INTERFACE_LINK_LIBRARIES)
    if(type STREQUAL STATIC_LIBRARY AND NOT is_imported)
      list(APPEND archives $<TARGET_FILE:${library}>) # CMake drops options that repeat.
    endif()
    if(used)
      list(APPEND queue ${used})
    endif()
  endwhile()
  target_link_options(${target} PRIVATE LINKER:--whole-archive ${archives} LINKER:--no-whole-archive)
endfunction()
