#include "bench/compare/run/meter.h"

#include <unistd.h>

#include "base/seconds.h"
#include "bench/clock_rate.h"
#include "bench/compare/run/usage.h"

namespace grey::compare {

namespace {

double microseconds(Duration duration) {
  return std::chrono::duration<double, std::micro>(duration).count();
}

}  // namespace

Meter::Meter(MeterOptions options) : options_(std::move(options)) {
  if (!SystemCallCounter::obstacle().empty()) options_.counted = Duration{0};
}

void Meter::begin(MonotonicTime now) {
  if (options_.operations == 0) phase_end_ = now + options_.warm_up;
}

void Meter::ended_untimed(std::uint64_t operations) {
  reading_.operations += operations;
  if (phase_ == Phase::measured) untimed_ += operations;
  if (phase_ == Phase::counted) counted_ += operations;
}

void Meter::failed(std::string_view why) {
  if (reading_.failures++ == 0) reading_.first_failure = why;
}

bool Meter::is_over(MonotonicTime now) {
  if (options_.operations > 0 && reading_.operations + reading_.failures >= options_.operations)
    phase_ = Phase::over;
  if (phase_ == Phase::measured && now >= next_look_at_clock_) look_at_clock(now);
  if (now < phase_end_) return phase_ == Phase::over;
  if (phase_ == Phase::warm_up) {
    begin_measured(now);
  } else if (phase_ == Phase::measured) {
    end_measured(now);
  } else if (phase_ == Phase::counted) {
    if (counted_ > 0) {
      reading_.sample.measures[measure::system_calls] =
          static_cast<double>(calls_->count()) / static_cast<double>(counted_);
    }
    calls_.reset();
    phase_ = Phase::over;
  }
  return phase_ == Phase::over;
}

void Meter::begin_measured(MonotonicTime now) {
  phase_ = Phase::measured;
  measured_from_ = now;
  phase_end_ = now + options_.measured;
  servers_time_ = processor_time(options_.servers);
  others_time_ = processor_time(options_.others);
  own_time_ = own_processor_time();
  machine_time_ = machine_time();
}

// During the load: a clock that it has lowered is soon back. That takes less than a thousandth of
// the generator's time.
void Meter::look_at_clock(MonotonicTime now) {
  next_look_at_clock_ = now + std::chrono::milliseconds(10);
  clock_ghz_.push_back(bench::clock_ghz());
}

void Meter::end_measured(MonotonicTime now) {
  const Duration servers = processor_time(options_.servers) - servers_time_;
  const Duration others = processor_time(options_.others) - others_time_;
  const Duration own = own_processor_time() - own_time_;
  if (const auto after = machine_time(); after && machine_time_) {
    add_shares(*machine_time_, *after, reading_.sample);
  }
  const auto operations = static_cast<double>(latency_.count() + untimed_);
  const double seconds = in_seconds(now - measured_from_);
  auto& measures = reading_.sample.measures;
  measures[measure::per_second] = operations / seconds;
  measures[measure::clock_ghz] = spread_of(clock_ghz_).median;
  const auto processors = static_cast<double>(::sysconf(_SC_NPROCESSORS_ONLN));
  measures[measure::others_percent] = 100 * in_seconds(others) / (processors * seconds);
  if (operations > 0) {
    if (!options_.servers.empty()) {
      measures[measure::servers_cpu_us] = microseconds(servers) / operations;
      measures[measure::resident_mib] = resident_mib(options_.servers);
    }
    measures[measure::generator_cpu_us] = microseconds(own) / operations;
  }
  if (latency_.count() > 0) {
    measures[measure::p50_us] = microseconds(latency_.percentile(50));
    measures[measure::p99_us] = microseconds(latency_.percentile(99));
    measures[measure::p999_us] = microseconds(latency_.percentile(99.9));
    for (const double percent : curve_percents()) {
      reading_.sample.curve_us.push_back(microseconds(latency_.percentile(percent)));
    }
  }
  if (options_.counted <= Duration{0}) {
    phase_ = Phase::over;
    return;
  }
  phase_ = Phase::counted;
  phase_end_ = now + options_.counted;
  std::vector<pid_t> all = options_.servers;
  all.push_back(::getpid());
  calls_ = std::make_unique<SystemCallCounter>(all);
}

}  // namespace grey::compare
