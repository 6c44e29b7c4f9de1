#include "apps/grey_torture/core/essence.h"

#include <gtest/gtest.h>

#include "sim/lincheck/checker.h"

namespace grey::torture {
namespace {

using lincheck::Kind;
using lincheck::Outcome;
using lincheck::Record;
using lincheck::Verdict;

/// One operation after the other.
class Essence : public ::testing::Test {
 protected:
  Record next(Kind kind, Outcome outcome) {
    Record record;
    record.kind = kind;
    record.key = "k";
    record.outcome = outcome;
    record.invoked_ns = now_ += 10;
    if (outcome != Outcome::unknown) record.returned_ns = now_ += 10;
    return record;
  }
  void put(const char* value, Outcome outcome = Outcome::ok, std::uint64_t ttl_ms = 0) {
    records_.push_back(next(Kind::put, outcome));
    records_.back().value = value;
    records_.back().ttl_ms = ttl_ms;
  }
  Record get(const Record::Value& seen) {
    Record record = next(Kind::get, Outcome::ok);
    record.has_seen = true;
    record.seen = seen;
    return record;
  }
  /// Of what is remembered, and a read much later.
  Verdict later(const Record::Value& seen) {
    std::vector<Record> all = essence_of(records_);
    all.push_back(get(seen));
    return lincheck::check(lincheck::history_of(all)).verdict;
  }

  std::int64_t now_ = 0;
  std::vector<Record> records_;
};

TEST_F(Essence, KeepsTheValueAndNothingOlder) {
  put("1");
  put("2");
  records_.push_back(get("2"));
  EXPECT_EQ(essence_of(records_).size(), 1u);
  EXPECT_EQ(later("2"), Verdict::linearizable);
  EXPECT_EQ(later("1"), Verdict::not_linearizable);
  EXPECT_EQ(later(std::nullopt), Verdict::not_linearizable);
}

TEST_F(Essence, ARemovedKeyMayNotComeBack) {
  put("1");
  records_.push_back(next(Kind::remove, Outcome::ok));
  records_.push_back(get(std::nullopt));
  EXPECT_EQ(later(std::nullopt), Verdict::linearizable);
  EXPECT_EQ(later("1"), Verdict::not_linearizable);
}

TEST_F(Essence, AnUnknownWriteMayStillTakeEffectUnlessItDidBefore) {
  put("1", Outcome::unknown);
  records_.push_back(get("1"));
  put("2", Outcome::unknown);
  put("3");
  records_.push_back(get("3"));
  EXPECT_EQ(later("3"), Verdict::linearizable);
  EXPECT_EQ(later("2"), Verdict::linearizable);
  EXPECT_EQ(later("1"), Verdict::not_linearizable);
}

TEST_F(Essence, AValueWithATimeToLiveMayEnd) {
  put("1", Outcome::ok, 500);
  records_.push_back(get("1"));
  EXPECT_EQ(later("1"), Verdict::linearizable);
  EXPECT_EQ(later(std::nullopt), Verdict::linearizable);
  EXPECT_EQ(later("2"), Verdict::not_linearizable);
}

}  // namespace
}  // namespace grey::torture
