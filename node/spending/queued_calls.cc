#include "node/spending/queued_calls.h"

#include <algorithm>
#include <string_view>
#include <unordered_set>
#include <vector>

#include "node/base/text/text.h"

namespace decentd::spending {
namespace {

constexpr char kQueuedSubject[] = "queued";
// An idle node begins a call within the first time. By default, no call waits beyond the second.
constexpr int64_t kMaxIdleQueueMs = 5'000, kMaxQueueMs = 600'000;

bool HasOpenCalls(const Rows& rows, std::string_view node, int64_t now_unix_ms) {
  return std::ranges::any_of(rows, [&](const Row& row) {
    return row.node == node && now_unix_ms < row.pending.until_unix_ms;
  });
}

}  // namespace

void QueuedCalls::Add(const std::string& round, const std::string& node, const QueuedCost& cost,
                      int64_t now_unix_ms) const {
  ledger.AddNotes(
      page, kQueuedSubject,
      {Concat(node, " ", round, " ", cost.prompts.tokens, " ", cost.prompts.micro_usd, " ",
              cost.replies.tokens, " ", cost.replies.micro_usd, " ", now_unix_ms)});
}

void QueuedCalls::Remove(const std::string& round, const std::string& node) const {
  ledger.AddNotes(page, kQueuedSubject, {Concat(node, " ", round)});
}

QueuedCalls::ByNodeAndRound QueuedCalls::Read(const Rows& rows, int64_t now_unix_ms) const {
  ByNodeAndRound calls;
  const Notes notes = ledger.ReadNotes(page, kQueuedSubject);
  // The last note of a call applies. Each admission reads them, so the others stay unparsed.
  std::unordered_set<std::string_view> seen(notes.size());
  for (auto note = notes.rbegin(); note != notes.rend(); ++note) {
    const size_t end_of_round = note->find(' ', note->find(' ') + 1);
    const bool is_last = seen.insert(std::string_view(*note).substr(0, end_of_round)).second;
    if (!is_last || end_of_round == note->npos) continue;
    const std::vector<std::string_view> words = Split(*note, ' ');
    QueuedCost cost;
    int64_t since_ms = 0;
    if (words.size() != 7 || !ParseNumber(words[2], cost.prompts.tokens) ||
        !ParseNumber(words[3], cost.prompts.micro_usd) ||
        !ParseNumber(words[4], cost.replies.tokens) ||
        !ParseNumber(words[5], cost.replies.micro_usd) || !ParseNumber(words[6], since_ms)) {
      continue;
    }
    const int64_t max_ms =
        HasOpenCalls(rows, words[0], now_unix_ms) ? kMaxQueueMs : kMaxIdleQueueMs;
    if (since_ms > now_unix_ms - max_ms) calls.emplace(std::pair(words[0], words[1]), cost);
  }
  return calls;
}

}  // namespace decentd::spending
