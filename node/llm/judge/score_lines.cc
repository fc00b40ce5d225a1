#include "node/llm/judge/score_lines.h"

#include <re2/re2.h>

#include <algorithm>
#include <memory>
#include <optional>
#include <string>

#include "absl/strings/str_replace.h"
#include "node/base/text/text.h"
#include "node/llm/judge/judge_labels.h"

namespace decentd::llm {
namespace {

// What may stand between a label and its scores, and between scores. A quotation mark may only
// close the label.
constexpr char kAfterLabel[] = R"(^["'`*_>)\]}\\]*)";
constexpr char kBetween[] = R"([\s:=|*_\\()\[\],;-]*)";
constexpr char kNumber[] = R"((\d+(?:\.\d+)?(?:\s*(?:/|of|out of)\s*\d+)?(?:[ \t]*%)?))";
constexpr char kRowEnd[] = R"(^[ \t|*_\\()\[\]},;.-]*(?:$|\n|#|//|["'{]))";

std::string_view ToStd(const re2::StringPiece& piece) { return {piece.data(), piece.size()}; }

// Typographic quotation marks and full-width punctuation, which some models write in place of
// ASCII.
std::string WithAsciiPunctuation(std::string_view text) {
  return absl::StrReplaceAll(
      {text.data(), text.size()},
      {{"\u201C", "\""}, {"\u201D", "\""}, {"\u2018", "'"}, {"\u2019", "'"}, {"\uFF1A", ":"},
       {"\uFF0C", ","}, {"\u3001", ","}, {"\uFF5C", "|"}, {"\uFF3B", "["}, {"\uFF3D", "]"}});
}

ScoreNumber Number(const re2::StringPiece& text) {
  constexpr ScoreNumber kTooLong{0, true};
  return ReadScoreNumber(ToStd(text)).value_or(kTooLong);
}

class LineReader {
 public:
  LineReader(const ScoreForm& form, ScoreCells* cells)
      : form_(form),
        cells_(cells),
        number_(Concat("^", kBetween, kNumber)),
        row_end_(kRowEnd),
        after_label_(kAfterLabel) {
    std::string names;
    for (std::string name : form.criteria) {
      std::replace(name.begin(), name.end(), '_', ' ');
      Append(names, names.empty() ? "" : "|",
             absl::StrReplaceAll(re2::RE2::QuoteMeta(name), {{"\\ ", "[ _-]?"}}));
    }
    named_ = std::make_unique<re2::RE2>(
        Concat("(?i)^", kBetween, "(", names, ")", kBetween, kNumber));
  }

  // REQUIRES: `text` starts behind the label of the answer.
  void ReadRow(size_t answer, re2::StringPiece text) {
    re2::RE2::Consume(&text, after_label_);
    const re2::StringPiece start = text;
    std::vector<std::optional<ScoreNumber>> row(form_.criteria.size());
    size_t count = 0;
    re2::StringPiece name, number;
    for (; re2::RE2::Consume(&text, *named_, &name, &number); ++count) {
      const std::string folded = FoldedName(ToStd(name));
      for (size_t i = 0; i < row.size(); ++i) {
        if (FoldedName(form_.criteria[i]) == folded) row[i] = Number(number);
      }
    }
    const auto at_end = [&] {
      return count >= form_.min_scores() && re2::RE2::PartialMatch(text, row_end_);
    };
    for (; count < row.size() && !at_end(); ++count) {
      if (!re2::RE2::Consume(&text, number_, &number) &&
          !(count == form_.min_scores() && re2::RE2::Consume(&text, *named_, &name, &number))) {
        return;
      }
      row[count] = Number(number);
    }
    if (count > row.size() || !at_end()) return;
    const std::string own = Squeezed(ToStd(start).substr(0, start.size() - text.size()));
    if (answer < form_.shown.size() &&
        ContainsAny(WithAsciiPunctuation(form_.shown[answer]), {own})) {
      return;  // a quotation of this answer
    }
    for (size_t i = 0; i < row.size(); ++i) {
      if (row[i]) cells_->Set(answer, i, *row[i]);
    }
  }

 private:
  const ScoreForm& form_;
  ScoreCells* const cells_;
  const re2::RE2 number_, row_end_, after_label_;
  std::unique_ptr<re2::RE2> named_;
};

// Calls visit(answer, text behind the label) for each label in the text.
template <class Visit>
void ForEachLabel(std::string_view text, const ScoreForm& form, const Visit& visit) {
  for (size_t answer = 0; answer < form.labels.size(); ++answer) {
    const std::string& label = form.labels[answer];
    for (size_t at = text.find(label); at != std::string_view::npos; at = text.find(label, at)) {
      at += label.size();
      visit(answer, text.substr(at));
    }
  }
}

}  // namespace

void ReadScoreLines(std::string_view text, const ScoreForm& form, ScoreCells* cells) {
  const std::string ascii = WithAsciiPunctuation(text);
  LineReader reader(form, cells);
  ForEachLabel(ascii, form, [&](size_t answer, std::string_view rest) {
    reader.ReadRow(answer, {rest.data(), rest.size()});
  });
}

bool DisagreesWith(const ScoreCells& cells, std::string_view text, const ScoreForm& form) {
  static const re2::RE2 next_number(R"([^\d\n]*?(\d+(?:\.\d+)?)(?:\s*/\s*\d+)?)");
  bool disagrees = false;
  ForEachLabel(text, form, [&](size_t answer, std::string_view rest) {
    rest = rest.substr(0, rest.find('\n'));
    for (const std::string& label : form.labels) rest = rest.substr(0, rest.find(label));
    re2::StringPiece piece(rest.data(), rest.size());
    re2::StringPiece number;
    while (re2::RE2::Consume(&piece, next_number, &number)) {
      const double score = Number(number).value;
      if (score > 20 || cells.Has(answer, score)) continue;
      const std::string own = Squeezed(
          Concat(form.labels[answer], rest.substr(0, rest.size() - piece.size())));
      const bool quoted = std::any_of(
          form.shown.begin(), form.shown.end(),
          [&](const std::string& shown) { return shown.find(own) != std::string::npos; });
      disagrees = disagrees || !quoted;
    }
  });
  return disagrees;
}

}  // namespace decentd::llm
