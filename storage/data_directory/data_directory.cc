#include "storage/data_directory/data_directory.h"

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <system_error>
#include <utility>

namespace grey::storage {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t identity_bytes_max = 4096;
constexpr const char* identity_name = "identity";
constexpr const char* identity_copy_name = "identity.copy";
constexpr const char* lock_name = "lock";
constexpr const char* marker_name = "initialising";
constexpr const char* engine_name = "engine";
constexpr const char* forgotten_name = "forgotten";
constexpr const char* new_engine_name = "engine.new";
constexpr const char* unfinished_engine_name = "engine.tmp";
constexpr const char* damaged_name = "damaged";
constexpr const char* damaged_engine_name = "damaged/engine";
constexpr const char* surplus_engine_name = "damaged/engine.surplus";

constexpr std::size_t forgotten_bytes_max = 1u << 20;
constexpr std::size_t damaged_files_max = 16;

std::string in(const std::string& directory, const char* name) { return directory + "/" + name; }

std::unexpected<Error> failed(const std::error_code& error, std::string what) {
  return std::unexpected(storage_error(error.value(), std::move(what)));
}

// Creates `path` and its missing parents, each durable in its own parent.
Status make_directories(const fs::path& path) {
  std::error_code error;
  const fs::file_status found = fs::status(path, error);
  if (!fs::status_known(found)) return failed(error, "looking at " + path.string());
  if (fs::is_directory(found)) return {};
  if (fs::exists(found) || fs::is_symlink(path, error)) {
    return fail(ErrorCode::not_empty, path.string() + " is not a directory");
  }
  const fs::path parent = fs::absolute(path).lexically_normal().parent_path();
  if (auto status = make_directories(parent); !status) return status;
  if (!fs::create_directory(path, error) && error) {
    return failed(error, "creating " + path.string());
  }
  return sync_directory(parent);
}

// True for what an interrupted init may have left. A file system's root has lost+found.
bool is_ours(const std::string& name, bool interrupted) {
  if (name == lock_name || name == "lost+found") return true;
  return interrupted &&
         (name == marker_name || name == engine_name || name == forgotten_name ||
          name == std::string(forgotten_name) + ".tmp" || name == identity_copy_name ||
          name == std::string(identity_copy_name) + ".tmp" ||
          name == std::string(identity_name) + ".tmp" || name == std::string(marker_name) + ".tmp");
}

Status check_unused(const std::string& path) {
  const auto names = names_in(path);
  if (!names) return std::unexpected(names.error());
  if (names->contains(identity_name)) {
    const auto identity = DataDirectory::inspect(path);
    return fail(ErrorCode::not_empty,
                path + " is a data directory already, of " +
                    (identity ? identity->owner.to_string() : identity.error().message()) +
                    "; start greyd on it, or choose another directory");
  }
  const bool interrupted =
      names->contains(marker_name) || names->contains(std::string(marker_name) + ".tmp");
  const auto other = std::ranges::find_if_not(
      *names, [&](const std::string& name) { return is_ours(name, interrupted); });
  if (other == names->end()) return {};
  return fail(ErrorCode::not_empty, path + " holds other files (\"" + *other +
                                        "\"); choose a directory that is empty or new");
}

Result<FileDescriptor> take_lock(const std::string& path) {
  const std::string file = in(path, lock_name);
  auto lock = open_file(file, O_RDWR | O_CREAT);
  if (!lock) return lock;
  if (::flock(lock->number(), LOCK_EX | LOCK_NB) != 0) {
    if (errno != EWOULDBLOCK) return std::unexpected(storage_error(errno, "locking " + file));
    const auto holder = read_file(file, 64);
    return fail(ErrorCode::storage_locked, path + " is in use by process " +
                                               (holder && !holder->empty() ? *holder : "?") +
                                               "; stop that one first");
  }
  const std::string self = std::to_string(::getpid());
  // Only for people; a failure shows up in the writes that matter.
  if (::ftruncate(lock->number(), 0) == 0) {
    [[maybe_unused]] const auto written = ::pwrite(lock->number(), self.data(), self.size(), 0);
  }
  return lock;
}

std::unexpected<Error> foreign(const std::string& path, const DirectoryOwner& found,
                               const DirectoryOwner& expected) {
  std::string what =
      path + " belongs to " + found.to_string() + "; this is " + expected.to_string();
  DirectoryOwner same_topology = found;
  same_topology.topology_hash = expected.topology_hash;
  if (same_topology == expected) {
    what +=
        "; a cluster's nodes, racks, zones, replication factor, virtual nodes and epoch stay as "
        "they were when it was initialised";
  }
  return fail(ErrorCode::storage_foreign, std::move(what));
}

Status rename_durably(const std::string& directory, const char* from, const char* to) {
  std::error_code error;
  fs::rename(in(directory, from), in(directory, to), error);
  if (error) return failed(error, "renaming " + in(directory, from));
  return sync_directory(directory);
}

Status remove_durably(const std::string& directory, const char* name) {
  std::error_code error;
  fs::remove_all(in(directory, name), error);
  if (error) return failed(error, "removing " + in(directory, name));
  return sync_directory(directory);
}

}  // namespace

Result<DirectoryIdentity> DataDirectory::inspect(const std::string& path) {
  const std::string file = in(path, identity_name);
  const auto names = names_in(path);
  if (!names) return std::unexpected(names.error());
  if (!names->contains(identity_name)) {
    std::string reason = path + " does not exist";
    if (names->contains(marker_name)) {
      reason = path + ": an earlier init was interrupted; run it again";
    } else if (std::error_code ignored; fs::exists(path, ignored)) {
      reason = path + " has no file \"identity\"";
    }
    reason += "; if this node's disk was lost: greyd init --replace";
    return fail(ErrorCode::storage_uninitialised, std::move(reason));
  }
  const auto text = read_file(file, identity_bytes_max);
  auto identity =
      text ? parse_identity(*text, file) : Result<DirectoryIdentity>(std::unexpected(text.error()));
  if (identity || identity.error().code != ErrorCode::storage_corrupt) return identity;
  const auto copy = read_file(in(path, identity_copy_name), identity_bytes_max);
  if (!copy) return identity;
  auto spare = parse_identity(*copy, in(path, identity_copy_name));
  return spare ? spare : identity;
}

namespace {

// The copy first: should the other be damaged one day, no incarnation is used twice.
Status write_identity(const std::string& path, const DirectoryIdentity& identity) {
  const std::string text = format_identity(identity);
  if (auto status = write_file_durably(path, identity_copy_name, text); !status) return status;
  return write_file_durably(path, identity_name, text);
}

// Under another name, or half an engine would be taken for one that need not be made.
Status make_engine_if_gone(const std::string& path,
                           const DataDirectory::CreateEngine& create_engine) {
  const auto names = names_in(path);
  if (!names) return std::unexpected(names.error());
  if (names->contains(engine_name)) return {};
  if (auto status = remove_durably(path, unfinished_engine_name); !status) return status;
  if (auto status = create_engine(in(path, unfinished_engine_name)); !status) return status;
  return rename_durably(path, unfinished_engine_name, engine_name);
}

/// `replaces`: a disk that is lost.
Status make_directory(const std::string& path, const DirectoryIdentity& identity, bool replaces,
                      const DataDirectory::CreateEngine& create_engine) {
  if (auto status = check_owner(identity.owner); !status) return status;
  if (auto status = make_directories(path); !status) return status;
  if (auto status = check_unused(path); !status) return status;
  const auto lock = take_lock(path);
  if (!lock) return std::unexpected(lock.error());
  if (auto status = check_unused(path); !status) return status;  // another may have been first

  if (auto status = write_file_durably(path, marker_name, ""); !status) return status;
  if (auto status = remove_durably(path, engine_name); !status) return status;
  if (auto status = create_engine(in(path, engine_name)); !status) return status;
  if (auto status = sync_directory(path); !status) return status;
  if (replaces) {
    if (auto status = write_file_durably(path, forgotten_name, ""); !status) return status;
  }
  if (auto status = write_identity(path, identity); !status) return status;
  return remove_durably(path, marker_name);
}

}  // namespace

Status DataDirectory::init(const std::string& path, const DirectoryOwner& owner,
                           std::int64_t created_unix_ns, const CreateEngine& create_engine) {
  return make_directory(path, {owner, 0, created_unix_ns}, false, create_engine);
}

Status DataDirectory::replace(const std::string& path, const DirectoryOwner& owner,
                              std::int64_t unix_ns, const CreateEngine& create_engine) {
  constexpr std::int64_t ns_per_ms = 1'000'000;
  const auto incarnation =
      static_cast<std::uint64_t>(std::max<std::int64_t>(0, unix_ns / ns_per_ms));
  const auto names = names_in(path);
  if (!names) return std::unexpected(names.error());
  if (!names->contains(identity_name)) {
    return make_directory(path, {owner, incarnation, unix_ns}, true, create_engine);
  }
  const auto lock = take_lock(path);
  if (!lock) return std::unexpected(lock.error());
  auto identity = inspect(path);
  if (!identity) return std::unexpected(identity.error());
  if (identity->owner != owner) return foreign(path, identity->owner, owner);
  if (auto status = write_file_durably(path, forgotten_name, ""); !status) return status;
  if (auto status = make_engine_if_gone(path, create_engine); !status) return status;
  identity->incarnation = std::max(identity->incarnation, incarnation);
  return write_identity(path, *identity);
}

Status DataDirectory::end_memory_loss() {
  if (!memory_lost_) return {};
  Status removed = remove_durably(path_, forgotten_name);
  memory_lost_ = !removed;
  return removed;
}

Result<std::string> DataDirectory::lost_memory() const {
  return read_file(in(path_, forgotten_name), forgotten_bytes_max);
}

Status DataDirectory::note_memory_loss(const std::string& line) {
  const bool was_lost = std::exchange(memory_lost_, true);
  std::string text;
  if (!line.empty()) {
    if (was_lost) {
      const auto known = lost_memory();
      // Too much to remember it piece by piece, or everything already.
      if (!known || known->empty() || known->size() + line.size() >= forgotten_bytes_max) {
        return write_file_durably(path_, forgotten_name, "");
      }
      text = *known;
    }
    text += line + "\n";
  }
  return write_file_durably(path_, forgotten_name, text);
}

// ---- damaged engines --------------------------------------------------------------------------

namespace {

/// What an interrupted replace_engine() has left. The new engine is whole before the old one goes,
/// and the loss is noted before that; without that note an empty engine is never taken.
Status complete_replacement(const std::string& path) {
  const auto names = names_in(path);
  if (!names) return std::unexpected(names.error());
  if (names->contains(new_engine_name)) {
    const bool was_under_way = !names->contains(engine_name) && names->contains(forgotten_name);
    if (Status status = was_under_way ? rename_durably(path, new_engine_name, engine_name)
                                      : remove_durably(path, new_engine_name);
        !status) {
      return status;
    }
  }
  return names->contains(damaged_name) ? remove_durably(path, surplus_engine_name) : Status();
}

Status make_damaged_directory(const std::string& path) {
  std::error_code error;
  fs::create_directory(in(path, damaged_name), error);
  if (error) return failed(error, "creating " + in(path, damaged_name));
  return sync_directory(path);
}

}  // namespace

Status DataDirectory::replace_engine(const CreateEngine& create_engine) {
  if (auto status = note_memory_loss(""); !status) return status;
  if (auto status = complete_replacement(path_); !status) return status;
  if (auto status = create_engine(in(path_, new_engine_name)); !status) return status;
  if (auto status = sync_directory(path_); !status) return status;
  if (auto status = make_damaged_directory(path_); !status) return status;
  const auto kept = names_in(in(path_, damaged_name));
  if (!kept) return std::unexpected(kept.error());
  const bool has_one = kept->contains(engine_name);
  if (auto status =
          rename_durably(path_, engine_name, has_one ? surplus_engine_name : damaged_engine_name);
      !status) {
    return status;
  }
  return complete_replacement(path_);
}

Status DataDirectory::keep_damaged(const std::string& engine_file) const {
  if (auto status = make_damaged_directory(path_); !status) return status;
  const auto kept = names_in(in(path_, damaged_name));
  if (!kept) return std::unexpected(kept.error());
  if (kept->size() >= damaged_files_max) return {};
  std::error_code error;
  fs::create_hard_link(engine_path() + "/" + engine_file,
                       in(path_, damaged_name) + "/" + engine_file, error);
  if (error && error != std::errc::file_exists) return failed(error, "keeping " + engine_file);
  return sync_directory(in(path_, damaged_name));
}

Result<DataDirectory> DataDirectory::open(const std::string& path, const DirectoryOwner& expected) {
  // First without a lock, so that a directory that is not ours is left untouched.
  if (auto found = inspect(path); !found) return std::unexpected(found.error());
  auto lock = take_lock(path);
  if (!lock) return std::unexpected(lock.error());
  auto identity = inspect(path);
  if (!identity) return std::unexpected(identity.error());
  if (identity->owner != expected) return foreign(path, identity->owner, expected);
  if (auto status = complete_replacement(path); !status) return std::unexpected(status.error());
  const auto names = names_in(path);
  if (!names) return std::unexpected(names.error());
  if (!names->contains(engine_name)) {
    return fail(ErrorCode::storage_corrupt,
                in(path, engine_name) +
                    " is gone; `greyd init --replace` makes another, and the node's data come back "
                    "from the other replicas");
  }
  ++identity->incarnation;
  if (auto status = write_identity(path, *identity); !status) {
    return std::unexpected(status.error());
  }
  return DataDirectory(path, std::move(*lock), std::move(*identity),
                       names->contains(forgotten_name));
}

}  // namespace grey::storage
