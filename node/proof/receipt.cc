#include "node/proof/receipt.h"

#include <algorithm>
#include <cstdint>
#include <utility>
#include <variant>

#include "node/base/text/text.h"
#include "node/codec/peer_codec.h"
#include "node/core/bytes.h"
#include "node/core/candidates.h"
#include "node/core/check.h"
#include "node/proof/bundle.h"
#include "node/proof/delivery.h"
#include "node/proof/other_roster.h"

namespace decentd {
namespace {

constexpr uint8_t kReceiptVersion = 1;
constexpr size_t kReceiptVerdictBytes = 139, kReceiptSignatureBytes = 64;

struct DecodedReceipt {
  Digest cluster_id;
  RoundId round;
  Verdict verdict;
  std::vector<Envelope> decisions;
};

absl::StatusOr<DecodedReceipt> DecodeReceipt(std::string_view bytes) {
  ByteReader in(bytes);
  if (in.Raw(kReceiptMark.size()) != kReceiptMark || in.U8() != kReceiptVersion) {
    return InvalidArgument("encoding: not a receipt of version 1");
  }
  DecodedReceipt out;
  out.cluster_id = in.ReadDigest();
  out.round = RoundId{in.ReadDigest()};
  const std::optional<Verdict> verdict = Verdict::Decode(in.Raw(kReceiptVerdictBytes));
  if (!verdict) return InvalidArgument("encoding: the verdict does not decode");
  out.verdict = *verdict;
  for (int left = in.U8(); left > 0; --left) {
    const uint16_t author = in.U16();
    const Closed answers{in.U8()}, sheets{in.U8()};
    const std::string_view signature = in.Raw(kReceiptSignatureBytes);
    if (!in.ok()) break;
    if (!out.decisions.empty() && author <= out.decisions.back().author) {
      return InvalidArgument("encoding: the signers are not strictly ascending");
    }
    if (std::max(answers, sheets) > Closed::kHard) {
      return InvalidArgument("encoding: node ", author, " names an unknown end of a phase");
    }
    out.decisions.push_back({Kind::kDecision, author,
                             EncodeBody(Decision{out.round, verdict->Encode(), answers, sheets}),
                             std::string(signature)});
  }
  if (!in.AtEnd()) return InvalidArgument("encoding: the size does not match the signers");
  return out;
}

absl::StatusOr<Roster> RosterOfReceipt(const Digest& cluster_id, const std::string& attached,
                                       const Roster* trusted) {
  if (!attached.empty() && Sha256(attached) != cluster_id) {
    return InvalidArgument("roster: the attached roster is not of cluster ", cluster_id.Hex());
  }
  if (trusted == nullptr) {
    if (std::optional<Roster> roster = Roster::FromCanonicalBytes(attached)) return *roster;
    return InvalidArgument("roster: the receipt needs the roster of cluster ", cluster_id.Hex());
  }
  if (trusted->cluster_id() == cluster_id) return *trusted;
  return InvalidArgument("roster: ",
                         OtherRosterOfProof("receipt", cluster_id, trusted->cluster_id()));
}

absl::Status CheckSigners(const std::vector<Envelope>& decisions, CheckedReceipt& out) {
  const Roster& roster = out.roster;
  for (const Envelope& decision : decisions) {
    const NodeIndex author{static_cast<uint16_t>(decision.author)};
    if (author.value >= roster.n() ||
        !Ed25519Scheme().Verify(roster.node(author).key, KindName(decision.kind),
                                roster.cluster_id(), decision.body, decision.signature)) {
      return InvalidArgument("decisions: the signature of node ", author.value, " does not verify");
    }
    out.signers.push_back(author);
  }
  const std::string detail = Concat(decisions.size(), " of ", roster.n(),
                                    " nodes signed this verdict, ", roster.f() + 1, " needed");
  if (std::ssize(decisions) <= roster.f()) return InvalidArgument("decisions: ", detail);
  out.checks.push_back({"decisions", detail});
  return absl::OkStatus();
}

absl::Status CheckAttachedQuery(const std::string& body, CheckedReceipt& out) {
  if (body.empty()) return absl::OkStatus();
  if (body.size() <= MaxBodyBytes(Kind::kQuery) && Sha256(body) == out.round.digest) {
    out.query = DecodeQuery(body);
  }
  if (!out.query || !FitsRoster(*out.query, out.roster)) {
    return InvalidArgument("query: the attachment is not the question of round ", out.round.Hex());
  }
  out.checks.push_back({"query", Concat("round ", out.round.Hex())});
  return absl::OkStatus();
}

absl::Status CheckAttachedWinner(const std::string& body, CheckedReceipt& out) {
  if (!body.empty()) {
    const bool named =
        body.size() <= MaxBodyBytes(Kind::kPropose) && Sha256(body) == out.verdict.winner;
    const std::optional<Propose> propose = named ? DecodePropose(out.roster, body) : std::nullopt;
    const Answer* answer = propose ? std::get_if<Answer>(&propose->payload) : nullptr;
    if (answer != nullptr && propose->round == out.round) out.winner = *answer;
  } else if (out.query && !out.query->candidates.empty() &&
             out.verdict.outcome == Outcome::kDecided) {
    for (const auto& [author, digest] : CandidateSet(*out.query)) {
      if (digest == out.verdict.winner) out.candidate = CandidatePosition(author);
    }
    if (out.candidate) out.winner = out.query->candidates[*out.candidate];
  } else {
    return absl::OkStatus();
  }
  if (!out.winner) return InvalidArgument("winner: the verdict does not name the attached answer");
  out.checks.push_back({"winner", Concat("slot digest ", out.verdict.winner.Hex())});
  return absl::OkStatus();
}

bool MayBeHeld(const CheckedReceipt& receipt) {
  if (!receipt.winner || receipt.candidate || receipt.winner->tool_calls.empty()) return false;
  const int sheets = receipt.verdict.sheet_count;
  if (sheets == 0 || sheets == receipt.roster.panel_size(Phase::kSheet)) return false;
  return !receipt.query || GuardOf(receipt.query->offer, *receipt.winner) == Guard::kPresentJudges;
}

// Verifiers of all releases take the calls of an attached reply as delivered.
bool SignsHeldCalls(const CheckedBundle& bundle) {
  const std::optional<Assurance> assurance = AssuranceOf(bundle);
  return assurance && assurance->withheld == Withheld::kHeld &&
         bundle.reply->withheld == Withheld::kNo;
}

// The winner's own answer can have a withheld call, or a text that the council left out.
absl::Status CheckAttachedReply(const std::string& bytes, CheckedReceipt& out) {
  const bool is_signed = out.roster.Allows(Feature::kSignedReply);
  out.may_be_held = MayBeHeld(out);
  if (is_signed && !out.candidate) out.winner.reset();
  if (bytes.empty()) return absl::OkStatus();
  const std::optional<CouncilReply> reply = CouncilReply::Decode(bytes);
  if (!is_signed || !reply || Sha256(bytes) != out.verdict.result) {
    return InvalidArgument("delivery: the verdict does not name the attached reply");
  }
  out.winner = reply->answer;
  out.withheld = reply->withheld;
  out.may_be_held = MayBeHeld(out);
  out.checks.push_back({"delivery", Concat("reply digest ", out.verdict.result.Hex())});
  return absl::OkStatus();
}

}  // namespace

Receipt MakeReceipt(const CheckedBundle& bundle) {
  Require(!bundle.query.local, "a local round has no receipt");
  const size_t count = std::min<size_t>(bundle.decisions.size(), bundle.roster.f() + 1);
  ByteWriter out;
  out.Raw(kReceiptMark);
  out.U8(kReceiptVersion);
  out.Raw(bundle.roster.cluster_id().View());
  out.Raw(bundle.round.digest.View());
  out.Raw(bundle.verdict.Encode());
  out.U8(static_cast<uint8_t>(count));
  for (size_t i = 0; i < count; ++i) {
    const Verified<Decision>& decision = bundle.decisions[i];
    out.U16(decision.author().value);
    out.U8(static_cast<uint8_t>(decision->closed_answers));
    out.U8(static_cast<uint8_t>(decision->closed_sheets));
    out.Raw(decision.envelope()->signature);
  }
  // The signed bytes, because encoding a decoded value again can drop an empty message.
  const Bundle parts = DecodeBundle(bundle.bytes).value();
  Receipt receipt{out.bytes(), parts.roster, parts.query->body};
  for (const BundleSlot& slot : parts.slots) {
    if (Sha256(slot.proposal->body) == bundle.verdict.winner) receipt.winner = slot.proposal->body;
  }
  if (bundle.reply && !SignsHeldCalls(bundle)) receipt.delivery = bundle.reply->Encode();
  return receipt;
}

absl::StatusOr<CheckedReceipt> VerifyReceipt(const Receipt& receipt, const Roster* trusted) {
  const absl::StatusOr<DecodedReceipt> decoded = DecodeReceipt(receipt.bytes);
  if (!decoded.ok()) return decoded.status();
  absl::StatusOr<Roster> roster = RosterOfReceipt(decoded->cluster_id, receipt.roster, trusted);
  if (!roster.ok()) return roster.status();
  CheckedReceipt out{*std::move(roster), trusted != nullptr, decoded->round, decoded->verdict};
  out.checks = {{"encoding", Concat("a receipt of ", receipt.bytes.size(), " bytes")},
                {"roster", Concat(out.roster.n(), " nodes, cluster ", decoded->cluster_id.Hex(),
                                  out.authenticated ? ", trusted" : ", not authenticated")}};
  if (absl::Status s = CheckSigners(decoded->decisions, out); !s.ok()) return s;
  if (absl::Status s = CheckAttachedQuery(receipt.query, out); !s.ok()) return s;
  if (absl::Status s = CheckAttachedWinner(receipt.winner, out); !s.ok()) return s;
  if (absl::Status s = CheckAttachedReply(receipt.delivery, out); !s.ok()) return s;
  return out;
}

}  // namespace decentd
