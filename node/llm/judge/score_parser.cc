#include "node/llm/judge/score_parser.h"

#include <re2/re2.h>

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <utility>

#include "absl/strings/ascii.h"
#include "node/base/json/json_text.h"
#include "node/llm/judge/judge_labels.h"
#include "node/base/json/loose_json.h"
#include "node/llm/judge/score_cells.h"
#include "node/llm/judge/score_lines.h"
#include "node/llm/output/thoughts.h"
#include "node/base/text/text.h"
#include "node/base/text/unicode.h"

namespace decentd::llm {
namespace {

constexpr size_t kMaxVerdictBytes = 64 * 1024;  // limits the time for parsing
constexpr size_t kMaxNotesBytes = 2 * 1024;     // in addition, for each answer

// Names that models give to the parts of a reply, as FoldedName writes them. The prompt of a review
// calls its answers findings.
constexpr std::array<std::string_view, 7> kIdNames = {"id",   "label",   "answer",   "answerid",
                                                      "name", "finding", "findingid"};
constexpr std::array<std::string_view, 2> kCriterionNames = {"criterion", "name"};
constexpr std::array<std::string_view, 12> kScoreNames = {"score", "scores", "rating", "ratings",
                                                          "value", "values", "point",  "points",
                                                          "mark",  "marks",  "grade",  "grades"};
// Around the rows of all answers or criteria. Other names may belong to what an answer demands.
constexpr std::array<std::string_view, 17> kWrapperNames = {
    "answers",    "evaluation", "evaluations", "judgement", "judgements", "judgment",
    "judgments",  "verdict",    "verdicts",    "result",    "results",    "criteria",
    "assessment", "response",   "output",      "final",     "findings"};

template <class Names>
std::optional<size_t> IndexOf(const Names& names, std::string_view name) {
  const auto found = std::find(names.begin(), names.end(), name);
  if (found == names.end()) return std::nullopt;
  return static_cast<size_t>(found - names.begin());
}

const char* End(std::string_view text) { return text.data() + text.size(); }

std::string NoteText(std::string_view escaped) {
  static const re2::RE2 separators(R"([\x{2028}\x{2029}])");  // of lines and paragraphs
  static const re2::RE2 placeholder(R"(^(?:REASON|CLAIM)(?:: *|$))");
  std::string text = OneLine(Trim(Unescaped(escaped)), std::string::npos);
  re2::RE2::Replace(&text, placeholder, "");
  re2::RE2::GlobalReplace(&text, separators, " ");
  return text;
}

class JsonScores {
 public:
  explicit JsonScores(const ScoreForm& form) : form_(form) {
    for (const std::string& label : form.labels) labels_.push_back(LowerCase(label));
    for (const std::string& criterion : form.criteria) criteria_.push_back(FoldedName(criterion));
  }

  ScoreReading Read(std::string_view text) {
    const LooseJson json = FindLooseJson(text);
    FindOwnStarts(json);
    ScoreCells verdict(form_);
    ScoreCells elsewhere = verdict;
    std::string beside, before;  // the text around the objects with labels, and before the next one
    size_t end = 0;
    std::vector<Notes> final_notes(labels_.size());
    for (const LooseValue& value : json.values) {
      const auto start = static_cast<size_t>(value.text.data() - text.data());
      before += text.substr(end, start - end);
      end = start + value.text.size();
      if (!HasLabel(value.text)) {
        before += value.text;
        continue;
      }
      cells_ = IsVerdictAfter(before) ? &verdict : &elsewhere;
      Walk(value, {});
      for (const auto& [answer, notes] : std::exchange(notes_, {})) {
        if (notes.scored && cells_ == &verdict) final_notes[answer] = notes;
      }
      Append(beside, before, "\n");
      before.clear();
    }
    Append(beside, before, text.substr(end));
    if (verdict.Contradicts(elsewhere) ||
        (!verdict.empty() && DisagreesWith(verdict, beside, form_))) {
      verdict.Contradict();
    }
    const bool json_of_answers = std::any_of(
        json.values.begin(), json.values.end(),
        [&](const LooseValue& value) { return HasLabel(value.text); });
    if (!json_of_answers) ReadScoreLines(text, form_, &verdict);
    ScoreReading reading = verdict.Reading();
    for (size_t i = 0; i < reading.rows.size(); ++i) {
      if (final_notes[i].reason != "null") reading.rows[i].reason = NoteText(final_notes[i].reason);
      reading.rows[i].result = NoteText(final_notes[i].result.value_or(""));
      reading.rows[i].has_claim = final_notes[i].result.value_or("CLAIM") != "CLAIM";
    }
    return reading;
  }

 private:
  struct Notes {
    std::string_view reason;
    std::optional<std::string_view> result;
    bool scored = false;
  };

  // The answer and the criterion that the names on the way to a value state.
  struct Place {
    std::optional<size_t> answer, criterion;
  };

  // A verdict is on separate lines or after a colon. An object inside or at the end of a sentence
  // about one answer can be a quotation of this answer.
  bool IsVerdictAfter(std::string_view before) const {
    const size_t line = before.rfind('\n') + 1;
    const std::string_view same_line = Trim(before.substr(line));
    static const re2::RE2 tag(R"(<[\w-]+>)");  // "<answer>" belongs to the object
    if (HasAnyLetter(same_line) &&
        !re2::RE2::FullMatch({same_line.data(), same_line.size()}, tag)) {
      // "```json", "Scores:", "<|message|>"
      return !HasLabel(same_line) && (same_line.ends_with("json") || EndsInColon(same_line) ||
                                      same_line.ends_with("|>"));
    }
    std::string_view above = Trim(before.substr(0, line));
    for (const std::string_view fence : {"```json", "```JSON", "```"}) {
      if (above.ends_with(fence)) above = Trim(above.substr(0, above.size() - fence.size()));
    }
    above = above.substr(above.rfind('\n') + 1);
    return !HasLabel(above) || (!EndsInColon(above) && !EndsInLetter(above));
  }

  // The answer whose label the name is, also as in "Answer KQZT" or "<<<KQZT>>>".
  std::optional<size_t> AnswerNamed(std::string_view name) const {
    std::string label = LowerCase(name);
    std::erase_if(label, [](char c) { return !absl::ascii_isalnum(c); });
    for (const std::string_view noun : {"answer", "finding"}) {
      if (label.starts_with(noun)) label.erase(0, noun.size());
    }
    return IndexOf(labels_, label);
  }

  bool HasLabel(std::string_view text) const {
    const std::string lower = LowerCase(text);
    return std::any_of(labels_.begin(), labels_.end(), [&](const std::string& label) {
      return lower.find(label) != std::string::npos;
    });
  }

  // If a judge quotes an answer in a remark without escapes, the answer can end the remark and
  // continue with scores. The text between a remark and a score must therefore be the judge's own
  // (IsQuoted). Labels and names of the form are not remarks.
  void FindOwnStarts(const LooseJson& json) {
    for (const LooseValue& value : json.values) own_starts_.push_back(value.text.data());
    for (const LooseRemark& remark : json.remarks) {
      const std::string name = FoldedName(remark.text);
      if (AnswerNamed(remark.text)) continue;
      const bool criterion = IndexOf(criteria_, name).has_value();
      if (remark.is_key && (criterion || IndexOf(kIdNames, name) || IndexOf(kScoreNames, name))) {
        continue;
      }
      own_starts_.push_back(criterion ? remark.text.data() : End(remark.text));
    }
    std::sort(own_starts_.begin(), own_starts_.end());
  }

  // True if the text that leads to a score is a part of a shown text. `end` is the end of the
  // score, or of the list that it stands in.
  bool IsQuoted(std::string_view score, const char* end) const {
    const char* start =
        *std::prev(std::upper_bound(own_starts_.begin(), own_starts_.end(), score.data()));
    const std::string own = Squeezed({start, static_cast<size_t>(end - start)});
    return std::any_of(form_.shown.begin(), form_.shown.end(), [&](const std::string& shown) {
      return shown.find(own) != std::string::npos;
    });
  }

  void Walk(const LooseValue& value, Place place) {
    if (value.kind == LooseValue::Kind::kObject) {
      WalkObject(value, place);
    } else if (value.kind == LooseValue::Kind::kArray) {
      WalkArray(value, place);
    }
  }

  void WalkObject(const LooseValue& object, Place place) {
    for (const LooseMember& member : object.members) {
      const std::string key = FoldedName(member.key);
      if (!place.answer && IndexOf(kIdNames, key)) {
        place.answer = AnswerNamed(member.value.text);
      }
      if (!place.criterion && IndexOf(kCriterionNames, key)) {
        place.criterion = IndexOf(criteria_, FoldedName(member.value.text));
      }
    }
    for (const LooseMember& member : object.members) {
      const std::string name = FoldedName(member.key);
      const auto answer = AnswerNamed(member.key);
      const auto criterion = IndexOf(criteria_, name);
      const bool score = answer || criterion || IndexOf(kScoreNames, name);
      const Place inner{answer ? answer : place.answer, criterion ? criterion : place.criterion};
      if (!score) TakeNotes(name, member.value, place);
      if (member.value.is_scalar()) {
        if (score) Take(member.value.text, inner, End(member.value.text));
      } else if (score || IndexOf(kWrapperNames, name)) {
        Walk(member.value, inner);
      }
    }
  }

  void TakeNotes(std::string_view name, const LooseValue& value, Place place) {
    static const std::string suffix = FoldedName(kNotesSuffix);
    if (name.ends_with(suffix)) {
      const auto answer = AnswerNamed(name.substr(0, name.size() - suffix.size()));
      if (!answer) return;
      const LooseValue& reason = value.members.empty() ? value : value.members[0].value;
      // Some models fill each list with scores.
      if (!reason.is_scalar() || ReadScoreNumber(reason.text)) return;
      notes_[*answer].reason = reason.text;
      if (value.members.size() == 2) notes_[*answer].result = value.members[1].value.text;
    } else if (place.answer && !place.criterion && value.is_scalar()) {
      if (name == "reason") notes_[*place.answer].reason = value.text;
      if (name == "result" || name == "claim") notes_[*place.answer].result = value.text;
    }
  }

  void WalkArray(const LooseValue& array, Place place) {
    size_t first = 0;
    if (!place.answer && !array.members.empty() && array.members[0].value.is_scalar()) {
      place.answer = AnswerNamed(array.members[0].value.text);
      first = place.answer ? 1 : 0;
    }
    const size_t count = array.members.size() - first;
    const bool row = place.answer && !place.criterion &&
                     (count == criteria_.size() || count == form_.min_scores());
    for (size_t i = 0; i < count; ++i) {
      const LooseValue& value = array.members[first + i].value;
      Place inner = place;
      if (row && (value.is_scalar() || count > 1)) inner.criterion = i;
      if (!value.is_scalar()) {
        Walk(value, inner);
      } else if (row) {
        Take(value.text, inner, End(array.text));
      } else if (place.answer) {
        cells_->SetWrongCount(count);
      }
    }
  }

  void Take(std::string_view text, Place place, const char* end) {
    if (form_.min_scores() == 1 && !place.criterion) place.criterion = 0;
    const std::optional<ScoreNumber> number =
        place.criterion ? ReadScoreWithRemark(text) : ReadScoreNumber(text);
    if (!number || !place.answer || IsQuoted(text, end)) return;
    if (place.criterion) {
      cells_->Set(*place.answer, *place.criterion, *number);
      notes_[*place.answer].scored = true;
    } else {
      cells_->SetWrongCount(1);
    }
  }

  const ScoreForm& form_;
  std::vector<std::string> labels_, criteria_;  // in lower case; folded
  std::vector<const char*> own_starts_;
  ScoreCells* cells_ = nullptr;  // of the current object
  std::map<size_t, Notes> notes_;  // of the current object, by answer
};

}  // namespace

ScoreReading ReadScores(std::string_view reply, const ScoreForm& form) {
  if (IsBlank(reply)) return {ScoreProblem::kMissing, "it is empty", {}};
  // If the prompt contains tags of thoughts, the reply can quote them.
  const auto text = AfterThoughts(reply, !form.shows_thoughts);
  if (!text || (!form.shows_thoughts && !AfterDoubtfulThoughts(*text))) {
    return {ScoreProblem::kMissing, "it ends inside a thought", {}};
  }
  const size_t limit = kMaxVerdictBytes + form.labels.size() * kMaxNotesBytes;
  if (text->size() > limit) {
    return {ScoreProblem::kMissing, Concat("it is longer than ", limit, " bytes"), {}};
  }
  return JsonScores(form).Read(*text);
}

}  // namespace decentd::llm
