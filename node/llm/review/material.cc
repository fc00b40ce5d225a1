#include "node/llm/review/material.h"

#include <algorithm>
#include <optional>
#include <tuple>
#include <utility>

#include "node/base/json/json_text.h"
#include "node/base/text/text.h"
#include "node/core/limits.h"
#include "re2/re2.h"

namespace decentd::llm {
namespace {

// A shorter quotation, or a shorter whole line, occurs in other files by chance.
constexpr size_t kDistinctiveQuoteBytes = 16, kDistinctiveLineBytes = 5;

std::string SingleSpaced(std::string_view text) {
  std::string out;
  for (const char c : text) {
    if (static_cast<unsigned char>(c) > ' ') {
      out += c;
    } else if (!out.empty() && out.back() != ' ') {
      out += ' ';
    }
  }
  if (out.ends_with(' ')) out.pop_back();
  return out;
}

// Only the letters and digits, without capitals.
std::string LettersOf(std::string_view text) {
  static const RE2 others(R"(&(?:[lg]t|amp|quot);|[^\pL\pN])");
  std::string letters = LowerCase(text);
  RE2::GlobalReplace(&letters, others, "");
  return letters;
}

// The letters of a quotation's first words, without a fence, a line's number, or what follows an
// ellipsis or a line break.
std::string LeadingLetters(std::string_view quotation) {
  static const RE2 breaks(R"(```\w*|\.\.\.|\x{2026})");
  static const RE2 number(R"((?im)^[\s`+-]*(?:[\w./-]+:|line |l)?\d+(?:[:|]|\s))");
  std::string text(quotation);
  RE2::GlobalReplace(&text, breaks, "\n");
  RE2::GlobalReplace(&text, number, "");
  for (const std::string_view piece : Split(text, '\n')) {
    if (std::string letters = LettersOf(piece); !letters.empty()) return letters;
  }
  return "";
}

uint32_t LinesBetween(const DiffLine& line, uint32_t number) {
  return std::max(line.number, number) - std::min(line.number, number);
}

// Models add "b/" or "./", and leave out folders.
bool MayNameFile(const std::string& name, const std::string& path) {
  return path.empty() || ("/" + path).ends_with("/" + name) || name.ends_with("/" + path);
}

// An editor can open only lines that exist, so a removed line takes the number of a neighbour.
void NumberRemovedLines(DiffFile& file) {
  bool at_end = true;  // of a hunk
  for (auto line = file.lines.rbegin(); line != file.lines.rend(); ++line) {
    if (line->mark != '-') {
      at_end = line->mark == '@';
    } else if (file.deleted) {
      line->number = line->old_number;
    } else if (at_end && line->number > 1) {
      --line->number;
    }
  }
}

// Makes a document of each file that QuoteDocument has put into the text.
void SplitAttachments(const DiffFile& text, std::vector<DiffFile>& files) {
  static const RE2 heading(R"re(File "(.+)":)re"), fence("```+");
  const auto end = text.lines.end();
  bool in_text = false, unclosed = false;  // the latter keeps the time linear
  for (auto line = text.lines.begin(); line != end; ++line) {
    std::string name;
    auto closing = end;
    if (!unclosed && end - line > 2 && RE2::FullMatch(line->text, heading, &name) &&
        RE2::FullMatch(line[1].text, fence)) {
      closing = std::ranges::find(line + 2, end, line[1].text, &DiffLine::text);
      unclosed = closing == end;
    }
    if (closing == end) {
      if (!std::exchange(in_text, true)) files.push_back({.document = true});
      files.back().lines.push_back(*line);
      continue;
    }
    in_text = false;
    files.push_back({.path = OneLine(Unescaped(name), name.size()), .document = true});
    uint32_t number = 1;
    for (line += 2; line != closing; ++line, ++number) {
      files.back().lines.push_back({' ', number, number, line->text});
    }
  }
}

std::vector<DiffFile> FilesInMessage(std::string_view message) {
  std::vector<DiffFile> files;
  for (DiffFile& file : ParseDiff(message).files) {
    if (file.header.empty()) {
      SplitAttachments(file, files);
    } else {
      files.push_back(std::move(file));
    }
  }
  return files;
}

}  // namespace

Material::Material(std::string_view message) {
  for (DiffFile& read : FilesInMessage(message)) {
    File& file = files_.emplace_back(File{std::move(read)});
    NumberRemovedLines(file);
    for (const DiffLine& line : file.lines) {
      file.starts.push_back(file.words.size());
      const std::string words = line.mark == '@' ? "" : SingleSpaced(line.text);
      if (!words.empty()) Append(file.words, words, " ");
    }
  }
}

std::string Material::Numbered() const {
  std::string out;
  for (const File& file : files_) {
    const char* kind = file.document ? "Document: " : "Changed file: ";
    Append(out, out.empty() ? "" : "\n", file.path.empty() ? "Text:" : kind, file.path, "\n");
    for (const std::string& line : file.header) {
      const std::string word = line.substr(0, line.find(' '));
      if (!ContainsAny(word, {"diff", "index", "---", "+++"})) Append(out, "(", line, ")\n");
    }
    for (const DiffLine& line : file.lines) {
      if (line.mark == '@') {
        if (line.number > 1) Append(out, "... ", line.text, "\n");
        continue;
      }
      const std::string mark = file.document ? "" : std::string{' ', line.mark};
      Append(out, line.number, mark, "| ", line.text, "\n");
    }
  }
  return out;
}

const DiffLine* Material::File::Find(uint32_t number, const std::string& quotation) const {
  size_t anchor = 0;
  const DiffLine* best = nullptr;
  for (size_t i = 0; i < lines.size(); ++i) {
    if (lines[i].mark == '@' || lines[i].number > number) continue;
    anchor = starts[i];
    if (lines[i].number == number && quotation.empty()) best = &lines[i];
  }
  if (quotation.empty()) return best;
  for (const size_t at : {words.find(quotation, anchor), words.rfind(quotation, anchor)}) {
    if (at == words.npos) continue;
    const DiffLine& line = lines[std::ranges::upper_bound(starts, at) - starts.begin() - 1];
    if (best == nullptr || LinesBetween(line, number) < LinesBetween(*best, number)) best = &line;
  }
  if (best == nullptr || best->number == number) return best;
  // The number is wrong, so "x = 1" means that line, and not a nearer "max = 10".
  const DiffLine* whole = nullptr;
  for (const DiffLine& line : lines) {
    if (line.mark == '@' || SingleSpaced(line.text) != quotation) continue;
    if (whole == nullptr || LinesBetween(line, number) < LinesBetween(*whole, number))
      whole = &line;
  }
  return whole != nullptr ? whole : best;
}

const DiffLine* Material::File::FindLoosely(uint32_t number, std::string_view quotation) const {
  const std::string wanted = LeadingLetters(quotation);
  const DiffLine* best = nullptr;
  std::pair<bool, uint32_t> best_rank;
  for (const DiffLine& line : lines) {
    if (line.mark == '@' || wanted.empty()) continue;
    const std::string letters = LettersOf(line.text);
    // A model can shorten the line, or add a remark to it.
    const bool is_part = wanted.size() >= kDistinctiveLineBytes && ContainsAny(letters, {wanted});
    const bool is_start = letters.size() >= kDistinctiveLineBytes && wanted.starts_with(letters);
    if (letters != wanted && !is_part && !is_start) continue;
    const std::pair rank(letters != wanted && line.number != number, LinesBetween(line, number));
    if (best != nullptr && best_rank <= rank) continue;
    best = &line;
    best_rank = rank;
  }
  return best;
}

FindingPlace Material::Locate(const FindingPlace& meant) const {
  static const RE2 margin(R"((?m)^ *(\d+ ?[ +-]?|[+-])\| )");  // of Numbered
  std::string quotation = meant.quote;
  RE2::GlobalReplace(&quotation, margin, "");
  quotation = SingleSpaced(quotation);
  FindingPlace place;
  std::optional<std::tuple<bool, bool, bool, uint32_t>> best;
  for (const File& file : files_) {
    const bool named = MayNameFile(meant.file, file.path);
    const DiffLine* line = file.Find(meant.line, quotation);
    const bool quoted = line != nullptr && !quotation.empty();
    const bool is_whole = quoted && SingleSpaced(line->text) == quotation;
    const size_t distinctive = is_whole ? kDistinctiveLineBytes : kDistinctiveQuoteBytes;
    if (!named && quotation.size() < distinctive) continue;
    // A line of a document is a whole paragraph, whose words would match by chance.
    if (line == nullptr && named && !file.document)
      line = file.FindLoosely(meant.line, meant.quote);
    if (line == nullptr || line->number == 0) continue;
    const std::tuple rank(!quoted, !named, file.path != meant.file,
                          LinesBetween(*line, meant.line));
    if ((best && *best <= rank) || file.path.size() > limits::kMaxFindingFileBytes) continue;
    best = rank;
    std::string shown = SingleSpaced(line->text);
    if (quoted && (file.document || shown.size() > limits::kMaxFindingQuoteBytes))
      shown = quotation;
    place = {file.path, line->number,
             std::string(Utf8Prefix(shown, limits::kMaxFindingQuoteBytes))};
  }
  return place;
}

bool Material::Has(const FindingPlace& place) const {
  return place.line == 0 || std::ranges::any_of(files_, [&](const File& file) {
           const DiffLine* line =
               file.path == place.file ? file.Find(place.line, place.quote) : nullptr;
           return line != nullptr && line->number == place.line;
         });
}

}  // namespace decentd::llm
