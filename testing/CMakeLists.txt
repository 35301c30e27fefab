# The disk in memory that a crash may make forget; for tests of every layer above persistence.
file(GLOB disk_sources CONFIGURE_DEPENDS disk/*.cpp)
add_library(caucus_memory_disk OBJECT ${disk_sources})
caucus_unit(caucus_memory_disk all)
target_link_libraries(caucus_memory_disk PUBLIC caucus::persistence PRIVATE caucus_warnings)

# What include/caucus/testing.hpp declares: linked by tests, of ours and of our users.
file(GLOB sources CONFIGURE_DEPENDS *.cpp)
add_library(caucus_testing STATIC ${sources} $<TARGET_OBJECTS:caucus_memory_disk>)
caucus_unit(caucus_testing clocks MATCHING shifted_clocks COLD)
caucus_unit(caucus_testing all COLD)
add_library(caucus::testing ALIAS caucus_testing)
set_target_properties(caucus_testing PROPERTIES EXPORT_NAME testing)
target_link_libraries(caucus_testing PUBLIC caucus_actors PRIVATE $<BUILD_INTERFACE:caucus_warnings>)
foreach(clock time clock_gettime gettimeofday _ZNSt6chrono3_V212system_clock3nowEv _ZNSt6chrono3_V212steady_clock3nowEv)
  target_link_options(caucus_testing INTERFACE "LINKER:--wrap=${clock},--undefined=__wrap_${clock}")
endforeach()
