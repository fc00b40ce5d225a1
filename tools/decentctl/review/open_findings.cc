#include "tools/decentctl/review/open_findings.h"

#include <algorithm>
#include <map>
#include <utility>

#include "node/base/json/members.h"
#include "node/base/text/text.h"
#include "node/questions/report/review_report.h"
#include "tools/decentctl/review/earlier_rounds.h"

namespace decentd::review {
namespace {

// A branch can rest for much longer than a round is reused.
constexpr std::chrono::days kLifeOfOpenFinding{365};
constexpr char kLostWords[] =
    "No node has the round with this finding's words. Run the review with --again.";

std::string KeyOfFinding(const RoundId& round, const ListedFinding& finding) {
  const FindingPlace& place = finding.place;
  return Sha256(Concat(round.Hex(), place.file, "\n", place.line, "\n", finding.text))
      .Hex()
      .substr(0, 24);
}

// A damaged record must not open the gate, so an unknown severity is the highest.
Severity SeverityInRecord(const Json& record) {
  const auto name = std::ranges::find(kSeverityNames, TextAt(record, {"severity"}));
  if (name == kSeverityNames.end()) return Severity::kCritical;
  return static_cast<Severity>(name - kSeverityNames.begin());
}

RoundId RoundInRecord(const Json& record) {
  return RoundId{Digest::FromHex(TextAt(record, {"round"})).value_or(Digest())};
}

bool AddsAnyOf(const Json& lines, const ChangedFile& file) {
  return std::ranges::any_of(file.lines, [&](const DiffLine& line) {
    return line.mark == '+' && std::ranges::count(lines, Json(line.number)) > 0;
  });
}

// Finds the few lines whose PlaceId is worth computing, which reads the whole file.
std::string DigestOfCode(std::string_view code) { return Sha256(Trim(code)).Hex().substr(0, 4); }

Json OpenRecordOf(const Finding& finding, const ChangedFile& file) {
  const std::string& path = file.path;
  Json lines = Json::array(), places = Json::array(), codes = Json::array();
  for (const CodePlace& place : finding.places) {
    if (place.file != path) continue;
    lines.push_back(place.line);
    places.push_back(place.id);
    codes.push_back(DigestOfCode(place.code));
  }
  return {{"path", path},
          {"lines", lines},
          {"places", places},
          {"codes", codes},
          {"added", AddsAnyOf(lines, file)},
          {"round", finding.round.Hex()},
          {"id", finding.id},
          {"wording", finding.wording},
          {"severity", SeverityName(finding.severity)},
          {"found_by", finding.found_by},
          {"asked", finding.asked}};
}

// Whether the second finding probably only repeats the first one in other words.
bool StandsFor(const Finding& shown, const Finding& earlier) {
  const auto is_shown = [&](const CodePlace& place) {
    return std::ranges::count(shown.places, place.id, &CodePlace::id) > 0;
  };
  if (!shown.unfolded || shown.severity < earlier.severity || shown.round == earlier.round)
    return false;
  if (earlier.places.empty()) return shown.places.empty() && shown.wording == earlier.wording;
  return std::ranges::all_of(earlier.places, is_shown);
}

// One round can list two faults in a line, so a finding stands for at most one of each round.
// A dismissed finding must not close an open one.
void AppendUnshown(std::vector<Finding> earlier, const Dismissals& dismissals,
                   std::vector<Finding>& findings) {
  const auto rank = [&](const Finding& one) {
    return std::pair(one.severity, std::ranges::count(findings, one.wording, &Finding::wording));
  };
  std::ranges::stable_sort(earlier, std::greater(), rank);
  std::set<std::pair<size_t, std::string>> used;  // a position in `findings`, and a round
  for (Finding& one : earlier) {
    bool is_shown = false;
    for (size_t i = 0; i < findings.size() && !is_shown; ++i) {
      is_shown = StandsFor(findings[i], one) &&
                 dismissals.Fold(findings[i]) == dismissals.Fold(one) &&
                 used.emplace(i, one.round.Hex()).second;
    }
    if (!is_shown) findings.push_back(std::move(one));
  }
}

}  // namespace

OpenFindings::OpenFindings(const std::string& repository, const Change& change,
                           std::optional<Severity> gate)
    : records_("open", repository), change_(change), gate_(gate) {
  records_.RemoveOld(kLifeOfOpenFinding);
}

std::vector<OpenFindings::Entry> OpenFindings::Entries() const {
  std::multimap<std::string, const ChangedFile*> by_version;
  for (const ChangedFile& file : change_.files) by_version.emplace(file.version, &file);
  std::vector<std::string> names = records_.Names();
  std::ranges::sort(names);
  std::vector<Entry> entries;
  for (const std::string& name : names) {
    const auto [first, end] = by_version.equal_range(name.substr(0, name.find('-')));
    if (first == end) continue;
    Json record = records_.Read(name);
    const std::string path = TextAt(record, {"path"});
    const auto own =
        std::find_if(first, end, [&](const auto& one) { return one.second->path == path; });
    // A finding at a line follows a renamed file. Other ones would move to any empty file.
    if (own == end && !record.is_null() && ItemsAt(record, {"lines"}).empty()) continue;
    const ChangedFile* file = (own == end ? first : own)->second;
    // A narrower change, such as the uncommitted work, can have the faulty line in its base.
    const bool was_added = ValueAt(record, {"added"}) == true;
    if (was_added && !AddsAnyOf(ItemsAt(record, {"lines"}), *file)) continue;
    entries.push_back({name, std::move(record), file});
  }
  return entries;
}

std::set<std::string> OpenFindings::Close(const std::set<std::string>& paths) const {
  std::set<std::string> rounds;
  for (const Entry& entry : Entries()) {
    if (!paths.contains(entry.file->path)) continue;
    records_.Remove(entry.name);
    rounds.insert(TextAt(entry.record, {"round"}));
  }
  return rounds;
}

absl::Status OpenFindings::Keep(const std::vector<Finding>& findings, bool has_focus) const {
  absl::Status status;
  for (const Finding& finding : findings) {
    if (!finding.unfolded || (has_focus && !Blocks(finding.severity))) continue;
    for (const ChangedFile& file : change_.files) {
      const auto version = finding.versions.find(file.path);
      if (version == finding.versions.end() || version->second != file.version) continue;
      const std::string name = Concat(file.version, "-", KeyOfFinding(finding.round, finding));
      Json record = OpenRecordOf(finding, file);
      const Json stored = records_.Read(name);
      record["has_blocked"] = Blocks(finding.severity) || ValueAt(stored, {"has_blocked"}) == true;
      if (record != stored) status.Update(records_.Write(name, record));
    }
  }
  return status;
}

Finding OpenFindings::Restore(const std::vector<Entry>& entries, const SharedProof& proof) {
  const Json& record = entries.front().record;
  const RoundId round = RoundInRecord(record);
  ListedFinding listed;
  listed.severity = SeverityInRecord(record);
  listed.text = kLostWords;
  listed.unfolded = true;
  listed.found_by = TextsIn(record, "found_by");
  listed.asked = static_cast<int>(CountAt(record, {"asked"}).value_or(0));
  for (const Entry& entry : entries) {
    for (const Json& line : ItemsAt(entry.record, {"lines"})) {
      const auto number = static_cast<uint32_t>(CountAt(line, {}).value_or(0));
      listed.texts.push_back(
          {{listed.severity, kLostWords, {TextAt(entry.record, {"path"}), number}}});
    }
  }
  for (ListedFinding& one : proof ? FindingsOf(*proof).findings : std::vector<ListedFinding>()) {
    if (entries.front().name.ends_with(KeyOfFinding(round, one))) listed = std::move(one);
  }

  // Only the places in unchanged files remain.
  std::map<std::string, const ChangedFile*> files;  // by their paths in the round
  for (const Entry& entry : entries) files[TextAt(entry.record, {"path"})] = entry.file;
  listed.place = {};
  for (FindingText& text : listed.texts) {
    const auto file = files.find(text.place.file);
    if (file == files.end()) {
      text.place = {};
    } else {
      text.place.file = file->second->path;
    }
    if (listed.place.line == 0) listed.place = text.place;
  }
  std::vector<Piece> pieces;
  for (const Entry& entry : entries) pieces.push_back({entry.file});
  Part part;
  for (const Piece& piece : pieces) part.push_back(&piece);
  Finding finding = Identify(std::move(listed), part, round);
  finding.earlier = true;
  // Dismissals know the finding by these, also if its words are lost.
  finding.wording = TextAt(record, {"wording"});
  if (finding.places.empty() && !record.is_null()) finding.id = TextAt(record, {"id"});
  return finding;
}

void OpenFindings::AddEarlier(const ProofSource& fetch, const Dismissals& dismissals,
                              std::vector<Finding>& findings) const {
  std::map<std::string, std::vector<Entry>> by_key;
  for (Entry& entry : Entries()) {
    const bool has_blocked = ValueAt(entry.record, {"has_blocked"}) == true;
    if (gate_ ? !Blocks(SeverityInRecord(entry.record)) : !has_blocked) continue;
    by_key[entry.name.substr(entry.name.find('-') + 1)].push_back(std::move(entry));
  }
  for (const Finding& one : findings) by_key.erase(KeyOfFinding(one.round, one));
  std::map<std::string, SharedProof> proofs;  // by their rounds
  std::vector<Finding> earlier;
  for (auto& [key, entries] : by_key) {
    const RoundId round = RoundInRecord(entries.front().record);
    if (!proofs.contains(round.Hex())) proofs[round.Hex()] = fetch(round);
    earlier.push_back(Restore(entries, proofs.at(round.Hex())));
    for (Entry& entry : entries) {
      if (entry.record.is_null() || ValueAt(entry.record, {"has_blocked"}) == true) continue;
      entry.record["has_blocked"] = true;
      records_.Write(entry.name, entry.record).IgnoreError();  // the older record is enough
    }
  }
  AppendUnshown(std::move(earlier), dismissals, findings);
}

std::set<std::string> OpenFindings::RemainingLines(const std::set<std::string>& settled) const {
  std::set<std::string> paths, places, codes, remaining;
  for (const std::string& name : records_.Names()) {
    const Json record = records_.Read(name);
    if (ValueAt(record, {"has_blocked"}) != true || !Blocks(SeverityInRecord(record))) continue;
    paths.insert(TextAt(record, {"path"}));
    for (const std::string& place : TextsIn(record, "places")) places.insert(place);
    for (const std::string& code : TextsIn(record, "codes")) codes.insert(code);
  }
  for (const std::string& place : settled) places.erase(place);
  for (const ChangedFile& file : change_.files) {
    if (!paths.contains(file.path)) continue;
    for (const DiffLine& line : file.lines) {
      if (line.mark != '+' || !codes.contains(DigestOfCode(line.text))) continue;
      if (places.contains(PlaceId(line, file)))
        remaining.insert(Concat(file.path, ":", line.number));
    }
  }
  return remaining;
}

}  // namespace decentd::review
