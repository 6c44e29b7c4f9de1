// A client that reads, writes, removes and compare-and-swaps, and says of each operation what the
// linearizability checker wants to know. Every value that it writes is written once.
//
// Blocking; for one thread. Needs the clock of all others whose records join the same history.
#pragma once
#include <cstdint>
#include <string>

#include <grey/sync_client.h>

#include "base/clock.h"
#include "base/random.h"
#include "sim/lincheck/record.h"

namespace grey {

class RecordedClient {
 public:
  using Value = lincheck::Record::Value;

  /// `process` tells its operations and its values from those of others. Throws as SyncClient does.
  RecordedClient(const Options& options, const Clock& clock, std::uint32_t process)
      : client_(options), clock_(clock), process_(process) {}

  lincheck::Record get(const std::string& key);
  /// `ttl_ms`: how long the value lives; 0: until it is replaced.
  lincheck::Record put(const std::string& key, std::uint64_t ttl_ms = 0);
  lincheck::Record remove(const std::string& key);
  lincheck::Record cas(const std::string& key, const Value& expected);
  /// Any of them, reads most often. `believed`: what the key held when somebody looked last.
  lincheck::Record any(const std::string& key, const Value& believed, Random& random);

 private:
  lincheck::Record begin(lincheck::Kind kind, const std::string& key) const;
  void end(lincheck::Record& record, const boost::system::error_code& error) const;
  std::string fresh_value();

  SyncClient client_;
  const Clock& clock_;
  const std::uint32_t process_;
  std::uint64_t values_ = 0;
};

}  // namespace grey
