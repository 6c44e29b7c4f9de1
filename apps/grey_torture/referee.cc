#include "apps/grey_torture/referee.h"

#include <fstream>
#include <utility>

#include "apps/grey_torture/core/essence.h"
#include "sim/lincheck/checker.h"
#include "sim/lincheck/formats/formats.h"

namespace grey::torture {

namespace {

constexpr std::size_t waiting_max = 2'000;
constexpr std::size_t remembered_max = 50'000;
constexpr std::size_t files_max = 10;

}  // namespace

Referee::Referee(std::string file_prefix, std::uint64_t seed)
    : file_prefix_(std::move(file_prefix)), random_(seed), thread_([this] { work(); }) {}

Referee::~Referee() {
  {
    const std::lock_guard lock(mutex_);
    ends_ = true;
  }
  changed_.notify_all();
  thread_.join();
}

void Referee::judge(KeyHistory history, bool is_to_be_remembered) {
  std::unique_lock lock(mutex_);
  changed_.wait(lock, [this] { return waiting_.size() < waiting_max; });
  waiting_.push_back({std::move(history), is_to_be_remembered});
  changed_.notify_all();
}

Findings Referee::finish() {
  std::unique_lock lock(mutex_);
  changed_.wait(lock, [this] { return waiting_.empty() && !is_working_; });
  return findings_;
}

Findings Referee::findings() const {
  const std::lock_guard lock(mutex_);
  return findings_;
}

std::vector<KeyHistory> Referee::take_remembered() {
  const std::lock_guard lock(mutex_);
  return std::exchange(remembered_, {});
}

void Referee::work() {
  std::unique_lock lock(mutex_);
  while (true) {
    changed_.wait(lock, [this] { return ends_ || !waiting_.empty(); });
    if (ends_) return;
    Case at_hand = std::move(waiting_.front());
    waiting_.pop_front();
    is_working_ = true;
    lock.unlock();
    decide(at_hand);
    lock.lock();
    is_working_ = false;
    changed_.notify_all();
  }
}

void Referee::decide(Case& at_hand) {
  const KeyHistory& key = at_hand.history;
  const lincheck::History history = lincheck::history_of(key.records);
  const lincheck::CheckResult result = lincheck::check(history);
  const std::lock_guard lock(mutex_);
  ++findings_.keys;
  findings_.operations += key.records.size();
  switch (result.verdict) {
    case lincheck::Verdict::linearizable:
      if (at_hand.is_to_be_remembered) remember(key);
      return;
    case lincheck::Verdict::undecided:
      findings_.undecided.push_back(keep(key, "undecided"));
      return;
    case lincheck::Verdict::not_linearizable:
      break;
  }
  findings_.violations.push_back(
      keep(key, "not linearizable:\n" + lincheck::render(history, result.violations.front())));
}

void Referee::remember(const KeyHistory& history) {
  KeyHistory essence{history.key, essence_of(history.records)};
  ++remembered_ever_;
  if (remembered_.size() < remembered_max) {
    remembered_.push_back(std::move(essence));
    return;
  }
  // Each key is as likely to be kept as any other (Vitter, "Random sampling with a reservoir",
  // 1985).
  const std::uint64_t place = random_.below(remembered_ever_);
  if (place < remembered_max) remembered_[place] = std::move(essence);
}

std::string Referee::keep(const KeyHistory& history, const std::string& what) {
  std::string text = history.key + ": " + what;
  const std::size_t files = findings_.violations.size() + findings_.undecided.size();
  if (files >= files_max) return text;
  const std::string path = file_prefix_ + std::to_string(files + 1) + ".jsonl";
  std::ofstream file(path, std::ios::binary);
  file << lincheck::write_history(history.records) << std::flush;
  if (!file) return text + "\n(its history could not be written to " + path + ")";
  return text + "\nhistory: grey-lincheck " + path + " --html violation.html";
}

}  // namespace grey::torture
