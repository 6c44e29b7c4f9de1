// How a client behaves. Every wait has a limit; zero durations are not allowed.
#pragma once
#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <vector>

namespace grey {

/// How a client behaves. Checked by the client's constructor.
struct Options {
  /// "host:port" of some nodes; one that answers is enough, it tells of the others. A host is an
  /// address or a name. Names are looked up without blocking, again at every connection attempt,
  /// and all addresses of a name are tried.
  std::vector<std::string> seeds = {};
  /// Numeric "host:port" of name servers to ask; empty: those of the system.
  std::vector<std::string> name_servers = {};
  /// Whose keys: 1 to 64 bytes.
  std::string tenant = "default";
  /// If not empty, nodes of another cluster are refused.
  std::string cluster_id = {};
  /// The secret that nodes share with clients, at least 16 bytes; empty: connections are not
  /// encrypted. With one, unencrypted nodes are refused.
  std::string secret = {};

  /// Of an operation that does not say otherwise.
  std::chrono::milliseconds timeout{10'000};
  /// How long an operation waits for the first node to be reachable (at most its timeout).
  std::chrono::milliseconds connect_wait{10'000};
  /// After which a get goes on to another replica, and RESOLVE too; not while that node keeps
  /// sending answers or taking requests: the link may be slow. From an operation's second attempt
  /// that has run out of time, each gets twice as much.
  std::chrono::milliseconds attempt_timeout{1'000};
  /// Likewise, after which the fate of an unanswered write is asked for elsewhere. A write, and
  /// that question, get a second more for each 4 MB that it carries.
  std::chrono::milliseconds write_attempt_timeout{3'000};
  /// How often a connection is probed.
  std::chrono::milliseconds ping_interval{250};
  /// A node that does not answer a probe within this time counts as down.
  std::chrono::milliseconds liveness_timeout{750};
  /// Of one connection attempt, with the look-up of the name.
  std::chrono::milliseconds connect_timeout{2'000};

  /// Operations under way; further ones end at once with errc::overloaded, nothing sent.
  std::size_t operations_max = 4096;
  /// Bytes of the keys and values that those hold; as above. (A larger one is let in alone.)
  std::size_t bytes_max = 256u << 20;

  /// Hedged reads: a get that has waited for longer than 95 of 100 recent ones is also asked of a
  /// second replica; the first answer counts. At most so many of a hundred gets; 0: never.
  unsigned hedge_percent = 5;
  /// Retries (asking nodes again that have been asked and did not do it) are at most so many of a
  /// hundred operations, with 100 saved up at most; beyond that an operation ends with what the
  /// nodes said. Going to another node, and questions about a write in doubt, are no retries.
  /// Beside these are the retries after an `overloaded` for which the client has slowed down.
  unsigned retry_percent = 20;
  /// And so many more in every second, for a program that makes few operations.
  unsigned retries_per_second = 10;
};

/// Of one operation.
struct OperationOptions {
  /// Instead of Options::timeout.
  std::optional<std::chrono::milliseconds> timeout = {};
};

struct StatusOptions {
  /// Instead of Options::timeout.
  std::optional<std::chrono::milliseconds> timeout = {};
  /// Tell, too, how each range that the node compares stands with its other replicas.
  bool ranges = false;
};

/// How many of a key's replicas a read needs.
enum class ReadLevel {
  majority,  ///< Linearizable.
  /// Linearizable, and all replicas agree; what is behind is brought up to date on the way. Ends
  /// with errc::not_all_agreed if one cannot be reached.
  all,
  /// A *stale read*: one replica's record, at once, also without a majority. Others may have
  /// replaced or removed the value long ago; a value seen here says nothing of what the next read
  /// of any level sees.
  one_stale
};

/// How many of a key's replicas a write needs. Every level is linearizable.
enum class WriteLevel {
  majority,  ///< Success means that a majority has it.
  /// Success means that all replicas have it. Ends with errc::not_all_replicas if it was applied
  /// and one of them did not say in time that it has it.
  all
};

/// What an answer to a write waits for.
enum class Durability {
  synced,  ///< Success means: on the disks of a majority.
  /// The answer comes as soon as the write is on its way: WriteResult::pending is true. It is then
  /// on no disk yet for all that is known, and not known to be chosen: it may take effect a moment
  /// later, lose against another write as though it had come before it, or be lost with its
  /// coordinator. async_resolve() with the result's token tells which. Writes and reads of others
  /// are as linearizable as ever.
  async
};

/// Of a get and an exists.
struct GetOptions {
  /// Instead of Options::timeout.
  std::optional<std::chrono::milliseconds> timeout = {};
  ReadLevel level = ReadLevel::majority;  ///< How many replicas it needs.
};

/// Of a put, a remove or a compare-and-swap.
struct WriteOptions {
  /// Instead of Options::timeout.
  std::optional<std::chrono::milliseconds> timeout = {};
  WriteLevel level = WriteLevel::majority;     ///< How many replicas it needs.
  Durability durability = Durability::synced;  ///< async with level all is errc::usage.
  /// How long the value lives, from the call: 1 ms to 100 years; not with removals (errc::usage).
  /// The nodes' clocks decide when it ends, so it ends early or late by as much as they are wrong;
  /// but once a read has reported it gone, no (linearizable) read sees it again.
  std::optional<std::chrono::milliseconds> ttl = {};
};

}  // namespace grey
