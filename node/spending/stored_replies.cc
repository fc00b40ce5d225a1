#include "node/spending/stored_replies.h"

#include <string_view>
#include <vector>

#include "node/text/text.h"

namespace decentd::spending {
namespace {

constexpr int64_t kDaysOfStoredReplies = 7;

std::string SubjectOfReplies(const std::string& node) { return "replies of " + node; }

}  // namespace

void StoredReplies::Add(const Page& page, const Account& payer, int64_t reply_tokens) const {
  ledger.AddNotes(page, SubjectOfReplies(node),
                  {Concat(reply_tokens, " ", payer.id, " ", payer.name)});
}

std::map<Account, ReplyHistory> StoredReplies::Read(const Page& today) const {
  std::map<Account, ReplyHistory> histories;
  for (int64_t day = today.day - kDaysOfStoredReplies; day <= today.day; ++day) {
    for (const std::string& note : ledger.ReadNotes({today.book, day}, SubjectOfReplies(node))) {
      const std::vector<std::string_view> words = Split(note, ' ');
      uint32_t tokens = 0;
      if (words.size() != 3 || !ParseNumber(words[0], tokens)) continue;  // cut by a crash
      histories[{std::string(words[1]), std::string(words[2])}].Add(Request(), 0, tokens);
    }
  }
  return histories;
}

}  // namespace decentd::spending
