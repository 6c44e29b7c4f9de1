#include "bench/compare/peers/limits.h"

#include <fcntl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>

#include "base/check.h"
#include "base/endian.h"
#include "base/hash.h"
#include "bench/bare_ring.h"
#include "bench/compare/load/stream_load.h"
#include "bench/compare/peers/grey_calls.h"
#include "bench/compare/peers/processes.h"
#include "bench/compare/run/value_cycle.h"
#include "bench/compare/servers/skeleton.h"

namespace grey::compare {

namespace {

/// The same request again and again, and answers of one size.
class Fixed final : public Dialogue {
 public:
  Fixed(Bytes request, std::size_t answer_bytes)
      : request_(std::move(request)), answer_bytes_(answer_bytes) {}
  void ask(Bytes& out) override { out += request_; }
  std::size_t hear(std::string_view bytes, std::string_view&) override {
    return bytes.size() < answer_bytes_ ? 0 : answer_bytes_;
  }

 private:
  const Bytes request_;
  const std::size_t answer_bytes_;
};

/// One process of compare_bare_server.
class BareSystem : public System {
 public:
  BareSystem(const Programs& programs, const char* what)
      : program_(programs.folder + "/compare_bare_server"), what_(what) {}
  Status start(const std::string& directory) override {
    const auto ports = processes_.reserve_ports(1);
    if (!ports) return std::unexpected(ports.error());
    port_ = ports->front();
    const Status up =
        processes_.start({program_, what_, std::to_string(port_)}, directory + "/server.log");
    return up ? processes_.wait_for(port_) : up;
  }
  std::vector<pid_t> processes() const override { return processes_.ids(); }

 protected:
  const std::string program_;
  const char* const what_;
  std::uint16_t port_ = 0;
  Processes processes_;
};

class BareEcho final : public BareSystem {
 public:
  explicit BareEcho(const Programs& programs) : BareSystem(programs, "echo") {}
  Status drive(const Shape& shape, Meter& meter) override {
    Fixed echo(Bytes(shape.value_bytes, 'm'), shape.value_bytes);
    return run_stream_load({port_}, shape, echo, meter);
  }
};

class BareSend final : public BareSystem {
 public:
  BareSend(const Programs& programs, bool with_crc)
      : BareSystem(programs, "sink"), with_crc_(with_crc) {}
  Status drive(const Shape& shape, Meter& meter) override {
    const SystemClock clock;
    Bytes message(shape.value_bytes, 'm');
    const int connection = bench::try_connect_to(port_);
    meter.begin(clock.now());
    bool sent = true;
    while (sent && !meter.is_over(clock.now())) {
      if (with_crc_) store_be(message.data(), crc32(0, message));
      for (std::size_t at = 0; sent && at < message.size();) {
        const ssize_t size =
            ::send(connection, message.data() + at, message.size() - at, MSG_NOSIGNAL);
        sent = size > 0;
        at += static_cast<std::size_t>(std::max<ssize_t>(size, 0));
      }
      meter.ended_untimed(1);
    }
    ::close(connection);
    return sent ? Status{} : fail(ErrorCode::connection_reset, "the reader has gone");
  }

 private:
  const bool with_crc_;
};

class BareDisk final : public System {
 public:
  Status start(const std::string& directory) override {
    file_ = ::open((directory + "/log").c_str(), O_CREAT | O_RDWR | O_CLOEXEC, 0600);
    if (file_ < 0) return fail(ErrorCode::file_error, directory + "/log");
    const Bytes zeros(file_bytes, '\0');
    const bool filled =
        ::write(file_, zeros.data(), zeros.size()) == static_cast<ssize_t>(zeros.size()) &&
        ::fsync(file_) == 0;
    return filled ? Status{} : fail(ErrorCode::file_error, "cannot fill " + directory + "/log");
  }
  ~BareDisk() override {
    if (file_ >= 0) ::close(file_);
  }
  std::vector<pid_t> processes() const override { return {}; }
  Status drive(const Shape& shape, Meter& meter) override {
    const SystemClock clock;
    const Bytes record(shape.value_bytes, 'r');
    meter.begin(clock.now());
    for (MonotonicTime now = clock.now(); !meter.is_over(now);) {
      const MonotonicTime asked_at = now;
      if (at_ + record.size() > file_bytes) at_ = 0;
      GREY_CHECK(::pwrite(file_, record.data(), record.size(), static_cast<off_t>(at_)) ==
                 static_cast<ssize_t>(record.size()));
      GREY_CHECK(::fdatasync(file_) == 0);
      at_ += record.size();
      now = clock.now();
      meter.ended(asked_at, now);
    }
    return {};
  }

 private:
  static constexpr std::size_t file_bytes = 16u << 20;
  int file_ = -1;
  std::size_t at_ = 0;
};

/// What skeletons are asked. Keys and values are made only for who looks at them.
class Records final : public Dialogue {
 public:
  Records(const Shape& shape, bool has_keys)
      : has_keys_(has_keys), keys_(shape), values_(shape.value_bytes) {
    constexpr std::uint32_t small = skeleton_key_bytes;  // a key, or an acknowledgement
    const auto value = static_cast<std::uint32_t>(shape.value_bytes);
    const bool reads = shape.operation == Operation::get;
    head_ = {reads ? small : small + value, reads ? value : small};
    request_.assign(sizeof head_ + head_.record_bytes, 'r');
    std::memcpy(request_.data(), &head_, sizeof head_);
  }
  void ask(Bytes& out) override {
    if (has_keys_) {
      request_.replace(sizeof head_, skeleton_key_bytes, ByteView(key_name(keys_.next())));
      values_.next().view().copy(request_.data() + sizeof head_ + skeleton_key_bytes,
                                 head_.record_bytes - skeleton_key_bytes);
    }
    out += request_;
  }
  std::size_t hear(std::string_view bytes, std::string_view&) override {
    return bytes.size() < head_.answer_bytes ? 0 : head_.answer_bytes;
  }

 private:
  const bool has_keys_;
  KeyOrder keys_;
  ValueCycle values_;
  SkeletonHead head_;
  Bytes request_;
};

enum class Keeps { nothing, log, database };
enum class Formats { none, greys };

class Skeleton final : public System {
 public:
  Skeleton(const Programs& programs, Keeps keeps, Formats formats = Formats::none,
           std::size_t quorums = 1)
      : program_(programs.folder +
                 (keeps == Keeps::database ? "/compare_rocksdb_server" : "/compare_bare_server")),
        keeps_(keeps),
        formats_(formats),
        quorums_(quorums) {}
  Status start(const std::string& directory) override {
    const auto ports = processes_.reserve_ports(3 * quorums_);
    if (!ports) return std::unexpected(ports.error());
    const auto name = [&](std::size_t i) { return std::to_string((*ports)[i]); };
    const char* const lead = formats_ == Formats::greys ? "lead-formats" : "lead";
    for (std::size_t i = 0; i < ports->size(); ++i) {
      const bool leads = i % 3 == 2;  // when its followers are there
      std::vector<std::string> arguments = {program_, leads ? lead : "follow", name(i)};
      if (leads) arguments.insert(arguments.end(), {name(i - 2), name(i - 1)});
      if (keeps_ != Keeps::nothing) arguments.push_back(directory + "/" + name(i));
      if (Status up = processes_.start(arguments, directory + "/server.log"); !up) return up;
      if (Status up = processes_.wait_for((*ports)[i]); !up) return up;
      if (leads) leaders_.push_back((*ports)[i]);
    }
    return {};
  }
  std::vector<pid_t> processes() const override { return processes_.ids(); }
  Status drive(const Shape& shape, Meter& meter) override {
    if (formats_ == Formats::greys) {
      const cluster::Topology leader{
          .cluster_id = "compare",
          .replication_factor = 1,
          .nodes = {{1, "127.0.0.1:" + std::to_string(leaders_.front()), "", ""}}};
      Versions unused;
      return drive_store(leader, shape, unused, meter);
    }
    Records records(shape, keeps_ == Keeps::database);
    return run_stream_load(leaders_, shape, records, meter);
  }

 private:
  const std::string program_;
  const Keeps keeps_;
  const Formats formats_;
  const std::size_t quorums_;
  std::vector<std::uint16_t> leaders_;
  Processes processes_;
};

class Mesh final : public System {
 public:
  Mesh(const Programs& programs, std::size_t members)
      : program_(programs.folder + "/compare_bare_server"), members_(members) {}
  Status start(const std::string& directory) override {
    const auto ports = processes_.reserve_ports(members_);
    if (!ports) return std::unexpected(ports.error());
    ports_ = *ports;
    const auto name = [&](std::size_t i) { return std::to_string(ports_[i % members_]); };
    for (std::size_t i = 0; i < members_; ++i) {
      std::vector<std::string> arguments = {program_, "mesh", name(i), directory + "/" + name(i)};
      for (std::size_t other = 1; other < members_; ++other) arguments.push_back(name(i + other));
      if (Status up = processes_.start(arguments, directory + "/server.log"); !up) return up;
      if (Status up = processes_.wait_for(ports_[i]); !up) return up;
    }
    return {};
  }
  std::vector<pid_t> processes() const override { return processes_.ids(); }
  Status drive(const Shape& wanted, Meter& meter) override {
    Shape shape = wanted;
    shape.connections = shape.connections * static_cast<int>(members_) / 3;
    Records records(shape, false);
    return run_stream_load(ports_, shape, records, meter);
  }

 private:
  const std::string program_;
  const std::size_t members_;
  std::vector<std::uint16_t> ports_;
  Processes processes_;
};

}  // namespace

std::unique_ptr<System> make_bare_echo(const Programs& programs) {
  return std::make_unique<BareEcho>(programs);
}
std::unique_ptr<System> make_bare_send(const Programs& programs) {
  return std::make_unique<BareSend>(programs, false);
}
std::unique_ptr<System> make_bare_send_with_crc(const Programs& programs) {
  return std::make_unique<BareSend>(programs, true);
}
std::unique_ptr<System> make_bare_disk(const Programs&) { return std::make_unique<BareDisk>(); }
std::unique_ptr<System> make_skeleton(const Programs& programs) {
  return std::make_unique<Skeleton>(programs, Keeps::log);
}
std::unique_ptr<System> make_skeleton_without_disk(const Programs& programs) {
  return std::make_unique<Skeleton>(programs, Keeps::nothing);
}
std::unique_ptr<System> make_skeleton_with_rocksdb(const Programs& programs) {
  return std::make_unique<Skeleton>(programs, Keeps::database);
}
std::unique_ptr<System> make_formats(const Programs& programs) {
  return std::make_unique<Skeleton>(programs, Keeps::log, Formats::greys);
}
std::unique_ptr<System> make_formats_without_disk(const Programs& programs) {
  return std::make_unique<Skeleton>(programs, Keeps::nothing, Formats::greys);
}
std::unique_ptr<System> make_formats_with_rocksdb(const Programs& programs) {
  return std::make_unique<Skeleton>(programs, Keeps::database, Formats::greys);
}
std::unique_ptr<System> make_two_skeletons(const Programs& programs) {
  return std::make_unique<Skeleton>(programs, Keeps::log, Formats::none, 2);
}
std::unique_ptr<System> make_mesh_of(const Programs& programs, std::size_t members) {
  return std::make_unique<Mesh>(programs, members);
}

}  // namespace grey::compare
