grey_module(compare_core DEPS base html LIBS Boost::headers nlohmann_json::nlohmann_json)
