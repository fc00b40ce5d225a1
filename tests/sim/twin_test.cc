// A twin ends each local round alone, whenever it crashes.
#include <gtest/gtest.h>

#include <cstdint>
#include <string_view>
#include <vector>

#include "node/proof/verify.h"
#include "node/runtime/database/archive.h"
#include "node/runtime/database/keys.h"
#include "tests/sim/local_rounds.h"

namespace decentd::sim {
namespace {

TEST(SimTwinTest, EachRoundEndsWithALocalProofAndWithoutALeaf) {
  for (uint64_t seed = 1; seed <= 200; ++seed) {
    SCOPED_TRACE(seed);
    Random random(seed);
    Plan plan;
    plan.n = 2 + random.Index(15);
    Scheduler scheduler;
    const auto run_for = [&scheduler](int64_t ms) {
      const int64_t until_ms = scheduler.now_ms() + ms;
      while (scheduler.RunNext(until_ms)) {
      }
    };
    SimTwin twin(plan, Index(random.Index(plan.n)), scheduler, random.Fork(1));
    std::vector<Envelope> queries;
    for (int step = 0; step < 12; ++step) {
      if (random.Chance(500)) queries.push_back(twin.Ask(/*judged=*/random.Chance(500)));
      run_for(random.Between(0, random.Chance(500) ? 10 : 2'000));
      if (random.Chance(400)) twin.CrashAndStart();
    }
    for (const Envelope& query : queries) twin.Submit(query);  // a crash can precede its write
    run_for(20'000);

    const Store& disk = twin.node().disk();
    for (const Envelope& query : queries) {
      const auto proof =
          VerifyBundleOrLocal(archive::ReadBundle(disk, RoundId{Sha256(query.body)}).value_or(""),
                              &twin.cluster().roster(), twin.cluster().scheme());
      ASSERT_TRUE(proof.ok()) << proof.status();
      EXPECT_EQ(proof->verdict.outcome, Outcome::kDecided);
    }
    int leaves = 0;
    const auto count = [&](std::string_view, std::string_view) { return ++leaves > 0; };
    ASSERT_TRUE(disk.Scan(keys::kQueued, PrefixEnd(keys::kQueued), false, count).ok());
    EXPECT_EQ(leaves, 0);
  }
}

}  // namespace
}  // namespace decentd::sim
