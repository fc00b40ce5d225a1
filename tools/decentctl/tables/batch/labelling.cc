#include "tools/decentctl/tables/batch/labelling.h"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <utility>

#include "node/base/json/exact_json.h"
#include "node/codec/peer_codec.h"
#include "node/questions/report/disagreement.h"
#include "node/questions/report/summary.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/view/member_names.h"

namespace decentd::evaluation {
namespace {

// Each judge that objects, and the differing fields of JSON.
std::string ObjectionsInCell(const RoundReport& report) {
  const MemberNames names(report);
  std::vector<std::string> parts;
  for (const JudgeRemark& one : report.confidence.objections) {
    parts.push_back(PrintableLine(RemarkInWords(one, names)));
  }
  const std::string fields = DifferingFieldsInWords(report.confidence.fields);
  if (!fields.empty()) parts.push_back(PrintableLine(fields));
  return Join(parts, "; ");
}

constexpr size_t kMaxRowErrorBytes = 600;

absl::StatusOr<Json> DeliveredValue(const AnswerForm& form, const Delivery& delivery) {
  using enum Delivery::Ending;
  if (delivery.ending == kComplete) return form.ValueOf(delivery.reply.text);
  if (delivery.ending == kTokenLimit) {
    return InvalidArgument("the answer has reached a token limit; raise --max-tokens or the ",
                           "nodes' max_tokens, or ask for a shorter answer");
  }
  return InvalidArgument(delivery.cause.empty() ? kRefusalText : delivery.Error());
}

// Sorted, because the ranking breaks ties at random. `shown`: the row has the winning answer.
Json OtherResults(const AnswerForm& form, const RoundReport& report, const Json* shown) {
  std::map<std::string, Json> others;
  const auto add = [&](const Answer* answer, const HeldResult& held) {
    const absl::StatusOr<Json> value = form.ValueOf(answer->text);
    if (!value.ok()) return;
    if (shown != nullptr && (*value == *shown || answer == report.winner->answer)) return;
    // Beside an empty cell, a program would take a whole text or value for the answer.
    const bool hides_texts = shown == nullptr && form.labels().empty();
    if (hides_texts && (held.claim.empty() || held.is_own_text)) return;
    const bool is_itself = !hides_texts && (form.fixed() || held.claim.empty());
    const Json result = is_itself ? *value : Json(held.claim);
    others[DumpExactJson(result)] = form.Typed(result);
  };
  for (const HeldResult& held : ResultsOf(report)) {
    add(held.answer, held);
    if (report.confidence.fields.empty()) continue;
    // The judges have taken different values for one result.
    for (const Answer* answer : held.answers) add(answer, held);
  }
  Json list = Json::array();
  for (auto& [text, result] : others) list.push_back(std::move(result));
  return list;
}

// Free text is represented by its result, or by its beginning.
Json VotesOf(const AnswerForm& form, const std::vector<HeldResult>& results) {
  constexpr size_t kMaxVoteColumns = 120;
  std::map<std::string, Json> votes;
  for (const HeldResult& held : results) {
    for (size_t i = 0; i < held.members.size(); ++i) {
      const std::string& own = held.answers[i]->text;
      const absl::StatusOr<Json> value = form.ValueOf(own);
      const std::string text = PrintableLine(held.claim.empty() ? own : held.claim);
      votes[held.members[i]] =
          form.fixed() && value.ok() ? form.Typed(*value) : Json(Shorten(text, kMaxVoteColumns));
    }
  }
  return votes;
}

// A person checks the best answer, so its most critical judge helps most.
Json ReasonOf(const std::vector<HeldResult>& results, const MemberNames& names) {
  for (const HeldResult& held : results) {
    if (held.remarks.empty()) continue;
    return Concat(names(held.remarks[0].judge), " on ", names(held.members[0]),
                  "'s answer: ", held.remarks[0].reason);
  }
  return nullptr;
}

}  // namespace

Labelling::Labelling(const RowPrompt& prompt, const TableWriter& writer,
                     const SessionOptions& options, std::optional<ConfidenceLevel> minimum)
    : rows_(writer.rows()),
      prompt_(prompt),
      writer_(writer),
      options_(options),
      minimum_(minimum),
      outcomes_(rows_.size()) {
  std::map<Digest, size_t> first_rows;
  for (size_t i = 0; i < rows_.size(); ++i) {
    const Row row = rows_.At(i);
    size_t& first = first_equal_.emplace_back(i);
    try {
      const Query query = QueryOf(row);
      CheckQuery(query, options.max_query_bytes);
      first = first_rows.emplace(Sha256(query.messages.back().content), i).first->second;
    } catch (const BadRow& problem) {
      outcomes_[i].error = problem.what();
      if (!row.problem.empty()) unreadable_.push_back(rows_.Where(row.line) + ": " + row.problem);
    }
  }
  // In the random order of the digests, a series of bad rows does not look like an outage.
  for (const auto& [digest, row] : first_rows) order_.push_back(row);
}

Query Labelling::QueryOf(const Row& row) const {
  if (!row.problem.empty()) throw BadRow("", row.problem);
  Query query = options_.base;
  if (!options_.system.empty()) query.messages.push_back({"system", options_.system});
  const std::string instruction = options_.form.instruction();
  query.messages.push_back(
      {"user", Concat(prompt_.Fill(row.Exact()), instruction.empty() ? "" : "\n\n", instruction)});
  return query;
}

Job::Item Labelling::At(size_t item) const {
  const Row row = rows_.At(order_[item]);
  return {row.line, QueryOf(row), minimum_};
}

AddedCells Labelling::CellsOf(const InquiryResult& result) const {
  AddedCells cells{.round = result.proof->round.Hex()};
  const RoundReport report = ReportOf(result);
  const std::vector<HeldResult> results = ResultsOf(report);
  cells.votes = VotesOf(options_.form, results);
  cells.names = MemberNames(&result.proof->roster);
  cells.reason = ReasonOf(results, cells.names);
  const Json* shown = nullptr;
  const absl::StatusOr<Json> value = DeliveredValue(options_.form, result.delivery);
  if (value.ok()) {
    shown = &*value;
    cells.answer = options_.form.Typed(*value);
  } else if (!result.delivery.refused) {
    cells.error = OneLine(MessageOf(value.status()), kMaxRowErrorBytes);
    return cells;
  }
  // The column `confidence` explains the other withheld answers.
  const bool meets_minimum = result.confidence.level >= minimum_;
  if (!value.ok() && meets_minimum) cells.error = result.delivery.Error();
  if (const auto level = result.confidence.level) cells.confidence = Concat(ConfidenceName(*level));
  if (!report.unread) cells.other_results = OtherResults(options_.form, report, shown);
  return cells;
}

absl::StatusOr<Job::Symptom> Labelling::Accept(size_t item, const InquiryResult& result,
                                               std::optional<double> /*seconds*/) {
  const AddedCells cells = CellsOf(result);
  // A withheld answer is no failure, so the next run does not pay for it again.
  const bool withheld = result.delivery.refused.has_value();
  const std::string end = DumpExactJson(writer_.End(cells));
  const std::string error = withheld ? "" : PlainValue(cells.error);
  const CheckedBundle& proof = *result.proof;
  const std::string absence =
      DescribeCauses(CausesOf(proof, Phase::kAnswer), proof.roster, Phase::kAnswer);
  const std::lock_guard lock(mutex_);
  Outcome& kept = outcomes_[order_[item]];
  Symptom symptom{.works = error.empty()};
  // A refusal, a long text, and the same failure as in the last run are the row's own problems.
  if (result.delivery.ending == Delivery::Ending::kFailed && error != kept.error) {
    symptom.outage = result.delivery.cause;
  }
  if (symptom.works && !absence.empty()) {
    absence_ = absence;
    symptom.note = "an answer is missing, so the row cannot reach high: " + absence;
  }
  // A repetition that fails does not replace an answer.
  if (kept.answered() && !symptom.works) return symptom;
  if (!spool_ ||
      pwrite(fileno(spool_.get()), end.data(), end.size(), spooled_) != std::ssize(end)) {
    return absl::UnavailableError("cannot write a temporary file; free some space in /tmp");
  }
  kept = {.offset = spooled_,
          .bytes = end.size(),
          .level = result.confidence.level,
          .withheld = withheld,
          .incomplete = !absence.empty(),
          .error = error};
  if (!result.confidence.objections.empty() || !result.confidence.fields.empty()) {
    const RoundReport report = ReportOf(result);
    kept.objections = ObjectionsInCell(report);
  }
  spooled_ += std::ssize(end);
  return symptom;
}

bool Labelling::NeedsAttempt(size_t item) const {
  const std::lock_guard lock(mutex_);
  const Outcome& kept = outcomes_[order_[item]];
  return !kept.answered() || (options_.retry_failed && kept.incomplete);
}

bool Labelling::Excuse(size_t item, const std::string& reason) {
  const std::lock_guard lock(mutex_);
  Outcome& kept = outcomes_[order_[item]];
  if (!kept.answered()) kept = {.error = OneLine(reason, kMaxRowErrorBytes)};
  return true;
}

LabelTotals Labelling::Totals() const {
  LabelTotals totals{.absence = absence_};
  for (size_t row = 0; row < rows_.size(); ++row) {
    const Outcome& outcome = outcomes_[first_equal_[row]];
    if (outcome.answered()) {
      ++totals.levels[outcome.level];
      totals.withheld += outcome.withheld;
      totals.incomplete += outcome.incomplete;
      if (outcome.objections.empty()) continue;
      if (totals.objected.empty()) totals.objection = outcome.objections;
      totals.objected.push_back(rows_.At(row).line);
    } else if (outcome.error.empty()) {
      ++totals.not_asked;
    } else {
      totals.failures.push_back(Concat(rows_.Where(rows_.At(row).line), ": ", outcome.error));
    }
  }
  return totals;
}

bool Labelling::WasTried(size_t row) const {
  const Outcome& outcome = outcomes_[first_equal_[row]];
  return outcome.answered() || !outcome.error.empty();
}

bool Labelling::HasAnswer(size_t row) const { return outcomes_[first_equal_[row]].answered(); }

bool Labelling::IsHigh(size_t row) const {
  const Outcome& outcome = outcomes_[first_equal_[row]];
  return outcome.answered() && outcome.level == ConfidenceLevel::kHigh;
}

absl::StatusOr<Json> Labelling::EndOf(size_t row) const {
  const Outcome& outcome = outcomes_[first_equal_[row]];
  if (outcome.bytes == 0)
    return writer_.End({.error = WasTried(row) ? outcome.error : "not asked yet"});
  std::string end(outcome.bytes, '\0');
  if (pread(fileno(spool_.get()), end.data(), end.size(), outcome.offset) != std::ssize(end)) {
    return absl::ErrnoToStatus(errno, "cannot read a temporary file");
  }
  // The list has several answers, and each can reach the usual limits.
  return ParseExactJson<Json>(
      end,
      {.max_depth = JsonLimits().max_depth + 2, .max_names = SIZE_MAX, .max_values = SIZE_MAX});
}

}  // namespace decentd::evaluation
