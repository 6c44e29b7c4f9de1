#include "tests/damage/rig.h"

#include <filesystem>
#include <fstream>
#include <memory>
#include <optional>
#include <utility>

#include "base/check.h"

namespace grey::damage {
namespace {

namespace fs = std::filesystem;

FileKind kind_of(const std::string& name) {
  const std::string file = fs::path(name).filename();
  if (file.ends_with(".sst")) return FileKind::table;
  if (file.ends_with(".value")) return FileKind::value;
  if (file.ends_with(".journal") || file.ends_with(".kept")) return FileKind::log;
  if (file.starts_with("MANIFEST-")) return FileKind::manifest;
  if (file == "CURRENT") return FileKind::current;
  if (file.starts_with("OPTIONS-")) return FileKind::options;
  if (file.starts_with("identity")) return FileKind::identity;
  return FileKind::other;
}

Judged wrong(std::string why) { return {Verdict::wrong, std::move(why)}; }

}  // namespace

std::string Harm::to_string() const {
  if (how == How::removed) return file + " removed";
  if (how == How::cut_short) return file + " cut to " + std::to_string(byte) + " bytes";
  return file + " byte " + std::to_string(byte) + " bit " + std::to_string(bit);
}

/// As one round of greyd: data directory, database, node.
struct Rig::Life {
  Life(Rig& rig, const std::string& suspicion) : trio(rig.trio_) {
    auto opened = storage::DataDirectory::open(rig.copy_, rig.data_.owner());
    if (!opened) {
      failure = opened.error().message();
      return;
    }
    directory.emplace(*std::move(opened));
    storage::RocksDbOptions options = small_options();
    options.on_background_error = [this](const Error& error) { trio.report(error); };
    options.on_bad_file = options.on_background_error;
    auto database = node_disk::open_database(*directory, options, trio.executor(), suspicion,
                                             [](const std::string&) {});
    if (!database) {
      failure = database.error().message();
      return;
    }
    was_mended = database->was_mended;
    engine = std::move(database->engine);
    const node_disk::LostMemory lost = node_disk::lost_memory_of(*directory);
    was_whole_lost = lost.everything;
    if (const Status booted = trio.boot_victim(*engine, lost); !booted) {
      trio.report(booted.error());
    } else if (const Status noted = directory->end_memory_loss(); !noted) {
      failure = noted.error().message();
    }
  }
  ~Life() { trio.end_victim(); }
  Life(const Life&) = delete;
  Life& operator=(const Life&) = delete;

  /// What greyd would end with and begin again; empty: it goes on.
  std::string trouble() const { return trio.trouble() ? trio.trouble()->message() : ""; }

  Trio& trio;
  std::optional<storage::DataDirectory> directory;
  std::unique_ptr<storage::RocksDbEngine> engine;
  std::string failure;  // it does not start
  bool was_mended = false;
  bool was_whole_lost = false;
};

Rig::Rig(const std::string& directory)
    : origin_(directory + "/origin"), copy_(directory + "/copy"), data_(trio_, origin_) {
  list_files();
}

void Rig::list_files() {
  for (const auto& entry : fs::recursive_directory_iterator(origin_)) {
    if (!entry.is_regular_file() || entry.file_size() == 0) continue;
    const std::string name = fs::relative(entry.path(), origin_);
    files_[static_cast<std::size_t>(kind_of(name))].push_back({name, entry.file_size()});
    bytes_ += entry.file_size();
  }
}

Harm Rig::draw(Random& random) const {
  const auto in = [&random](FileKind kind, const File& file, std::uint64_t byte) {
    return Harm{file.name, kind, byte, static_cast<int>(random.below(8))};
  };
  if (random.chance(0.5)) {
    std::uint64_t byte = random.below(bytes_);
    for (std::size_t kind = 0; kind < files_.size(); ++kind) {
      for (const File& file : files_[kind]) {
        if (byte < file.bytes) return in(static_cast<FileKind>(kind), file, byte);
        byte -= file.bytes;
      }
    }
  }
  while (true) {
    const std::size_t kind = random.below(files_.size());
    if (files_[kind].empty()) continue;
    const File& file = files_[kind][random.below(files_[kind].size())];
    // The end of a table is where everything else is found.
    constexpr std::uint64_t end_bytes = 2000;
    const std::uint64_t skipped =
        kind == static_cast<std::size_t>(FileKind::table) && file.bytes > end_bytes
            ? file.bytes - end_bytes
            : 0;
    return in(static_cast<FileKind>(kind), file, random.between(skipped, file.bytes - 1));
  }
}

std::vector<Harm> Rig::losses() const {
  constexpr std::uint64_t block_bytes = 4096;
  std::vector<Harm> all;
  for (const auto& files : files_) {
    for (const File& file : files) {
      const FileKind kind = kind_of(file.name);
      all.push_back({.file = file.name, .kind = kind, .how = Harm::How::removed});
      for (const std::uint64_t left :
           {std::uint64_t{0}, block_bytes, file.bytes / 2, file.bytes - 1}) {
        if (left >= file.bytes) continue;
        all.push_back({.file = file.name, .kind = kind, .byte = left, .how = Harm::How::cut_short});
      }
    }
  }
  return all;
}

void Rig::damage(const Harm& harm) const {
  fs::remove_all(copy_);
  fs::copy(origin_, copy_, fs::copy_options::recursive);
  const std::string path = copy_ + "/" + harm.file;
  if (harm.how == Harm::How::cut_short) return fs::resize_file(path, harm.byte);
  if (harm.how == Harm::How::removed) {
    GREY_CHECK(fs::remove(path));
    return;
  }
  std::fstream file(path, std::ios::in | std::ios::out | std::ios::binary);
  file.seekg(static_cast<std::streamoff>(harm.byte));
  const int byte = file.get() ^ (1 << harm.bit);
  file.seekp(static_cast<std::streamoff>(harm.byte));
  file.put(static_cast<char>(byte));
  GREY_CHECK(file.good());
}

/// Waits until the node has everything back, and asks for it. Returns what is wrong, or nothing.
std::string Rig::heal(Life& life) {
  const bool is_whole = trio_.run_until([&] {
    const cluster::RecoveryProgress progress = trio_.recoveries_of_victim().progress();
    return (progress.ranges_left == 0 && progress.keys_left == 0) || trio_.trouble();
  });
  if (!life.trouble().empty()) return "trouble after it was mended: " + life.trouble();
  if (!is_whole) return "it does not get everything back";
  Said right = data_.said();
  const Answers answers = ask_for_everything(trio_, right);
  if (!answers.wrong.empty()) return "not healed: " + answers.wrong;
  if (!answers.all_came || answers.refused > 0) return "not healed: " + life.trouble();
  return "";
}

Judged Rig::judge(const Harm& harm) {
  damage(harm);
  return live_on(harm);
}

Judged Rig::live_on(const Harm& harm) {
  std::string trouble;
  Verdict verdict = Verdict::found_by_check;
  {
    Life life(*this, "");
    const bool is_unmade = harm.how == Harm::How::removed &&
                           (harm.file == "identity" || harm.kind == FileKind::current);
    if (is_unmade && life.failure.starts_with("storage_uninitialised"))
      return {Verdict::left_to_operator};
    if (!life.failure.empty()) return wrong("it does not start: " + life.failure);
    if (life.was_mended) {
      const std::string not_healed = heal(life);
      if (!not_healed.empty()) return wrong(not_healed);
      return {Verdict::found_at_start, "", life.was_whole_lost};
    }
    Said right = data_.said();
    if (life.trouble().empty()) {
      const Answers answers = ask_for_everything(trio_, right);
      if (!answers.wrong.empty()) return wrong("served wrongly: " + answers.wrong);
      if (answers.refused > 0) verdict = Verdict::found_by_read;
    } else {
      verdict = Verdict::found_by_read;
    }
    const bool is_checked = trio_.run_at_rest_until(
        [&] { return trio_.trouble() || life.engine->counters().scrub_passes > 0; });
    if (!is_checked) return wrong("the check of its files does not end");
    // What it has found may be on its way.
    (void)trio_.run_at_rest_until([&] { return !trio_.executor().run_posted(); });
    // A table may have been merged into others since the first questions.
    if (life.trouble().empty()) {
      const Answers answers = ask_for_everything(trio_, right);
      if (!answers.wrong.empty()) return wrong("served wrongly after a while: " + answers.wrong);
      if (answers.refused > 0) verdict = Verdict::found_by_read;
    }
    // A large value's file holds one record: its seal tells, and it comes back while the node
    // serves. So do values that stay in the journal.
    if ((harm.kind == FileKind::value || harm.kind == FileKind::log) && life.trouble().empty() &&
        verdict == Verdict::found_by_read) {
      const std::string not_healed = heal(life);
      return not_healed.empty() ? Judged{verdict} : wrong(not_healed);
    }
    trouble = life.trouble();
  }
  if (trouble.empty()) {
    if (verdict == Verdict::found_by_read) return wrong("reads failed, and no file is damaged");
    // All is right, and no table may be otherwise than it was. One that was merged into others is
    // gone: merging checks all records, and reads neither the filter nor the notes on the table.
    const bool is_there = fs::exists(copy_ + "/" + harm.file);
    const bool must_be_found =
        is_there && (harm.kind == FileKind::table || harm.kind == FileKind::current);
    return must_be_found ? wrong("not found") : Judged{};
  }
  Life next(*this, trouble);
  if (!next.failure.empty()) return wrong("it does not start again: " + next.failure);
  const std::string not_healed = heal(next);
  if (!not_healed.empty()) return wrong(not_healed);
  // A damaged table that was merged into others before the end needs no mending: see above.
  const bool is_there = fs::exists(copy_ + "/" + harm.file);
  if (!next.was_mended && is_there) return wrong("nothing was mended after: " + trouble);
  return {verdict, "", next.was_whole_lost};
}

}  // namespace grey::damage
