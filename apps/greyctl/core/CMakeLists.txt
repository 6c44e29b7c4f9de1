grey_module(greyctl_core DEPS base transport client html tree_copy load_core LIBS yaml-cpp nlohmann_json::nlohmann_json)
