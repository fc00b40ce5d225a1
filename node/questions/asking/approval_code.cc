#include "node/questions/asking/approval_code.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "node/base/text/text.h"
#include "node/core/second_pass.h"

namespace decentd {
namespace {

// 'l' is a letter and 'd' a digit: 36 bits, in a form that words and numbers do not have.
constexpr std::string_view kCodeForm = "OK-ldldl-dldld";
static_assert(kCodeForm.size() == kRemovedCode.size());

std::string_view CharactersOf(const char& place) {
  if (place == 'l') return "BCDFGHJKMNPQRSTVWXZ";
  return place == 'd' ? std::string_view("23456789") : std::string_view(&place, 1);
}

}  // namespace

std::string ApprovalCode(const Signer& key, const RoundId& round, const PublicKey& client) {
  // Signatures of Ed25519 are deterministic, and this one never leaves the node.
  const Digest secret = Sha256(key.Sign("approval", {}, Concat(round.Hex(), client.Hex())));
  std::string code;
  for (const char& place : kCodeForm) {
    const std::string_view characters = CharactersOf(place);
    const size_t at = 2 * code.size();
    code += characters[(256 * secret.bytes[at] + secret.bytes[at + 1]) % characters.size()];
  }
  return code;
}

size_t FindApprovalCode(std::string_view text, size_t from) {
  constexpr size_t kDash = kCodeForm.find('-');
  const auto fits = [](const char& place, char c) {
    return CharactersOf(place).find(absl::ascii_toupper(c)) != std::string_view::npos;
  };
  for (size_t at = text.find('-', from + kDash); at != text.npos; at = text.find('-', at + 1)) {
    const std::string_view word = text.substr(at - kDash, kCodeForm.size());
    if (std::ranges::equal(kCodeForm, word, fits)) return at - kDash;
  }
  return text.npos;
}

void RemoveApprovalCodes(std::string& text) {
  for (size_t at = FindApprovalCode(text); at != text.npos; at = FindApprovalCode(text, at)) {
    text.replace(at, kRemovedCode.size(), kRemovedCode);
  }
}

void RemoveApprovalCodes(ChatMessage& message) {
  RemoveApprovalCodes(message.content);
  for (ToolCall& call : message.tool_calls) RemoveApprovalCodes(call.arguments);
}

void RemoveApprovalCodes(Query& query) {
  // Verifiers derive a second pass from the first, whose members have read no code.
  if (IsMergePass(query)) return;
  if (query.parent) RemoveApprovalCodes(query.parent->winner);
  for (ChatMessage& message : query.messages) RemoveApprovalCodes(message);
  for (auto* tools : {&query.offer.tools, &query.offer.other_tools}) {
    for (Tool& tool : *tools) {
      RemoveApprovalCodes(tool.description);
      RemoveApprovalCodes(tool.parameters);
    }
  }
  RemoveApprovalCodes(query.sampling.response_format);
  for (Answer& candidate : query.candidates) {
    RemoveApprovalCodes(candidate.text);
    for (ToolCall& call : candidate.tool_calls) RemoveApprovalCodes(call.arguments);
  }
}

}  // namespace decentd
