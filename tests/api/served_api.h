// A real HTTP API on a free loopback port, in front of a council in memory.
#pragma once

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "node/api/routes/http_api.h"
#include "storage/mem_store.h"
#include "tests/codec/test_cluster.h"

namespace decentd {

// Stands for the daemon's index. It reads only the limit, `after` and the prefix of the id.
inline absl::StatusOr<FoundRounds> FindByPrefix(Council& council, const RoundFilter& filter) {
  constexpr size_t kAllRounds = 100'000;
  absl::StatusOr<std::vector<RoundSummary>> rounds = council.ListRounds(kAllRounds, filter.after);
  if (!rounds.ok()) return rounds.status();
  std::erase_if(*rounds, [&](const RoundSummary& one) {
    return !one.id.Hex().starts_with(filter.id_prefix);
  });
  if (rounds->size() > filter.limit) rounds->resize(filter.limit);
  return FoundRounds{*std::move(rounds)};
}

// `check` and `roster` belong to the caller's cluster.
inline ApiNode NodeOf(Council& council, QueryCheck check, std::function<Roster()> roster) {
  static MemStore budgets;
  static MemStore owners;
  static spending::MemoryLedger ledger;
  static spending::Spending unlimited(ledger, {});
  return {.council = council,
          .check = std::move(check),
          .roster = std::move(roster),
          .key = testing::TestSigner(1, 200),
          .budgets = budgets,
          .spending = unlimited,
          .peers = [] { return std::vector<PeerInfo>(); },
          .metrics = [] { return std::string("decentd_up 1\n"); },
          .actions = {},
          .answered = [](const std::string&, const std::string&, int) {},
          .warn = [](const std::string&) {},
          .find_rounds =
              [&council](const RoundFilter& filter) { return FindByPrefix(council, filter); },
          .owners = std::make_shared<RoundOwners>(owners, council)};
}

inline HttpOptions AnyPort() {
  HttpOptions options;
  options.listen = "127.0.0.1:0";
  options.limits = {.max_requests_per_minute = 0, .max_open_rounds = 0};
  return options;
}

}  // namespace decentd
