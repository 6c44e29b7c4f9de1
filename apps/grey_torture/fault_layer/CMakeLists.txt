# For LD_PRELOAD, by the torture rig alone; not linked to anything.
add_library(grey_fault_layer MODULE files.cc clocks.cc shared.cc)
target_link_libraries(grey_fault_layer PRIVATE ${CMAKE_DL_LIBS})
target_include_directories(grey_fault_layer PRIVATE ${CMAKE_SOURCE_DIR})
target_compile_options(grey_fault_layer PRIVATE -Wall -Wextra -Werror -fvisibility=hidden)

grey_test(fault_layer_test SOURCES files_test.cc LIBS ${CMAKE_DL_LIBS})
target_compile_definitions(fault_layer_test PRIVATE FAULT_LAYER="$<TARGET_FILE:grey_fault_layer>")
add_dependencies(fault_layer_test grey_fault_layer)
