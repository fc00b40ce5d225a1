// A text whose copies a user wants to delete. Pure, thread-safe.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "node/proof/verify.h"

namespace decentd {

// Letters and their case must be equal. The text also counts in the escapes of JSON, as in the
// arguments of a call, and with either kind of line break.
class SoughtText {
 public:
  // REQUIRES: the text is not blank.
  explicit SoughtText(std::string_view text);

  bool IsIn(std::string_view bytes) const;
  // These two skip roles, names of members and models, and other fields that no person has written.
  bool IsIn(const Query& query) const;
  bool IsIn(const CheckedBundle& proof) const;

 private:
  bool IsInCalls(const std::vector<ToolCall>& calls) const;
  bool IsInAnswer(const Answer& answer) const;
  bool IsInEntry(const SheetEntry& entry) const;
  bool IsInProposal(const Propose& propose) const;

  std::vector<std::string> spellings_;
};

}  // namespace decentd
