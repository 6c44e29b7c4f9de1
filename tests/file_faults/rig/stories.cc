#include "tests/file_faults/rig/stories.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>

namespace grey::file_faults {
namespace {

namespace fs = std::filesystem;
using Values = std::map<std::string, std::string>;

/// One for each place that values are in: tables, the journal, files of their own.
Values values_of(const std::string& prefix, char fill) {
  return {{prefix + "/a small one", std::string(100, fill)},
          {prefix + "/kept", std::string(20'000, fill)},
          {prefix + "/large", std::string(4'300'000, fill)}};
}

/// A life without a fault. It ends by SIGKILL.
void live_well(const Node& node, const std::function<void(Life&)>& work) {
  Injector none;
  Life life(node, {"run"}, none);
  require(life.serves(), "it does not start without a fault");
  work(life);
}

/// No file of the journal is given back, however long it takes: that is left to the story.
void store(const Node& node, const Values& values) {
  Injector injector;
  injector.forbid({"remove", "engine/N.kept"});
  Life life(node, {"run"}, injector);
  require(life.serves(), "it does not start without a fault");
  for (const auto& [key, value] : values) require(life.put(key, value), key + " is not taken");
}

void require_no_damage(const Node& node) {
  require(!fs::exists(node.data_dir + "/damaged"), "sound files were taken for damaged");
}

// ---- a node that has all it ever had -----------------------------------------------------------

// Each start makes tables of what the journal has.
void fill(const Node& node) {
  store(node, values_of("old", 'o'));
  store(node, values_of("changed", 'a'));
}

void serve_beside(const Node& node, Injector& injector, const std::function<void(Life&)>& work) {
  Values acknowledged = values_of("old", 'o');
  acknowledged.merge(values_of("changed", 'a'));
  Values tried;
  {
    Life life(node, {"run"}, injector);
    if (life.serves()) {
      work(life);
      const bool has_failed_a_sync = injector.has_failed_a_sync();
      for (const auto& [key, value] : acknowledged) {
        require(life.get(key).value_or(value) == value, key + " is served wrong");
      }
      tried = values_of("changed", 'b');
      for (const auto& [key, value] : tried) {
        if (!life.put(key, value)) continue;
        require(!has_failed_a_sync, key + " is taken after a sync has failed");
        acknowledged[key] = value;
      }
    }
    life.terminate();
  }
  require_no_damage(node);
  live_well(node, [&](Life& life) {
    require_no_damage(node);
    for (const auto& [key, value] : acknowledged) {
      const auto got = life.get(key);
      require(got == value || (tried.contains(key) && got == tried[key]), key + " is lost");
    }
    require(life.put("one more", "value"), "it takes no more writes");
  });
}

void serve(const Node& node, Injector& injector) {
  serve_beside(node, injector, [](Life&) {});
}

/// The next start makes the eighth table, so they are merged. Files of the journal are little used.
void fill_untidily(const Node& node) {
  fill(node);
  for (int i = 0; i < 6; ++i) store(node, {{"again", std::string(20'000, 'x')}});
}

/// Whether one of the engine's present files with this extension has gone.
std::function<bool()> loss_of_a(const Node& node, std::string_view extension) {
  std::vector<fs::path> files;
  for (const fs::path& file : fs::directory_iterator(node.data_dir + "/engine")) {
    if (file.extension() == extension) files.push_back(file);
  }
  require(!files.empty(), "there is no file " + std::string(extension));
  return [files] {
    return !std::ranges::all_of(files, [](const fs::path& file) { return fs::exists(file); });
  };
}

void tidy_up(const Node& node, Injector& injector) {
  const auto has_merged = loss_of_a(node, ".sst"), has_cleaned = loss_of_a(node, ".kept");
  serve_beside(node, injector, [&](Life& life) {
    for (int i = 0; i < 3; ++i) life.put("again", std::string(3'000'000, 'y'));  // a file is full
    life.allow("a merge of tables", has_merged);
    life.allow("the cleaning of the journal", has_cleaned);
  });
}

/// As an operator does: once more if it fails. That may be refused, as done already.
void run_init(const Node& node, const std::vector<std::string>& words, Injector& injector) {
  if (Life(node, words, injector).succeeds()) {
    return require(!injector.has_failed_a_sync(), "it succeeds although a sync has failed");
  }
  if (words.size() == 1 && fs::exists(node.data_dir + "/identity")) return;
  Injector none;
  Life(node, words, none).succeeds();
}

void remove_directory(const Node& node) {
  fs::remove_all(node.data_dir);
  fs::create_directory(node.data_dir);
}

void initialise(const Node& node, Injector& injector) {
  run_init(node, {"init"}, injector);
  store(node, {{"key", "value"}});
  require_no_damage(node);
}

// ---- a node that has forgotten: it must never vote as if it had not ----------------------------

constexpr std::string_view without_vote = "recovery_ranges_left";
constexpr std::uint64_t all_ranges = 3 * 256;

void require_no_vote(const Node& node) {
  live_well(node, [](Life& life) {
    require(life.counter(without_vote) == all_ranges, "it votes in its next life");
  });
}

void start_forgetful(const Node& node, Injector& injector) {
  {
    Life life(node, {"run"}, injector);
    if (life.serves()) {
      require(life.counter(without_vote).value_or(all_ranges) == all_ranges, "it votes");
    }
    life.terminate();
  }
  require_no_vote(node);
}

void replace(const Node& node, Injector& injector) {
  run_init(node, {"init", "--replace"}, injector);
  require_no_vote(node);
}

void replace_disk(const Node& node) {
  remove_directory(node);
  Injector none;
  run_init(node, {"init", "--replace"}, none);
}

void remove_engine(const Node& node) { fs::remove_all(node.data_dir + "/engine"); }

void damage_engine(const Node& node) { std::ofstream(node.data_dir + "/engine/CURRENT") << "?"; }

constexpr Story all_stories[] = {
    {"init", 1, remove_directory, initialise},
    {"serve", 1, fill, serve},
    {"tidy_up", 1, fill_untidily, tidy_up},
    {"replace_disk", 3, remove_directory, replace},
    {"replace_engine", 3, remove_engine, replace},
    {"start_replaced", 3, replace_disk, start_forgetful},
    {"start_damaged", 3, damage_engine, start_forgetful},
};

}  // namespace

std::span<const Story> stories() { return all_stories; }

}  // namespace grey::file_faults
