#include "tests/file_faults/rig/stage.h"

#include <filesystem>

namespace grey::file_faults {
namespace {

dev::DevCluster make_cluster(const std::string& directory, std::size_t nodes) {
  auto cluster = dev::DevCluster::make({.greyd = GREYD_PROGRAM,
                                        .directory = std::filesystem::canonical(directory),
                                        .nodes = nodes,
                                        .extra_config = "limits: {value_bytes: 5MiB}\n"});
  if (!cluster) throw Wrong(cluster.error().message());
  return *std::move(cluster);
}

}  // namespace

Stage::Stage(const Story& story)
    : story_(story), cluster_(make_cluster(directory_.path(), story.nodes)) {
  story.prepare(node_);
  std::filesystem::rename(node_.data_dir, directory_ / "prepared");
}

void Stage::tell(Injector& injector) {
  namespace fs = std::filesystem;
  fs::remove(node_.log_file);
  fs::remove_all(node_.data_dir);
  fs::copy(directory_ / "prepared", node_.data_dir, fs::copy_options::recursive);
  try {
    story_.tell(node_, injector);
    const std::string log = cluster_.log_tail(1, 1000);
    require(!log.contains("Sanitizer") && !log.contains("runtime error:"), "a sanitizer objects");
  } catch (const Wrong& wrong) {
    throw Wrong(std::string(wrong.what()) + "\n  " + cluster_.log_tail(1, 60));
  }
}

CallCounts Stage::count_calls() {
  Injector none;
  tell(none);
  return none.counts();
}

Verdict Stage::judge(const Fault& fault) {
  Injector injector(fault);
  Verdict verdict;
  try {
    tell(injector);
  } catch (const Wrong& wrong) {
    verdict.wrong = wrong.what();
  }
  verdict.has_struck = injector.has_struck();
  return verdict;
}

}  // namespace grey::file_faults
