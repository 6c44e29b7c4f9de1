# One call of greyd on its files fails, or is its last: nothing is lost, and nothing wrong is said.
add_subdirectory(rig)
grey_program(grey-file-faults SOURCES file_faults_main.cc DEPS flags file_faults_rig)
grey_test(file_faults_test SOURCES file_faults_test.cc DEPS file_faults_rig TIMEOUT 600 PROCESSES)
