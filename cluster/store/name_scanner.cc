#include "cluster/store/name_scanner.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "cluster/listing/scan_messages.h"
#include "cluster/store/index_scan.h"
#include "cluster/store/record_prefetch.h"

namespace grey::cluster {

// A thread that is woken for each page, and waits for the loop after it, would be idle half of the
// time. But the first page is not to wait for long.
struct NameScanner::Job {
  static constexpr std::size_t scans_max = 8;
  static constexpr std::size_t effort_max = 512;

  void run(storage::BlockingReader& reader) {
    std::size_t effort = 0;
    for (const auto& scan : scans) {
      reads.push_back(scan->read(reader));
      effort += scan->effort();
      if (effort >= effort_max) return;
    }
  }

  std::vector<Bytes> unknown_records() const {
    std::vector<Bytes> keys;
    for (const auto& scan : scans) {
      if (keys.size() < effort_max) scan->add_unknown_records(keys);
    }
    return keys;
  }

  std::shared_ptr<const Ring> ring;  // of the scans
  std::vector<std::shared_ptr<IndexScan>> scans;
  std::vector<Status> reads;  // of the first so many
};

void NameScanner::scan(ScanRequest request, Done done) {
  ++counters_.scans;
  if (request.epoch != ring_->topology().epoch) return done(fail(ErrorCode::wrong_epoch));
  // Whoever has not recovered yet would vote for the absence of what it has not got back.
  if (replica_.has_lost_ranges()) return done(fail(ErrorCode::replica_recovering));
  if (waiting_.size() >= waiting_max) {
    ++counters_.refused;
    return done(fail(ErrorCode::overloaded, "too many scans wait"));
  }
  waiting_.push_back(
      {std::make_shared<IndexScan>(*ring_, self_, std::move(request)), std::move(done)});
  if (!busy_) start();
}

void NameScanner::start() {
  busy_ = true;
  const auto job = std::make_shared<Job>();
  job->ring = ring_;
  for (std::size_t i = 0; i < std::min(waiting_.size(), Job::scans_max); ++i) {
    job->scans.push_back(waiting_[i].scan);
  }
  std::vector<Bytes> records;
  if (engine_.is_device_bound()) records = job->unknown_records();
  if (records.empty()) return run(job);
  prefetch_records(engine_, std::move(records), [this, alive = std::weak_ptr(alive_), job] {
    if (!alive.expired()) run(job);
  });
}

void NameScanner::run(const std::shared_ptr<Job>& job) {
  engine_.run(
      [job](storage::BlockingReader& reader) -> Result<Bytes> {
        job->run(reader);
        return {};
      },
      [this, alive = std::weak_ptr(alive_), job](const Result<Bytes>& ended) {
        if (!alive.expired()) on_job_done(*job, ended);
      });
}

// Those that need records from the engine keep their places.
void NameScanner::on_job_done(const Job& job, const Result<Bytes>& ended) {
  std::vector<std::pair<Result<NamePage>, Done>> over;
  auto at = waiting_.begin();
  for (std::size_t i = 0; i < (ended ? job.reads.size() : job.scans.size()); ++i) {
    IndexScan& scan = *at->scan;
    const Status read = ended ? job.reads[i] : std::unexpected(ended.error());
    if (read && !scan.is_complete()) scan.recall(replica_);
    if (!read) {
      over.emplace_back(std::unexpected(read.error()), std::move(at->done));
    } else if (scan.is_complete()) {
      over.emplace_back(scan.take_page(), std::move(at->done));
    } else {
      ++at;
      continue;
    }
    at = waiting_.erase(at);
  }
  busy_ = false;
  if (!waiting_.empty()) start();
  for (auto& [page, done] : over) answer(page, std::move(done));
}

void NameScanner::answer(const Result<NamePage>& page, Done done) {
  if (replica_.has_lost_ranges()) return done(fail(ErrorCode::replica_recovering));  // meanwhile
  if (!page) {
    ++counters_.failed;
    return done(std::unexpected(page.error()));
  }
  Bytes body;
  encode_scan_answer(*page, body);
  counters_.bytes += body.size();
  // What was read may not be durable yet; it must be before anybody is told.
  replica_.when_durable(
      [body = std::move(body), done = std::move(done)]() mutable { done(std::move(body)); });
}

}  // namespace grey::cluster
