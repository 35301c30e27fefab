# The manual: its commands run, its code compiles, its links lead somewhere.

# The fragments that pages show are parts of these sources.
file(GLOB snippets CONFIGURE_DEPENDS snippets/*.cpp)
add_library(manual_snippets OBJECT ${snippets})
target_compile_options(manual_snippets PRIVATE -O0)
target_include_directories(manual_snippets PRIVATE ${CMAKE_SOURCE_DIR})
target_link_libraries(manual_snippets PRIVATE caucus::testing doctest::doctest caucus_warnings)

# Pages that build a program find the library here.
add_test(NAME "manual: install" COMMAND ${CMAKE_COMMAND} --install ${CMAKE_BINARY_DIR}
                                        --prefix ${CMAKE_BINARY_DIR}/manual-prefix)
set_tests_properties("manual: install" PROPERTIES LABELS manual FIXTURES_SETUP installed)

list(JOIN CMAKE_PREFIX_PATH : prefixes)
set(environment CAUCUS_BUILD_DIR=${CMAKE_BINARY_DIR} PYTHONDONTWRITEBYTECODE=1 CXX=${CMAKE_CXX_COMPILER}
                CMAKE_PREFIX_PATH=${prefixes})
if(CAUCUS_SANITIZE)
  list(APPEND environment CXXFLAGS=-fsanitize=address,undefined)
endif()
function(caucus_manual_test name)
  add_test(NAME "manual: ${name}" COMMAND ${Python3_EXECUTABLE} ${ARGN} WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
  set_tests_properties("manual: ${name}" PROPERTIES LABELS manual TIMEOUT 1200 SKIP_RETURN_CODE 77
                       FIXTURES_REQUIRED installed ENVIRONMENT "${environment}")
endfunction()

caucus_manual_test(text ${CMAKE_CURRENT_SOURCE_DIR}/text_test.py)
caucus_manual_test(site ${CMAKE_CURRENT_SOURCE_DIR}/site_test.py)

file(GLOB_RECURSE all_pages CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/docs/*.md)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${all_pages} ${CMAKE_SOURCE_DIR}/README.md)
execute_process(COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/pages.py OUTPUT_VARIABLE pages
                COMMAND_ERROR_IS_FATAL ANY)
foreach(page IN LISTS pages)
  caucus_manual_test(${page} run_page.py ${page})
endforeach()
