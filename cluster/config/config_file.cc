#include "cluster/config/config_file.h"

#include <yaml-cpp/yaml.h>

#include <algorithm>
#include <set>

#include "cluster/config/endpoint_check.h"
#include "cluster/config/setting.h"

namespace grey::cluster {

namespace {

constexpr const char* nodes_path = "cluster.nodes";

// One file being read: remembers the first thing that is wrong with it.
class Reader {
 public:
  explicit Reader(const std::string& name) : name_(name) {}

  Result<ConfigFile> read(const YAML::Node& root) {
    read_map(root, "");
    if (error_) return std::unexpected(error_);
    return std::move(file_);
  }

 private:
  /// The map at `path` ("" for the whole file), whose keys lead on to settings.
  void read_map(const YAML::Node& node, const std::string& path) {
    if (!node.IsMap()) return bad(node, name_of(path) + " must be a map");
    const std::string prefix = path.empty() ? "" : path + ".";
    std::set<std::string> seen;
    for (const auto& entry : node) {
      if (error_) return;
      if (!entry.first.IsScalar()) return bad(entry.first, "a key must be a text");
      const std::string& key = entry.first.Scalar();
      const std::string name = prefix + key;
      if (!seen.insert(key).second) return bad(entry.first, "'" + name + "' twice");
      read_entry(entry.first, entry.second, name, prefix);
    }
  }

  void read_entry(const YAML::Node& key, const YAML::Node& value, const std::string& path,
                  const std::string& prefix) {
    if (path == nodes_path) return read_nodes(value);
    const auto& table = settings();
    if (std::ranges::any_of(table, [&](const Setting& s) { return s.path == path; })) {
      if (!value.IsScalar()) return bad(value, "'" + path + "' must be a single value");
      file_.settings[path] = {value.Scalar(), where(value)};
    } else if (std::ranges::any_of(
                   table, [&](const Setting& s) { return s.path.starts_with(path + "."); })) {
      read_map(value, path);
    } else {
      set(ErrorCode::config_unknown_key, key,
          "'" + key.Scalar() + "' in " +
              name_of(prefix.empty() ? "" : prefix.substr(0, prefix.size() - 1)) +
              "; known are: " + keys_below(prefix));
    }
  }

  void read_nodes(const YAML::Node& list) {
    file_.nodes_where = where(list);
    if (!list.IsSequence()) return bad(list, "'cluster.nodes' must be a list");
    for (const YAML::Node& item : list) {
      if (error_) return;
      read_node(item);
    }
  }

  void read_node(const YAML::Node& item) {
    if (!item.IsMap()) return bad(item, "a node must be a map");
    TopologyNode node;
    std::set<std::string> seen;
    for (const auto& entry : item) {
      const std::string key = entry.first.IsScalar() ? entry.first.Scalar() : "";
      if (!seen.insert(key).second) return bad(entry.first, "'" + key + "' twice in a node");
      if (!entry.second.IsScalar())
        return bad(entry.second, "'" + key + "' must be a single value");
      const std::string& given = entry.second.Scalar();
      if (key == "id") {
        const auto id = parse_whole_number(given, 1, ~NodeId{0});
        if (!id) return bad(entry.second, "id of a node: " + id.error().detail);
        node.id = static_cast<NodeId>(*id);
      } else if (key == "endpoint") {
        node.endpoint = given;
      } else if (key == "peer_endpoint") {
        if (const Status sound = check_endpoint(given); !sound) {
          return bad(entry.second, "peer_endpoint: " + sound.error().detail);
        }
        node.peer_endpoint = given;
      } else if (key == "rack") {
        node.rack = given;
      } else if (key == "zone") {
        node.zone = given;
      } else if (key == "preferred_home") {
        if (given != "true" && given != "false") {
          return bad(entry.second, "preferred_home: '" + given + "' is neither true nor false");
        }
        node.preferred_home = given == "true";
      } else {
        return set(ErrorCode::config_unknown_key, entry.first,
                   "'" + key +
                       "' in a node; known are: endpoint, id, peer_endpoint, preferred_home, rack, "
                       "zone");
      }
    }
    if (const Status sound = check_endpoint(node.endpoint); !sound) {
      return bad(item, "endpoint of node " + std::to_string(node.id) + ": " + sound.error().detail);
    }
    file_.nodes.push_back(std::move(node));
  }

  static std::string name_of(const std::string& path) {
    return path.empty() ? "the configuration" : "'" + path + "'";
  }

  /// The keys that may stand in the map whose settings' paths begin with `prefix`.
  static std::string keys_below(const std::string& prefix) {
    std::set<std::string> keys;
    if (prefix == "cluster.") keys.insert("nodes");
    for (const Setting& setting : settings()) {
      if (!setting.path.starts_with(prefix)) continue;
      const std::string rest = setting.path.substr(prefix.size());
      keys.insert(rest.substr(0, rest.find('.')));
    }
    std::string out;
    for (const std::string& key : keys) out += (out.empty() ? "" : ", ") + key;
    return out;
  }

  std::string where(const YAML::Node& node) const {
    const YAML::Mark mark = node.Mark();
    return name_ + (mark.is_null() ? "" : ":" + std::to_string(mark.line + 1));
  }
  void bad(const YAML::Node& node, const std::string& what) {
    set(ErrorCode::config_bad_value, node, what);
  }
  void set(ErrorCode code, const YAML::Node& node, const std::string& what) {
    if (!error_) error_ = {code, where(node) + ": " + what};
  }

  const std::string& name_;
  ConfigFile file_;
  Error error_;
};

}  // namespace

Result<ConfigFile> read_config_file(const std::string& text, const std::string& name) {
  try {
    return Reader(name).read(YAML::Load(text));
  } catch (const YAML::Exception& error) {
    const std::string line = error.mark.is_null() ? "" : ":" + std::to_string(error.mark.line + 1);
    return fail(ErrorCode::config_syntax, name + line + ": " + error.msg);
  }
}

}  // namespace grey::cluster
