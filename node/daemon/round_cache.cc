#include "node/daemon/round_cache.h"

#include <algorithm>
#include <variant>

#include "absl/strings/escaping.h"
#include "node/base/text/text.h"
#include "node/core/bytes.h"
#include "node/core/nonce_marks.h"
#include "node/core/second_pass.h"
#include "node/daemon/search_words.h"
#include "node/proof/bill.h"
#include "node/proof/checked_before_storing.h"
#include "node/proof/members_tally.h"
#include "node/questions/asking/conversation_digests.h"
#include "node/runtime/database/archive.h"
#include "node/runtime/database/keys.h"

namespace decentd::round_cache {
namespace {

constexpr size_t kRoundsPerPage = 1024;  // limits the memory, and the work that a crash loses
constexpr size_t kTimeBytes = 8;

std::string RunOf(const Query& query) {
  if (IsTableRow(query)) return "table-" + absl::BytesToHexString(RunOfTableRow(query));
  // The hook of each release presents its call in this way.
  const bool of_hook = query.judge_harm && query.candidates.size() == 1 &&
                       query.candidates.front().text.starts_with("[This answer calls:]");
  return of_hook ? "hook" : "";
}

Origin OriginOf(const CheckedBundle& proof) {
  const auto messages = AskedMessages(proof.query);
  const Bill bill = BillOf(proof);
  return {.run = RunOf(proof.query),
          .opening = OpeningOf(messages),
          .turn = CountTurns(messages),
          .follows = proof.query.parent ||
                     std::ranges::count(messages, "assistant", &ChatMessage::role) > 0,
          .has_result = proof.aggregate && (IsCheck(proof.query) || !KeepsFirstWinner(proof.reply)),
          .micro_usd = bill.cost_micro_usd,
          .cost_unknown = !bill.cost_known};
}

// The last turn and all answers. Earlier turns and instructions would repeat in each later round.
std::string SearchedText(const CheckedBundle& proof) {
  std::string text;
  const auto messages = AskedMessages(proof.query);
  for (const ChatMessage& message : messages) {
    const bool last = &message == &messages.back();
    if (last || message.role != "system") Append(text, message.content, " ");
    if (!last && message.role == "assistant") text.clear();
  }
  if (IsCheck(proof.query)) Append(text, proof.query.parent->winner, " ");
  for (const auto& [author, propose] : proof.answers) {
    const auto* answer = std::get_if<Answer>(&propose.payload);
    if (answer == nullptr) continue;
    Append(text, answer->text, " ");
    for (const ToolCall& call : answer->tool_calls)
      Append(text, call.name, " ", call.arguments, " ");
    for (const MemberFinding& finding : answer->findings) Append(text, finding.text, " ");
  }
  return text;
}

}  // namespace

std::string Origin::Encode() const {
  ByteWriter out;
  out.Raw(kVersion);
  out.String(run);
  out.Raw(opening.View());
  out.U32(turn);
  out.U8(follows ? 1 : 0);
  out.U8(has_result ? 1 : 0);
  out.U64(micro_usd);
  out.U8(cost_unknown ? 1 : 0);
  return out.bytes();
}

Origin Origin::Decode(std::string_view bytes) {
  if (!bytes.starts_with(kVersion)) return {};
  ByteReader in(bytes.substr(kVersion.size()));
  return {std::string(in.String()),
          in.ReadDigest(),
          in.U32(),
          in.U8() != 0,
          in.U8() != 0,
          in.U64(),
          in.U8() != 0};
}

int64_t TimeAt(std::string_view position) {
  return static_cast<int64_t>(keys::FromBigEndian(position.substr(0, kTimeBytes)));
}

RoundId RoundAt(std::string_view position) {
  position.remove_prefix(std::min(position.size(), kTimeBytes));
  return {Digest::FromBytes(position).value_or(Digest{})};
}

absl::StatusOr<Page> ReadPage(const Store& store, std::string_view from, std::string_view to,
                              bool with_tallies) {
  Page page;
  absl::Status status =
      store.Scan(Concat(keys::kByTime, from), Concat(keys::kByTime, to), false,
                 [&](std::string_view key, std::string_view) {
                   page.rounds.push_back({std::string(key.substr(keys::kByTime.size()))});
                   return page.rounds.size() < kRoundsPerPage;
                 });
  page.last = page.rounds.size() < kRoundsPerPage;
  page.next = page.rounds.empty() ? std::string(from) : page.rounds.back().position + '\0';
  if (!page.last) to = page.next;
  const auto join = [&](std::string_view prefix, std::string Entry::*field) {
    auto round = page.rounds.begin();
    return store.Scan(Concat(prefix, from), Concat(prefix, to), false,
                      [&](std::string_view key, std::string_view value) {
                        key.remove_prefix(prefix.size());
                        while (round != page.rounds.end() && round->position < key) ++round;
                        if (round != page.rounds.end() && round->position == key) {
                          (*round).*field = value;
                        } else {
                          page.orphans.emplace_back(key);
                        }
                        return true;
                      });
  };
  status.Update(join(keys::kOrigin, &Entry::origin));
  if (with_tallies) status.Update(join(keys::kTally, &Entry::tally));
  if (!status.ok()) return status;
  return page;
}

absl::StatusOr<bool> Derive(const Store& store, Entry& entry, std::chrono::nanoseconds* patience) {
  const auto start = std::chrono::steady_clock::now();
  absl::StatusOr<std::string> bundle = archive::ReadBundle(store, RoundAt(entry.position));
  if (!bundle.ok()) {
    if (absl::IsNotFound(store.Get(Concat(keys::kByTime, entry.position)).status())) return false;
    const bool damaged = absl::IsNotFound(bundle.status()) || absl::IsDataLoss(bundle.status()) ||
                         absl::IsInvalidArgument(bundle.status());
    if (!damaged) return bundle.status();
    bundle = "";
  }
  const auto proof = VerifyBundleOrLocal(*bundle, nullptr, CheckedBeforeStoring());
  entry.tally = members::EncodeTally(proof.ok() ? members::TallyOf(*proof) : members::Tally{});
  entry.origin = (proof.ok() ? OriginOf(*proof) : Origin{}).Encode();
  entry.words = proof.ok() ? SearchWords(SearchedText(*proof)) : "";
  if (patience != nullptr) *patience -= std::chrono::steady_clock::now() - start;
  return true;
}

}  // namespace decentd::round_cache
