#include "node/spending/stored_replies.h"

#include <string_view>
#include <vector>

#include "node/base/text/text.h"

namespace decentd::spending {
namespace {

constexpr int64_t kDaysOfStoredReplies = 7;
constexpr char kLabelKind[] = "label", kTextKind[] = "text";

std::string SubjectOfReplies(const std::string& node) { return "replies of " + node; }

}  // namespace

void StoredReplies::Add(const Page& page, const Account& payer, bool is_label,
                        int64_t reply_tokens) const {
  const char* kind = is_label ? kLabelKind : kTextKind;
  ledger.AddNotes(page, SubjectOfReplies(node),
                  {Concat(reply_tokens, " ", payer.id, " ", payer.name, " ", kind)});
}

std::map<Account, ReplyHistory> StoredReplies::Read(const Page& today) const {
  std::map<Account, ReplyHistory> histories;
  for (int64_t day = today.day - kDaysOfStoredReplies; day <= today.day; ++day) {
    for (const std::string& note : ledger.ReadNotes({today.book, day}, SubjectOfReplies(node))) {
      const std::vector<std::string_view> words = Split(note, ' ');
      uint32_t tokens = 0;
      if (words.size() != 4 || !ParseNumber(words[0], tokens)) continue;  // cut by a crash
      const Request request{.is_label = words[3] == kLabelKind};
      histories[{std::string(words[1]), std::string(words[2])}].Add(request, 0, tokens);
    }
  }
  return histories;
}

}  // namespace decentd::spending
