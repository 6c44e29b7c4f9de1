cmake_minimum_required(VERSION 3.25)
project(grey VERSION 0.1.0 LANGUAGES CXX)

set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
list(PREPEND CMAKE_MODULE_PATH "${CMAKE_SOURCE_DIR}/cmake")

include(GreyOptions)
include(GreyDependencies)
include(GreyUnits)
include(GreyModule)

enable_testing()

# Bottom to top: a module may only depend on modules named above it. The speed of the first ones is
# Grey's, and must not depend on which files happen to share a batch.
set(GREY_MEASURED_MODULES ON)
add_subdirectory(base)
add_subdirectory(metrics)
add_subdirectory(flowcontrol)
add_subdirectory(breaker)
add_subdirectory(protocol)
add_subdirectory(transport)
add_subdirectory(rpc)
add_subdirectory(storage)
add_subdirectory(cluster)
add_subdirectory(client)
set(GREY_MEASURED_MODULES OFF)
add_subdirectory(sim)
add_subdirectory(apps)
add_subdirectory(tests)
add_subdirectory(bench)
add_subdirectory(tools)
add_subdirectory(model)
add_subdirectory(fuzz)

include(GreyInstall)
