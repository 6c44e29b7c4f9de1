grey_program(grey-demo SOURCES main.cc DEPS flags base client dev_cluster tree_copy LIBS nlohmann_json::nlohmann_json)
