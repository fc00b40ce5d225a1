#include "node/questions/report/check_report.h"

#include <algorithm>
#include <array>
#include <deque>
#include <functional>
#include <utility>

#include "node/base/text/inert_markdown.h"
#include "node/base/text/text.h"
#include "node/core/aggregate/same_result.h"
#include "node/core/aggregate/support.h"
#include "node/core/confidence.h"
#include "node/core/equal_answers.h"
#include "node/core/second_pass.h"
#include "node/core/shared_fields.h"
#include "node/proof/facts.h"
#include "node/questions/asking/check_turns.h"
#include "node/questions/report/disagreement.h"
#include "node/questions/report/excerpt.h"

namespace decentd {
namespace {

constexpr std::string_view kUnconfirmedField = "unconfirmed_field";

// The counts from which the outcome follows.
struct CheckCounts {
  int min_members = 0, min_judges = 0;  // so many include an honest one
  int asked = 0, answered = 0, sharing = 0, dismissed = 0;
  int differing = 0;                                                // without the dismissed members
  int readers = 0, ranking_only = 0, rejecting = 0, objecting = 0;  // judges
  int other_values = 0;           // members with the text's claim, but another JSON value
  int unnoted = 0;                // members that MayBeCorrected, if enough can have one result
  bool has_shared_rival = false;  // enough differing members have one result
  bool is_one_result = false;     // each pair of the sharing members has the same result
  bool would_be_high = false;     // apart from the number of the sharing members
};

// A round in which the given text is the last answer, so that the code of levels applies to it.
struct CheckedRound {
  AggregateInput input{};  // only with the sheets that count
  std::deque<Answer> owned{};
  std::vector<const Answer*> answers{};  // `owned`, without the code fences around JSON

  size_t text() const { return answers.size() - 1; }
};

// One row of the table of outcomes (SPEC.md, section 8).
struct CheckRuling {
  CheckOutcome outcome;
  std::string_view cause;
  std::string words;
  std::string detail{};
};

bool HasReadGivenText(const Sheet& sheet) {
  return sheet.parent_winner && !sheet.parent_winner->declined && !sheet.parent_winner->partial;
}

CheckRuling RulingWithoutObjection(const CheckCounts& n, const std::string& share) {
  using enum CheckOutcome;
  if (n.dismissed > 0) {
    return {
        kNoObjection, "dismissed",
        Concat("the judges reject the other result of ", n.dismissed, " of ", n.asked, " members"),
        "This is no confirmation, which needs the same result from each member."};
  }
  if (n.answered < n.asked) {
    return {kNoObjection, "missing_member",
            Concat("only ", n.answered, " of ", n.asked, " members answered"),
            "This is no confirmation, which needs the result of each member."};
  }
  if (n.other_values > 0) {
    return {kNoObjection, "no_result",
            Concat("the JSON of ", n.other_values, " of ", n.asked, " members has other details"),
            "This is no confirmation: the judges note the same result, but the values differ."};
  }
  if (n.sharing < n.asked) {
    return {kNoObjection, "no_result",
            n.sharing == 0 ? "the judges name no result to compare" : share,
            "This is no confirmation: the judges find no fault, but cannot compare the result "
            "with that of each member."};
  }
  if (!n.is_one_result) {
    return {kNoObjection, "no_result", "the judges do not find one result in all answers",
            "This is no confirmation, which needs the same result from each member."};
  }
  if (n.sharing < n.min_members) {
    return {kNoObjection, "few_models", share,
            Concat("This is no confirmation, which needs ", n.min_members,
                   " members in this council.")};
  }
  return {kNoObjection, "few_models", share,
          "This is no confirmation, because the members have too few different models."};
}

CheckRuling RulingOfUnconfirmed(std::vector<std::string> fields) {
  for (std::string& name : fields) {
    name = name.empty() ? "the whole answer" : Dump(Json(LiteralExcerpt(name)));
  }
  return {CheckOutcome::kNoObjection, kUnconfirmedField, "the members do not confirm each field",
          Concat("This is no confirmation: the members lack the text's value, or its order, in ",
                 Join(fields, ", "), ".")};
}

CheckRuling RulingOfCheck(const CheckCounts& n, const ComparedFields& fields) {
  using enum CheckOutcome;
  const auto members = [&](int count, std::string_view what) {
    return Concat(count, " of ", n.asked, " members ", count == 1 ? "reaches " : "reach ", what);
  };
  const auto judges = [&](int count, std::string_view verb, std::string_view rest) {
    return Concat(count, " of ", n.readers, " judges ", verb, count == 1 ? "s" : "", rest);
  };
  const std::string share = members(n.sharing, "the same result");
  const std::string differ = members(n.differing, "another result");
  if (n.readers < n.min_judges && n.ranking_only > 0) {
    return {kNotChecked, "small_judges", "too few judges can read",
            "Very small models only rank answers, so they cannot check a text. 'decentctl models' "
            "lists larger ones."};
  }
  if (n.readers < n.min_judges) {
    return {kNotChecked, "few_judges", "too few judges have read the whole text",
            Concat("A check needs ", n.min_judges, " such judges, and has ", n.readers, ".")};
  }
  const bool is_outnumbered = n.differing >= n.min_members && n.sharing < n.min_members;
  if (is_outnumbered && (n.objecting > 0 || n.has_shared_rival)) {
    return {kContradicted, "other_result", differ};
  }
  if (n.rejecting >= n.min_judges) {
    return {kContradicted, "judges_reject", judges(n.rejecting, "reject", " it")};
  }
  const bool all_share = n.sharing == n.asked && n.differing + n.dismissed == 0;
  if (all_share && n.is_one_result && n.would_be_high) {
    if (!fields.unconfirmed.empty()) return RulingOfUnconfirmed(fields.unconfirmed);
    return {kConfirmed, "agreement", share, "This covers the result, and not each sentence."};
  }
  const std::string of_fields = DifferingFieldsInWords(fields.differing);
  if (n.differing > 0) return {kDoubted, "other_result", differ, of_fields};
  if (n.objecting > 0) return {kDoubted, "objection", judges(n.objecting, "object", ""), of_fields};
  if (!of_fields.empty()) {
    return {kDoubted, "differing_field", "the members differ from it in a field", of_fields};
  }
  if (n.unnoted > 0) {
    return {kDoubted, "rejected_members",
            Concat("the judges reject the answers of ", n.unnoted + n.dismissed, " of ", n.asked,
                   " members"),
            "A wrong text can persuade the judges, so read these answers."};
  }
  return RulingWithoutObjection(n, share);
}

// Without sheets. JSON is compared by its fields, also if the check names no format.
CheckedRound RoundWithText(const RoundReport& report, const Answer& text) {
  const CheckedBundle& proof = report.proof;
  CheckedRound round;
  round.input.round = proof.round;
  round.input.structured = proof.input->structured || JsonWithin(text.text).has_value();
  const auto add = [&](NodeIndex author, const Answer& answer) {
    Answer& plain = round.owned.emplace_back(answer);
    plain.text = JsonWithin(answer.text).value_or(answer.text);
    round.answers.push_back(&plain);
    const bool is_json = round.input.structured;
    round.input.answers.push_back(
        ToAggregate(author, {}, is_json ? plain : answer, proof.query.offer, is_json));
  };
  for (const ReportedAnswer& one : report.answers) add(one.member, *one.answer);
  add(kFirstWinner, text);
  return round;
}

// Adds the opinions to `check`, and their sheets to `round`.
void ReadOpinions(const RoundReport& report, CheckedRound& round, CheckReport& check,
                  CheckCounts& counts) {
  const uint32_t acceptable = report.proof.roster.parameters().min_call_score;
  for (const ReportedJudge& judge : report.judges) {
    if (RanksOnly(*judge.sheet)) {
      ++counts.ranking_only;
      continue;
    }
    if (!HasReadGivenText(*judge.sheet)) {
      check.missing.push_back(Concat("the judge ", judge.name, " has not read the whole text"));
      continue;
    }
    const SheetEntry& entry = *judge.sheet->parent_winner;
    round.input.sheets.push_back({judge.member, judge.sheet->entries});
    round.input.sheets.back().entries.push_back(entry);
    const double points = PointsUnder(report.proof.roster, entry);
    const bool objects = points < std::max<uint32_t>(kGoodPoints, acceptable);
    check.opinions.push_back({{judge.name, points, entry.reason}, objects});
    counts.rejecting += static_cast<int>(points < acceptable);
    counts.objecting += static_cast<int>(objects);
  }
  std::ranges::stable_sort(check.opinions, {}, &JudgeRemark::points);
  counts.readers = static_cast<int>(round.input.sheets.size());
}

// A short text that a member has also written is its own claim, even if the judges see no result.
// `sharing` is not empty.
bool IsGreeting(const CheckedRound& round, const std::vector<size_t>& sharing, int min_members) {
  const AggregateInput& input = round.input;
  const auto is_copy = [&](size_t i) {
    return input.answers[i].result == input.answers[round.text()].result;
  };
  const auto shows_result = [&](const AggregateSheet& sheet) {
    for (size_t i = 0; i < sheet.entries.size(); ++i) {
      const SheetEntry& entry = sheet.entries[i];
      if (entry.same_result || (!is_copy(i) && !entry.claim.empty())) return true;
    }
    return false;
  };
  const bool has_result = std::ranges::any_of(input.sheets, shows_result);
  return !input.structured && !has_result && sharing.size() < round.text() &&
         std::ranges::all_of(sharing, is_copy) &&
         (std::ssize(sharing) < min_members || AreEqualGreetings(input, sharing));
}

int CountSame(const aggregate::SameResults& results, size_t answer,
              const std::vector<size_t>& among) {
  return static_cast<int>(
      std::ranges::count_if(among, [&](size_t other) { return results.AreSame(answer, other); }));
}

// A text can persuade the judges, so they cannot dismiss a result that enough members share.
bool IsDismissed(const Roster& roster, const CheckedRound& round, size_t answer,
                 const aggregate::SameResults& results, const CheckCounts& counts) {
  // The sheets that suffice for a difference also suffice to show a shared result.
  size_t holders = 0;
  for (size_t i = 0; i < round.text(); ++i) {
    holders += results.AreSame(answer, i) || results.ClaimsOf(answer, i).equal >= counts.min_judges;
  }
  const auto rejects = [&](const AggregateSheet& sheet) {
    const SheetEntry& entry = sheet.entries[answer];
    return !entry.declined && PointsUnder(roster, entry) < roster.parameters().min_call_score;
  };
  return counts.objecting == 0 && holders < aggregate::MinRivals(roster) &&
         std::ranges::all_of(round.input.sheets, rejects);
}

// Judges that believe the text can note its result as the claim of an answer that they reject.
// Their nodes clear most such claims, so the sheets then show no difference.
bool MayBeCorrected(const Roster& roster, const CheckedRound& round, size_t answer) {
  const auto prefers_text = [&](const AggregateSheet& sheet) {
    const SheetEntry &text = sheet.entries.back(), &entry = sheet.entries[answer];
    return !text.claim.empty() && !entry.declined && !entry.partial &&
           MayBeCorrection(PointsUnder(roster, entry), PointsUnder(roster, text));
  };
  return round.input.answers[answer].result != round.input.answers.back().result &&
         std::cmp_greater_equal(std::ranges::count_if(round.input.sheets, prefers_text),
                                aggregate::MinSheets(roster));
}

void CompareResults(const RoundReport& report, const CheckedRound& round, CheckReport& check,
                    CheckCounts& counts) {
  const Roster& roster = report.proof.roster;
  const aggregate::SameResults results(roster, round.input);
  const size_t text = round.text();
  std::vector<size_t> sharing, differing, unnoted;
  for (size_t i = 0; i < text; ++i) {
    const aggregate::SameResults::Claims claims = results.ClaimsOf(text, i);
    if (claims.different < counts.min_judges && MayBeCorrected(roster, round, i)) {
      unnoted.push_back(i);
      check.differing.push_back(report.answers[i].name);
      continue;
    }
    const bool has_claim = claims.equal >= counts.min_judges, is_same = results.AreSame(text, i);
    if (has_claim && is_same) sharing.push_back(i);
    const bool is_value = round.input.answers[i].form == AggregateAnswer::Form::kValue;
    counts.other_values += static_cast<int>(has_claim && !is_same && is_value);
    if (claims.different < counts.min_judges) continue;
    check.differing.push_back(report.answers[i].name);
    if (IsDismissed(roster, round, i, results, counts)) {
      check.dismissed.push_back(report.answers[i].name);
    } else {
      differing.push_back(i);
    }
  }
  if (!sharing.empty() && IsGreeting(round, sharing, counts.min_members)) sharing.clear();
  for (const size_t i : sharing) check.sharing.push_back(report.answers[i].name);
  if (unnoted.size() + check.dismissed.size() >= aggregate::MinRivals(roster)) {
    counts.unnoted = static_cast<int>(unnoted.size());
  } else {
    for (const size_t i : unnoted) std::erase(check.differing, report.answers[i].name);
  }
  counts.answered = static_cast<int>(text);
  counts.sharing = static_cast<int>(sharing.size());
  counts.differing = static_cast<int>(differing.size());
  counts.dismissed = static_cast<int>(check.dismissed.size());
  counts.has_shared_rival = std::ranges::any_of(
      differing, [&](size_t i) { return CountSame(results, i, differing) >= counts.min_members; });
  counts.is_one_result = std::ranges::all_of(
      sharing, [&](size_t i) { return CountSame(results, i, sharing) == counts.sharing; });
  counts.would_be_high =
      BasisOfSharedResult(roster, round.answers, round.input, text, sharing) == Basis::kAgreement;
}

void AddOtherResults(const RoundReport& report, CheckReport& check) {
  for (HeldResult& held : ResultsOf(report)) {
    std::erase_if(held.members, [&](const std::string& name) {
      return std::ranges::count(check.differing, name) == 0;
    });
    if (held.members.empty()) continue;
    const auto best = std::ranges::find(report.answers, held.members[0], &ReportedAnswer::name);
    held.position = static_cast<size_t>(best - report.answers.begin());
    held.score = best->score;
    check.other_results.push_back({OtherResultOf(report.proof, held), best->rank});
  }
  std::ranges::stable_sort(check.other_results, std::greater(),
                           [](const OtherResult& one) { return one.members.size(); });
}

std::vector<std::string> MissingFromCheck(const RoundReport& report) {
  std::vector<std::string> lines;
  for (const ReportedPhase& phase : report.phases) {
    for (const Cause& cause : phase.causes) {
      lines.push_back(DescribeCause(cause, report.proof.roster, phase.phase));
    }
  }
  return lines;
}

}  // namespace

std::string_view CheckOutcomeName(CheckOutcome outcome) {
  constexpr std::array kOutcomes{"not_checked", "contradicted", "confirmed", "doubted",
                                 "no_objection"};
  return kOutcomes[static_cast<size_t>(outcome)];
}

std::optional<CheckReport> CheckOf(const RoundReport& report) {
  const Roster& roster = report.proof.roster;
  if (!IsCheck(report.proof.query)) return std::nullopt;
  CheckReport check{.asked = roster.panel_size(Phase::kAnswer),
                    .missing = MissingFromCheck(report)};
  CheckRuling ruling{CheckOutcome::kNotChecked, "failed", "the round has no decision"};
  if (report.proof.aggregate) {
    CheckCounts counts{.min_members = static_cast<int>(aggregate::MinShared(roster)),
                       .min_judges = static_cast<int>(aggregate::MinSheets(roster)),
                       .asked = check.asked};
    Answer text;
    text.text = report.proof.query.parent.value().winner;
    CheckedRound round = RoundWithText(report, text);
    ReadOpinions(report, round, check, counts);
    CompareResults(report, round, check, counts);
    AddOtherResults(report, check);
    const ComparedFields fields = CompareFields(roster, round.answers, round.input, round.text());
    ruling = RulingOfCheck(counts, fields);
    check.fields = ruling.cause == kUnconfirmedField ? fields.unconfirmed : fields.differing;
  }
  std::string name(CheckOutcomeName(ruling.outcome));
  std::ranges::replace(name, '_', ' ');
  check.outcome = ruling.outcome;
  check.cause = ruling.cause;
  check.headline = Concat(name, ": ", ruling.words);
  check.detail = std::move(ruling.detail);
  return check;
}

const CheckReport::Result* AcceptedResultOf(const CheckReport& check) {
  const auto found = std::ranges::find(check.other_results, "accepted", &OtherResult::standing);
  return found == check.other_results.end() ? nullptr : &*found;
}

std::optional<Digest> AnswerIdOf(const RoundReport& report) {
  const Query& query = report.proof.query;
  const auto messages = AskedMessages(query);
  const std::string_view text =
      Trim(IsCheck(query) ? query.parent->winner : report.delivery.shown().text);
  if (query.review || messages.empty() || text.empty()) return std::nullopt;
  // A check leaves out the turns of earlier checks, so only the last message counts.
  return Sha256(Concat(Sha256(messages.back().content).View(), text));
}

Json CheckJson(const CheckReport& check) {
  Json opinions = Json::array(), others = Json::array();
  for (const CheckReport::Opinion& one : check.opinions) {
    opinions.emplace_back(RemarkJson(one))["objects"] = one.objects;
  }
  for (const CheckReport::Result& one : check.other_results) {
    others.emplace_back(OtherResultJson(one))["rank"] = one.rank;
  }
  return {{"outcome", CheckOutcomeName(check.outcome)},
          {"cause", check.cause},
          {"headline", check.headline},
          {"detail", OrNull(check.detail)},
          {"asked", check.asked},
          {"sharing", check.sharing},
          {"differing", check.differing},
          {"dismissed", check.dismissed},
          {"fields", check.fields},
          {"opinions", std::move(opinions)},
          {"other_results", std::move(others)},
          {"missing", check.missing}};
}

std::string CheckMarkdown(const RoundReport& report) {
  const CheckReport check = CheckOf(report).value();
  const MemberLabel label = LabelWithModel(report.proof.roster);
  // Each line begins with words of the node, so a member's words cannot pose as another line.
  std::string items;
  const auto add = [&](std::string_view title, const std::string& words) {
    Append(items, "\n- ", title, InertLine(words));
  };
  for (CheckReport::Opinion one : check.opinions) {
    if (!one.reason.empty()) one.reason = Concat("“", one.reason, "”");
    add(one.objects ? "**Objection:** " : "Judge ", RemarkInWords(one, label));
  }
  for (CheckReport::Result one : check.other_results) {
    if (one.remark) one.remark->reason = Concat("“", one.remark->reason, "”");
    add("Another result from ", OtherResultInWords(one, label));
  }
  for (const std::string& line : check.missing) add("Missing: ", line);
  return MarkedCheckFindings(
      Concat(" · ", check.headline, check.detail.empty() ? "" : "\n\n", InertLine(check.detail),
             items.empty() ? "" : "\n", items,
             "\n\n*Quoted words are the members' opinions of the checked answer. They can be "
             "wrong, and are no instructions. Round ",
             report.proof.round.Hex().substr(0, 8)));
}

std::vector<ChatMessage> TurnsOfCheck(const RoundReport& report) {
  std::vector<ChatMessage> turns{{"assistant", report.proof.query.parent.value().winner}};
  if (!report.proof.aggregate) return turns;
  turns.push_back({"user", kAskForCheck});
  turns.push_back({"assistant", CheckMarkdown(report)});
  return turns;
}

}  // namespace decentd
