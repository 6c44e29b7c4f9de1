add_subdirectory(core)
grey_program(greyctl
  SOURCES main.cc completion_command.cc config_command.cc context.cc input.cc copy_job.cc data_commands.cc
          entry_export.cc explain_command.cc line_copy.cc list_commands.cc node_reports.cc rebuild_command.cc repair_command.cc
          status_command.cc tree_commands.cc
          bench_command.cc dev_command.cc dev_control.cc dev_directory.cc dev_secrets.cc dev_session.cc
          dev_terminal.cc version_command.cc
  DEPS base client flags protocol secrets dev_cluster tree_copy load load_core greyctl_core
  LIBS CLI11::CLI11 nlohmann_json::nlohmann_json)
target_compile_definitions(greyctl PRIVATE GREY_VERSION="${PROJECT_VERSION}")
