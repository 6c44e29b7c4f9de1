// One thing that is compared: its processes, and how it is put under load.
#pragma once
#include <sys/types.h>

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "base/error.h"
#include "bench/compare/run/meter.h"
#include "bench/compare/run/shape.h"

namespace grey::compare {

/// Blocking; one thread's.
class System {
 public:
  virtual ~System() = default;  // ends its processes, and waits for that
  /// Starts the processes, with their data in `directory`, which is new and empty, and what they
  /// print in `directory`/NAME.log. Returns when they serve.
  virtual Status start(const std::string& directory) = 0;
  /// Of the servers: children of this process.
  virtual std::vector<pid_t> processes() const = 0;
  /// Keeps as much under way as `shape` says until the meter has enough, then waits for the rest.
  /// What an operation is refused for goes to the meter; an error means that there was no run.
  virtual Status drive(const Shape& shape, Meter& meter) = 0;
  /// What the system itself has measured in the last drive(); more measures of the sample.
  virtual std::map<std::string, double> own_measures() const { return {}; }
};

/// Where programs are found.
struct Programs {
  std::string greyd;
  std::string folder;  // of the comparison's own: compare_bare_server and others
  std::string etcd = "/usr/bin/etcd";
  std::string redis = "/usr/bin/redis-server";
};

/// What of a system is Grey's, and can be held against that of another build.
enum class Built : std::uint8_t { nothing, servers, servers_and_client };

struct SystemKind {
  std::string id;
  std::string name;      // for people: "etcd 3.4"
  std::string settings;  // how it is run, and why so
  std::function<std::unique_ptr<System>(const Programs& programs)> make;
  Built built = Built::nothing;
  std::uint64_t keys = 0;  // that it holds and is asked for; 0: as many as the row says
  int fill_depth = 0;      // under way on each connection while it is filled; 0: as in the row
};

}  // namespace grey::compare
