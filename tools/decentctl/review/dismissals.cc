#include "tools/decentctl/review/dismissals.h"

#include <algorithm>
#include <map>
#include <utility>

#include "absl/strings/ascii.h"
#include "crypto/digest.h"
#include "node/base/json/members.h"
#include "node/base/text/squeezed.h"
#include "node/base/text/text.h"
#include "tools/decentctl/secrets/source_keys.h"

namespace decentd::review {
namespace {

constexpr uint32_t kLinesOfOnePlace = 3;  // members name different lines of one statement

size_t ColumnAfter(std::string_view text) {
  if (text.starts_with("\uFEFF")) text.remove_prefix(3);
  size_t column = 1;
  for (const unsigned char byte : text) {
    if ((byte & 0xC0) != 0x80) column += byte >= 0xF0 ? 2 : 1;
  }
  return column;
}

// REQUIRES: the line is one of the file's.
std::string_view TextForId(const DiffLine& line, const ChangedFile& file) {
  const auto other = file.lines_for_ids.find(static_cast<size_t>(&line - file.lines.data()));
  return other == file.lines_for_ids.end() ? line.text : other->second;
}

// Tells a line from equal ones: the first lines of its enclosing blocks, and "2 of 3" within them.
// With a number alone, a new copy before the line would inherit its dismissal.
std::string OccurrenceOf(const DiffLine& wanted, const ChangedFile& file) {
  const char other_side = wanted.mark == '-' ? '+' : '-';
  std::map<size_t, std::string_view> open;  // by their indentation
  std::map<std::string, size_t> copies;     // by their blocks
  std::string own_blocks;
  size_t number = 0;
  for (const DiffLine& line : file.lines) {
    if (line.mark == '@' || line.mark == other_side) continue;
    const std::string_view whole = TextForId(line, file), code = Trim(whole);
    const size_t indent = whole.find(code);
    if (code == Trim(TextForId(wanted, file))) {
      std::string blocks;
      for (const auto& [depth, text] : open) {
        if (depth < indent) Append(blocks, text, "\n");
      }
      ++copies[blocks];
      if (&line == &wanted) {
        own_blocks = blocks;
        number = copies[blocks];
      }
    }
    if (code.empty() || !absl::ascii_isalpha(code.front())) continue;  // a brace or a comment
    open.erase(open.lower_bound(indent), open.end());
    open[indent] = code;
  }
  return Concat(own_blocks, number, " of ", copies[own_blocks]);
}

// The dismissal of a key for tests must not hold for a real key in its place.
std::string IdInFile(const ChangedFile& file, const std::string& place) {
  return Sha256(Concat(file.path, "\n", file.masked, place)).Hex();
}

CodePlace InCode(const FindingPlace& place, const ChangedFile& file) {
  const DiffLine* found = nullptr;
  const std::string quote = Squeezed(place.quote);
  for (const DiffLine& line : file.lines) {
    // A removed line has the number of a neighbour, so only the quotation tells them apart.
    const uint32_t number = file.deleted ? line.old_number : line.number;
    const bool is_removed = line.mark == '-';
    if (line.mark == '@' || (number != place.line && !(is_removed && number == place.line + 1)))
      continue;
    if (ContainsAny(Squeezed(line.text), {quote}) || (found == nullptr && !is_removed))
      found = &line;
  }
  CodePlace out{place, found == nullptr ? place.quote : std::string(Trim(found->text))};
  const bool removed = found != nullptr && found->mark == '-';
  if (found != nullptr && !removed && !file.document && !ContainsAny(out.code, {kKeyMark})) {
    const size_t indent = found->text.find(out.code);
    out.start_column = ColumnAfter(found->text.substr(0, indent));
    out.end_column = ColumnAfter(found->text.substr(0, indent + out.code.size()));
  }
  out.id = found == nullptr ? IdInFile(file, "+\n" + out.code) : PlaceId(*found, file);
  return out;
}

std::string WordingOf(const ListedFinding& finding) {
  return Sha256(finding.text).Hex().substr(0, 16);
}

bool Lists(const Json& record, const char* list, const std::string& text) {
  return std::ranges::count(TextsIn(record, list), text) > 0;
}

// `beside` has the other findings of the same review, which the user has not meant.
Json RecordOf(const Finding& finding, const std::vector<Finding>& all) {
  Json record = {{"severity", static_cast<unsigned>(finding.severity)},
                 {"wording", finding.wording}};
  for (const CodePlace& place : finding.places) record["places"].push_back(place.id);
  for (const Finding& other : all) {
    if (other.place.file != finding.place.file || other.wording == finding.wording) continue;
    record["beside"].push_back(other.wording);
  }
  return record;
}

// The same mistake at a further place is not dismissed.
bool Covers(const std::string& id, const Json& dismissal, const Finding& finding) {
  if (static_cast<uint64_t>(finding.severity) > CountAt(dismissal, {"severity"})) return false;
  if (finding.places.empty()) return id == finding.id;
  if (Lists(dismissal, "beside", finding.wording)) return false;
  return std::ranges::all_of(finding.places, [&](const CodePlace& place) {
    return std::ranges::any_of(finding.places, [&](const CodePlace& known) {
      const uint32_t lines = std::max(known.line, place.line) - std::min(known.line, place.line);
      return known.file == place.file && lines <= kLinesOfOnePlace &&
             Lists(dismissal, "places", known.id);
    });
  });
}

bool IsFindingId(const std::string& id) {
  return id.find_first_not_of("0123456789abcdef-") == id.npos;
}

// Findings at one line have the ids ID, ID-2 and so on. The user can still have an earlier list, so
// a finding keeps the id that was shown with its words, or else with its severity.
void MakeIdsDistinct(const Records& shown, std::vector<Finding>& findings) {
  std::vector<std::string> known = shown.Names();
  std::ranges::sort(known);
  std::set<std::string> taken;
  std::vector<Finding*> waiting;
  for (Finding& finding : findings) waiting.push_back(&finding);
  const auto reclaim = [&](Finding& finding, bool needs_words) {
    for (const std::string& id : known) {
      if (!id.starts_with(finding.id) || taken.contains(id)) continue;
      const Json record = shown.Read(id);
      if (CountAt(record, {"severity"}) != static_cast<uint64_t>(finding.severity)) continue;
      if (needs_words && TextAt(record, {"wording"}) != finding.wording) continue;
      finding.id = id;
      taken.insert(id);
      return true;
    }
    return false;
  };
  for (const bool needs_words : {true, false}) {
    for (Finding* finding : std::exchange(waiting, {})) {
      if (!reclaim(*finding, needs_words)) waiting.push_back(finding);
    }
  }
  for (Finding* finding : waiting) {
    const std::string plain = finding->id;
    for (int use = 2; !taken.insert(finding->id).second; ++use)
      finding->id = Concat(plain, "-", use);
  }
}

}  // namespace

std::string PlaceId(const DiffLine& line, const ChangedFile& file) {
  return IdInFile(file, Concat(line.mark == '-' ? "-" : "+", OccurrenceOf(line, file), "\n",
                               Trim(TextForId(line, file))));
}

Finding Identify(ListedFinding listed, const Part& part, const RoundId& round) {
  Finding finding{std::move(listed)};
  finding.round = round;
  finding.wording = WordingOf(finding);
  for (const FindingText& text : finding.texts) {
    const auto is_same = [&](const CodePlace& one) {
      return one.file == text.place.file && one.line == text.place.line;
    };
    if (text.place.line == 0 || std::ranges::any_of(finding.places, is_same)) continue;
    for (const Piece* piece : part) {
      if (piece->file->path != text.place.file) continue;
      finding.places.push_back(InCode(text.place, *piece->file));
      finding.versions[piece->file->path] = piece->file->version;
    }
  }
  finding.id =
      finding.places.empty() ? Sha256(round.Hex() + finding.text).Hex() : finding.places.front().id;
  finding.id.resize(kIdDigits);
  if (!finding.places.empty()) return finding;
  for (const Piece* piece : part) finding.versions[piece->file->path] = piece->file->version;
  return finding;
}

bool Dismissals::Fold(const Finding& finding) const {
  return std::ranges::any_of(dismissed_.Names(), [&](const std::string& id) {
    return Covers(id, dismissed_.Read(id), finding);
  });
}

void Dismissals::Apply(std::vector<Finding>& findings) const {
  if (findings.empty()) return;
  shown_.RemoveOld();
  std::map<std::string, Json> dismissals;
  for (const std::string& id : dismissed_.Names()) dismissals[id] = dismissed_.Read(id);
  MakeIdsDistinct(shown_, findings);
  for (Finding& finding : findings) {
    Json record = RecordOf(finding, findings);
    bool has_same_words = false;
    for (const auto& [id, dismissal] : dismissals) {
      if (!Covers(id, dismissal, finding)) continue;
      finding.dismissed = true;
      has_same_words |= TextAt(dismissal, {"wording"}) == finding.wording;
      record["dismissed_by"].push_back(id);
    }
    finding.reworded = finding.dismissed && finding.unfolded && !has_same_words;
    finding.unfolded &= !finding.dismissed;
    if (shown_.Read(finding.id) != record) shown_.Write(finding.id, record).IgnoreError();
  }
}

void Dismissals::Apply(Change& change) const {
  for (CommittedKeys& one : std::exchange(change.committed_keys, {})) {
    if (dismissed_.Has(one.id)) {
      change.dismissed_keys[one.path].merge(one.keys);
      continue;
    }
    shown_.Write(one.id, Json::object()).IgnoreError();  // without a severity, it covers no finding
    change.committed_keys.push_back(std::move(one));
  }
}

std::set<std::string> Dismissals::Places() const {
  std::set<std::string> places;
  for (const std::string& id : dismissed_.Names()) {
    for (const std::string& place : TextsIn(dismissed_.Read(id), "places")) places.insert(place);
  }
  return places;
}

absl::Status Dismissals::Dismiss(const std::string& id) const {
  const Json record = IsFindingId(id) ? shown_.Read(id) : Json();
  if (!record.is_null()) return dismissed_.Write(id, record);
  return absl::NotFoundError(Concat("no recent review in this repository has the finding '", id,
                                    "'; run the review to see its ids"));
}

absl::Status Dismissals::Undo(const std::string& id) const {
  bool removed = false;
  if (IsFindingId(id)) {
    removed = dismissed_.Remove(id);
    for (const std::string& other : TextsIn(shown_.Read(id), "dismissed_by")) {
      removed |= IsFindingId(other) && dismissed_.Remove(other);
    }
  }
  if (removed) return absl::OkStatus();
  return absl::NotFoundError(Concat("the finding '", id, "' is not dismissed in this repository"));
}

}  // namespace decentd::review
