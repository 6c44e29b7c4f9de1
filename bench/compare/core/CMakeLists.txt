grey_module(compare_core DEPS base html LIBS nlohmann_json::nlohmann_json)
