#include "cluster/store/known_lives.h"

#include <gtest/gtest.h>

#include <map>

namespace grey::cluster {
namespace {

/// What is on disk, over several lives of node 1.
class KnownLivesTest : public ::testing::Test {
 protected:
  KnownLives open() const {
    KnownLives lives(1);
    for (const auto& [key, value] : disk_) lives.load({key, value});
    return lives;
  }
  KnownLives begin(const Process& process, bool memory_lost = false) {
    KnownLives lives = open();
    storage::WriteBatch batch;
    lives.begin(process, memory_lost, batch);
    apply(batch);
    return lives;
  }
  void apply(const storage::WriteBatch& batch) {
    for (const auto& change : batch.changes()) {
      disk_.erase(Bytes(change.key));
      if (change.value) disk_[Bytes(change.key)] = change.value->joined();
    }
  }

  std::map<Bytes, Bytes> disk_;
};

TEST_F(KnownLivesTest, ANodeKnowsWhichProcessesItHasBeen) {
  begin({5, 50});
  begin({6, 60});
  const KnownLives lives = begin({7, 70});
  EXPECT_TRUE(lives.have_been({5, 50}));
  EXPECT_TRUE(lives.have_been({6, 60}));
  EXPECT_TRUE(lives.have_been({7, 70}));
  EXPECT_TRUE(lives.have_been({6, 0})) << "who has not heard the nonce";
  EXPECT_TRUE(lives.have_been({4, 40})) << "before its data go back";
  EXPECT_FALSE(lives.have_been({6, 61})) << "another process, from data that are gone";
  EXPECT_FALSE(lives.have_been({8, 80}));
}

TEST_F(KnownLivesTest, WhatIsKnownToBeLostIsNotMissed) {
  begin({5, 50});
  const KnownLives lives = begin({9, 90}, true);
  EXPECT_TRUE(lives.have_been({7, 70}));
  EXPECT_FALSE(open().have_been({10, 100}));
  EXPECT_EQ(disk_.size(), 1u);
}

TEST_F(KnownLivesTest, AnEntryThatCannotBeReadIsNoProof) {
  begin({5, 50});
  disk_.begin()->second.back() ^= 1;
  begin({6, 60});
  EXPECT_TRUE(open().have_been({5, 51}));
}

TEST_F(KnownLivesTest, OnlySoManyOfItsOwnAreKept) {
  for (std::uint64_t life = 1; life <= 1100; ++life) {
    KnownLives lives = life == 1 ? begin({life, 7}) : open();
    storage::WriteBatch batch;
    if (life > 1) lives.begin({life, 7}, false, batch);
    apply(batch);
  }
  EXPECT_EQ(disk_.size(), 1000u);
}

TEST_F(KnownLivesTest, OfOthersTheNewestIsRemembered) {
  storage::WriteBatch batch;
  KnownLives lives(1);
  EXPECT_TRUE(lives.note({2, 12}, 77, batch));
  EXPECT_TRUE(lives.note({2, 13}, 78, batch));
  EXPECT_FALSE(lives.note({2, 12}, 77, batch));
  apply(batch);
  EXPECT_EQ(disk_.size(), 1u);
  EXPECT_EQ(open().last_of(2).incarnation, 13u);
  EXPECT_EQ(open().last_of(2).nonce, 78u);
  EXPECT_EQ(open().last_of(3).incarnation, 0u);
}

}  // namespace
}  // namespace grey::cluster
