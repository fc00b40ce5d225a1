#include "node/proof/verify.h"

#include <algorithm>
#include <map>
#include <memory>
#include <utility>
#include <variant>

#include "absl/strings/str_cat.h"
#include "node/codec/peer_codec.h"
#include "node/codec/verifier.h"
#include "node/core/candidates.h"
#include "node/core/conclusion.h"
#include "node/core/second_pass.h"
#include "node/proof/bundle.h"
#include "node/proof/other_roster.h"

namespace decentd {
namespace {

using EnvelopePtr = std::shared_ptr<const Envelope>;

absl::Status Failed(const char* check, const std::string& detail) {
  return absl::InvalidArgumentError(absl::StrCat(check, ": ", detail));
}

std::string SlotName(const Roster& roster, const Slot& slot) {
  if (IsCandidate(slot.author)) return AuthorName(roster, slot.author);
  return absl::StrCat(slot.phase == Phase::kAnswer ? "the answer" : "the sheet", " of node ",
                      slot.author.value, " (", roster.node(slot.author).name, ")");
}

// Returns the verified statements of the bundle. Certificates share envelopes, and each envelope is
// verified once.
class Statements {
 public:
  // No cache, because the envelopes of a bundle are distinct.
  Statements(const Roster& roster, const SignatureScheme& scheme) : verifier_(roster, scheme, 0) {}

  template <class T>
  absl::StatusOr<Verified<T>> Get(const char* check, const std::string& what,
                                  const EnvelopePtr& envelope) {
    auto found = known_.find(envelope.get());
    if (found == known_.end()) {
      std::variant<AnyVerified, FaultKind> result = verifier_.Verify(*envelope);
      if (const auto* fault = std::get_if<FaultKind>(&result)) {
        return Failed(check,
                      absl::StrCat(what, " does not verify: ", std::string(FaultName(*fault))));
      }
      found = known_.emplace(envelope.get(), std::get<AnyVerified>(std::move(result))).first;
    }
    const auto* statement = std::get_if<Verified<T>>(&found->second);
    if (statement == nullptr) {
      return Failed(check, absl::StrCat(what, " is a message of another kind"));
    }
    return *statement;
  }

  const Verifier& verifier() const { return verifier_; }

 private:
  Verifier verifier_;
  std::map<const Envelope*, AnyVerified> known_;
};

// The checks after `roster`. Each function fills a part of the CheckedBundle.
class BundleChecker {
 public:
  BundleChecker(const Bundle& bundle, CheckedBundle& out, const SignatureScheme& scheme)
      : bundle_(bundle), out_(out), full_(out.roster), statements_(full_, scheme) {}

  absl::Status Run(int decisions_needed) {
    if (absl::Status s = CheckQuery(); !s.ok()) return s;
    if (absl::Status s = CheckProposals(); !s.ok()) return s;
    if (absl::Status s = CheckCertificates(); !s.ok()) return s;
    if (absl::Status s = CheckDecisions(decisions_needed); !s.ok()) return s;
    if (absl::Status s = CheckSets(); !s.ok()) return s;
    if (absl::Status s = CheckSheets(); !s.ok()) return s;
    Conclusion expected = Conclude(out_.roster, out_.query, std::move(sets_));
    if (absl::Status s = CheckVerdict(expected.verdict); !s.ok()) return s;
    return CheckAggregate(std::move(expected));
  }

 private:
  void Passed(const char* check, std::string detail) {
    out_.checks.push_back({check, std::move(detail)});
  }

  absl::Status CheckQuery() {
    const auto query = statements_.Get<Query>("query_signature", "the query", bundle_.query);
    if (!query.ok()) return query.status();
    out_.query = **query;
    out_.round = RoundId{query->body_digest()};
    // The roster now has the panels of this round.
    out_.roster = RosterOf(out_.roster, out_.round, out_.query);
    answer_set_ = CandidateSet(out_.query);
    for (const auto& [author, digest] : answer_set_) {
      out_.answers.emplace_back(author, Propose{out_.round, Phase::kAnswer,
                                                out_.query.candidates[CandidatePosition(author)]});
    }
    Passed("query_signature", absl::StrCat("round ", out_.round.Hex(), ", signed by client ",
                                           out_.query.client_key.Hex()));
    return absl::OkStatus();
  }

  absl::Status CheckProposals() {
    constexpr const char* kCheck = "proposals";
    for (const BundleSlot& s : bundle_.slots) {
      if (s.slot.author.value >= out_.roster.n()) {
        return Failed(kCheck, absl::StrCat("a slot names node ", s.slot.author.value,
                                           ", the roster has ", out_.roster.n()));
      }
      const std::string what = SlotName(out_.roster, s.slot);
      const auto propose = statements_.Get<Propose>(kCheck, what, s.proposal);
      if (!propose.ok()) return propose.status();
      if (propose->author() != s.slot.author) {
        return Failed(kCheck, absl::StrCat(what, " is signed by node ", propose->author().value));
      }
      if ((*propose)->phase != s.slot.phase) {
        return Failed(kCheck, absl::StrCat(what, " is a payload of the other phase"));
      }
      if ((*propose)->round != out_.round) {
        return Failed(kCheck, absl::StrCat(what, " belongs to round ", (*propose)->round.Hex()));
      }
      if (!out_.roster.panel(s.slot.phase).Has(s.slot.author)) {
        return Failed(kCheck, absl::StrCat(what, " is of no member of this round's committee"));
      }
      if (const Cancellation* cancellation = (*propose)->cancellation();
          cancellation != nullptr && cancellation->client_key != out_.query.client_key) {
        return Failed(kCheck, absl::StrCat(what, " is cancelled by another key than the query's"));
      }
      const bool is_answer = s.slot.phase == Phase::kAnswer;
      (is_answer ? out_.answers : out_.sheets).emplace_back(s.slot.author, **propose);
      (is_answer ? answer_set_ : sheet_set_).emplace_back(s.slot.author, propose->body_digest());
    }
    Passed(kCheck, absl::StrCat(out_.answers.size(), " of phase A and ", out_.sheets.size(),
                                " of phase S, each signed by its author"));
    return absl::OkStatus();
  }

  absl::Status CheckCertificates() {
    constexpr const char* kCheck = "certificates";
    const size_t quorum = static_cast<size_t>(out_.roster.quorum());
    for (const BundleSlot& s : bundle_.slots) {
      const std::string what = SlotName(out_.roster, s.slot);
      if (s.certificate.size() != quorum) {
        return Failed(
            kCheck, absl::StrCat(what, " has ", s.certificate.size(), " votes, expected ", quorum));
      }
      std::vector<Verified<Votes>> votes;
      for (const EnvelopePtr& envelope : s.certificate) {
        auto verified = statements_.Get<Votes>(kCheck, absl::StrCat("a vote for ", what), envelope);
        if (!verified.ok()) return verified.status();
        votes.push_back(*std::move(verified));
      }
      if (!statements_.verifier().AssembleCertificate(out_.round, s.slot, Sha256(s.proposal->body),
                                                      std::move(votes))) {
        return Failed(kCheck, absl::StrCat("the votes for ", what, " are not ", quorum,
                                           " echoes of it by distinct nodes in this round"));
      }
    }
    Passed(kCheck, absl::StrCat(bundle_.slots.size(), " slot certificates of ", quorum,
                                " signatures each"));
    return absl::OkStatus();
  }

  absl::Status CheckDecisions(int needed) {
    constexpr const char* kCheck = "decisions";
    if (needed <= 0) needed = out_.roster.quorum();
    NodeSet authors;
    for (const EnvelopePtr& envelope : bundle_.decisions) {
      const std::string what = absl::StrCat("the decision of node ", envelope->author);
      auto decision = statements_.Get<Decision>(kCheck, what, envelope);
      if (!decision.ok()) return decision.status();
      if (!authors.Add(decision->author())) return Failed(kCheck, what + " is there twice");
      if ((*decision)->round != out_.round) {
        return Failed(kCheck, absl::StrCat(what, " is for round ", (*decision)->round.Hex()));
      }
      if (!out_.decisions.empty() && out_.decisions.front()->verdict != (*decision)->verdict) {
        return Failed(kCheck, what + " has another verdict than the first");
      }
      out_.decisions.push_back(*std::move(decision));
    }
    if (authors.Size() < std::max(needed, 1)) {
      return Failed(
          kCheck, absl::StrCat("expected at least ", needed, " decisions, found ", authors.Size()));
    }
    const std::optional<Verdict> verdict = Verdict::Decode(out_.decisions.front()->verdict);
    if (!verdict) return Failed(kCheck, "the verdict does not decode");
    out_.verdict = *verdict;
    const std::optional<NodeIndex>& only = out_.roster.only_voter();
    Passed(kCheck, only ? absl::StrCat("a local round: only ", out_.roster.node(*only).name,
                                       " signed this verdict")
                        : absl::StrCat(authors.Size(), " of ", out_.roster.n(),
                                       " nodes signed this verdict, ", needed, " needed"));
    return absl::OkStatus();
  }

  absl::Status CheckSets() {
    if (DigestOfSet(answer_set_) != out_.verdict.answers) {
      return Failed("answer_set", "the answers are not the set that the verdict names");
    }
    Passed("answer_set", absl::StrCat("H(A) ", out_.verdict.answers.Hex()));
    if (DigestOfSet(sheet_set_) != out_.verdict.sheets) {
      return Failed("sheet_set", "the sheets are not the set that the verdict names");
    }
    Passed("sheet_set", absl::StrCat("H(S) ", out_.verdict.sheets.Hex()));
    return absl::OkStatus();
  }

  // Also collects the agreed sets.
  absl::Status CheckSheets() {
    constexpr const char* kCheck = "sheets";
    sets_.round = out_.round;
    std::vector<NodeIndex> authors;
    for (const auto& [author, propose] : out_.answers) {
      sets_.answers.push_back({author, answer_set_[sets_.answers.size()].second,
                               std::get_if<Answer>(&propose.payload)});
      if (propose.usable()) authors.push_back(author);
      sets_.has_cancelled_answer |= propose.cancellation() != nullptr;
    }
    size_t scored = 0;
    for (const auto& [author, propose] : out_.sheets) {
      const auto* sheet = std::get_if<Sheet>(&propose.payload);
      sets_.sheets.push_back({author, sheet_set_[sets_.sheets.size()].second, sheet});
      sets_.has_cancelled_sheet |= propose.cancellation() != nullptr;
      if (sheet == nullptr) continue;
      const std::string what = SlotName(out_.roster, {Phase::kSheet, author});
      if (sheet->answers != out_.verdict.answers) {
        return Failed(kCheck, what + " is for another set of answers");
      }
      if (!std::ranges::equal(sheet->entries, authors, {}, &SheetEntry::author)) {
        return Failed(kCheck, what + " does not score exactly the answers of the set");
      }
      ++scored;
    }
    Passed(kCheck, absl::StrCat(scored, " scored sheets for ", authors.size(), " answers"));
    return absl::OkStatus();
  }

  // All but the winner and the result of a decided round.
  absl::Status CheckVerdict(Verdict expected) {
    constexpr const char* kCheck = "verdict";
    if (expected.sheets != out_.verdict.sheets) {
      return Failed(kCheck, absl::StrCat("phase S does not run ",
                                         expected.unjudged() ? "if equal answers decide"
                                                             : "with too few answers",
                                         ", but there are sheets"));
    }
    if (expected.outcome == Outcome::kDecided) {
      expected.winner = out_.verdict.winner;
      expected.result = out_.verdict.result;
    }
    if (expected != out_.verdict) {
      return Failed(kCheck, absl::StrCat("it says \"", Describe(out_.verdict),
                                         "\", the bundle holds \"", Describe(expected), "\""));
    }
    Passed(kCheck, Describe(out_.verdict));
    return absl::OkStatus();
  }

  absl::Status CheckAggregate(Conclusion expected) {
    constexpr const char* kCheck = "aggregate";
    if (!expected.aggregate) {
      Passed(kCheck, "nothing to aggregate");
      return absl::OkStatus();
    }
    const NodeIndex author = expected.input->answers[expected.aggregate->ranking.front()].author;
    const std::string winner = SlotName(out_.roster, {Phase::kAnswer, author});
    if (expected.verdict.winner != out_.verdict.winner) {
      return Failed(kCheck, absl::StrCat("the sheets make ", winner, " win, the verdict names ",
                                         out_.verdict.winner.Hex()));
    }
    if (expected.verdict.result != out_.verdict.result) {
      return Failed(kCheck, "the scores computed from the sheets are not those of the verdict");
    }
    Passed(kCheck, absl::StrCat("recomputed bit for bit: ", winner,
                                IsCheck(out_.query) ? " is the members' best" : " wins"));
    out_.input = std::move(expected.input);
    out_.aggregate = std::move(expected.aggregate);
    out_.reply = std::move(expected.reply);
    return absl::OkStatus();
  }

  static std::string Describe(const Verdict& v) {
    return absl::StrCat(
        std::string(OutcomeName(v.outcome)), ", ", v.answer_count, " answers of ", v.workers,
        " workers, ", v.sheet_count, " sheets of ", v.evaluators, " evaluators, ", RuleName(v.rule),
        v.unjudged() ? ", not judged" : "",
        v.winner == Digest{} ? ", no winner" : "", v.result == Digest{} ? ", no result" : "");
  }

  const Bundle& bundle_;
  CheckedBundle& out_;
  const Roster full_;  // all panels, as the statements were signed
  Statements statements_;
  SlotSet answer_set_, sheet_set_;
  AgreedSets sets_;
};

// The twin that has signed the bundle, if its query is local.
std::optional<Roster> TwinOf(const Roster& roster, const Bundle& bundle) {
  if (bundle.query->body.size() > roster.max_query_bytes()) return std::nullopt;
  const std::optional<Query> query = DecodeQuery(bundle.query->body);
  if (!query || !query->local) return std::nullopt;
  return VotingRosterOf(roster, *query);
}

}  // namespace

class BundleReader {
 public:
  std::string_view bytes;
  const Roster* trusted;
  const SignatureScheme& scheme;
  int decisions_needed = 0;
  bool accepts_local = false;

  absl::StatusOr<CheckedBundle> Verify() const {
    const absl::StatusOr<Bundle> bundle = DecodeBundle(bytes);
    if (!bundle.ok()) return Failed("encoding", std::string(bundle.status().message()));
    const std::optional<Roster> roster = Roster::FromCanonicalBytes(bundle->roster);
    if (!roster) return Failed("roster", "not the canonical bytes of a roster");
    if (trusted != nullptr && trusted->cluster_id() != roster->cluster_id()) {
      return Failed("roster",
                    OtherRosterOfProof("bundle", roster->cluster_id(), trusted->cluster_id()));
    }
    // This order decodes the query of a council's proof only once.
    absl::StatusOr<CheckedBundle> checked = VerifyUnder(*roster, *bundle);
    if (checked.ok() || !accepts_local) return checked;
    const std::optional<Roster> twin = TwinOf(*roster, *bundle);
    return twin ? VerifyUnder(*twin, *bundle) : checked;
  }

 private:
  absl::StatusOr<CheckedBundle> VerifyUnder(const Roster& roster, const Bundle& bundle) const {
    CheckedBundle checked(roster);
    checked.authenticated = trusted != nullptr;
    checked.bytes = std::string(bytes);
    checked.checks.push_back({"encoding", absl::StrCat(bytes.size(), " bytes, canonical, SHA-256 ",
                                                       Sha256(bytes).Hex())});
    checked.checks.push_back(
        {"roster", absl::StrCat(roster.n(), " nodes, cluster ", roster.cluster_id().Hex(),
                                checked.authenticated ? ", trusted" : ", not authenticated")});
    BundleChecker checker(bundle, checked, scheme);
    if (absl::Status status = checker.Run(decisions_needed); !status.ok()) return status;
    return checked;
  }
};

absl::StatusOr<CheckedBundle> VerifyBundle(std::string_view bytes, const Roster* trusted,
                                           int decisions_needed, const SignatureScheme& scheme) {
  return BundleReader{bytes, trusted, scheme, decisions_needed}.Verify();
}

absl::StatusOr<CheckedBundle> VerifyBundleOrLocal(std::string_view bytes, const Roster* trusted,
                                                  const SignatureScheme& scheme) {
  return BundleReader{.bytes = bytes, .trusted = trusted, .scheme = scheme, .accepts_local = true}
      .Verify();
}

}  // namespace decentd
