#include "node/spending/queued_calls.h"

#include <algorithm>
#include <map>
#include <string_view>
#include <vector>

#include "node/text/text.h"

namespace decentd::spending {
namespace {

constexpr char kQueuedSubject[] = "queued";

}  // namespace

void QueuedCalls::Add(const std::string& round, const std::string& node,
                      const Amount& prompt) const {
  ledger.AddNotes(page, kQueuedSubject,
                  {Concat(node, " ", round, " ", prompt.tokens, " ", prompt.micro_usd)});
}

void QueuedCalls::Remove(const std::string& round, const std::string& node) const {
  Add(round, node, {});
}

Amount QueuedCalls::SumOfPrompts(const Rows& rows, int64_t now_unix_ms) const {
  std::map<std::string, Amount> prompts;  // by node and round; the last note applies
  for (const std::string& note : ledger.ReadNotes(page, kQueuedSubject)) {
    const std::vector<std::string_view> words = Split(note, ' ');
    const bool is_busy = std::ranges::any_of(rows, [&](const Row& row) {
      return row.node == words[0] && row.pending.running.tokens > 0 &&
             now_unix_ms < row.pending.until_unix_ms;
    });
    Amount prompt;
    if (is_busy && words.size() == 4 && ParseNumber(words[2], prompt.tokens) &&
        ParseNumber(words[3], prompt.micro_usd)) {
      prompts[Concat(words[0], " ", words[1])] = prompt;
    }
  }
  Amount sum;
  for (const auto& [call, prompt] : prompts) sum += prompt;
  return sum;
}

}  // namespace decentd::spending
