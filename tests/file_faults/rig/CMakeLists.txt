grey_module(file_faults_rig DEPS base client dev_cluster protocol storage_testing)
target_compile_definitions(grey_file_faults_rig PRIVATE GREYD_PROGRAM="$<TARGET_FILE:greyd>")
add_dependencies(grey_file_faults_rig greyd)
