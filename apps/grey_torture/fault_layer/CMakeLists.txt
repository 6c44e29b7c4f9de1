# For LD_PRELOAD, by the torture rig alone; nothing is linked to it.
add_library(grey_fault_layer MODULE files.cc rings.cc clocks.cc shared.cc)
target_link_libraries(grey_fault_layer PRIVATE ${CMAKE_DL_LIBS} PkgConfig::URING)
# It finds the functions that it stands in front of by name.
target_link_options(grey_fault_layer PRIVATE LINKER:--no-as-needed)
target_include_directories(grey_fault_layer PRIVATE ${CMAKE_SOURCE_DIR})
target_compile_options(grey_fault_layer PRIVATE -Wall -Wextra -Werror -fvisibility=hidden)

grey_test(fault_layer_test SOURCES fault_layer_test.cc LIBS ${CMAKE_DL_LIBS} PkgConfig::URING THREADS)
target_compile_definitions(fault_layer_test PRIVATE FAULT_LAYER="$<TARGET_FILE:grey_fault_layer>")
add_dependencies(fault_layer_test grey_fault_layer)
