#include "node/questions/asking/sought_text.h"

#include <algorithm>
#include <cstring>
#include <set>
#include <variant>

#include "absl/strings/str_replace.h"
#include "nlohmann/json.hpp"
#include "node/base/text/text.h"
#include "node/core/check.h"

namespace decentd {

SoughtText::SoughtText(std::string_view text) {
  Require(!IsBlank(text), "each round contains the empty text");
  const std::string plain = absl::StrReplaceAll(std::string(Trim(text)), {{"\r\n", "\n"}});
  std::set<std::string> spellings;
  for (const std::string& lines : {plain, absl::StrReplaceAll(plain, {{"\n", "\r\n"}})}) {
    spellings.insert({lines, absl::StrReplaceAll(lines, {{"\"", "\"\""}})});  // also as in CSV
    for (const bool only_ascii : {false, true}) {
      const std::string quoted =
          nlohmann::json(lines).dump(-1, ' ', only_ascii, nlohmann::json::error_handler_t::replace);
      const std::string escaped = quoted.substr(1, quoted.size() - 2);
      spellings.insert({escaped, absl::StrReplaceAll(escaped, {{"/", "\\/"}})});
    }
  }
  spellings_.assign(spellings.begin(), spellings.end());
}

bool SoughtText::IsIn(std::string_view bytes) const {
  return std::ranges::any_of(spellings_, [&](const std::string& one) {
    return memmem(bytes.data(), bytes.size(), one.data(), one.size()) != nullptr;
  });
}

bool SoughtText::IsInCalls(const std::vector<ToolCall>& calls) const {
  return std::ranges::any_of(calls, [&](const ToolCall& call) { return IsIn(call.arguments); });
}

bool SoughtText::IsInAnswer(const Answer& answer) const {
  const auto has_it = [&](const MemberFinding& one) {
    return IsIn(one.text) || IsIn(one.place.quote) || IsIn(one.place.file);
  };
  return IsIn(answer.text) || IsInCalls(answer.tool_calls) ||
         std::ranges::any_of(answer.findings, has_it);
}

bool SoughtText::IsInEntry(const SheetEntry& entry) const {
  return IsIn(entry.reason) || IsIn(entry.claim) ||
         std::ranges::any_of(entry.findings, [&](const auto& one) { return IsIn(one.reason); });
}

bool SoughtText::IsInProposal(const Propose& propose) const {
  if (const auto* answer = std::get_if<Answer>(&propose.payload)) return IsInAnswer(*answer);
  if (const auto* abstain = std::get_if<Abstain>(&propose.payload)) return IsIn(abstain->detail);
  const auto& sheet = std::get<Sheet>(propose.payload);
  return std::ranges::any_of(sheet.entries, [&](const auto& one) { return IsInEntry(one); }) ||
         (sheet.parent_winner && IsInEntry(*sheet.parent_winner));
}

bool SoughtText::IsIn(const Query& query) const {
  const auto in_message = [&](const ChatMessage& one) {
    return IsIn(one.content) || IsInCalls(one.tool_calls);
  };
  const auto in_tool = [&](const Tool& one) {
    return IsIn(one.description) || IsIn(one.parameters);
  };
  return std::ranges::any_of(query.messages, in_message) ||
         std::ranges::any_of(query.candidates,
                             [&](const Answer& one) { return IsInAnswer(one); }) ||
         std::ranges::any_of(query.offer.tools, in_tool) ||
         std::ranges::any_of(query.offer.other_tools, in_tool) ||
         IsIn(query.sampling.response_format) || (query.parent && IsIn(query.parent->winner));
}

bool SoughtText::IsIn(const CheckedBundle& proof) const {
  const auto has_it = [&](const auto& slot) { return IsInProposal(slot.second); };
  return IsIn(proof.query) || std::ranges::any_of(proof.answers, has_it) ||
         std::ranges::any_of(proof.sheets, has_it);
}

}  // namespace decentd
