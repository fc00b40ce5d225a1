// A review as text, Markdown and JSON.
#include <algorithm>
#include <cctype>
#include <map>

#include "node/base/json/reader.h"
#include "node/base/text/inert_markdown.h"
#include "node/base/text/text.h"
#include "node/questions/report/review_words.h"
#include "tools/decentctl/asking/result_status.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/review/review.h"
#include "tools/decentctl/view/bundle_report.h"
#include "tools/decentctl/view/findings.h"

namespace decentd::review {
namespace {

// GitHub's comments have at most 65,536 characters. A job can add a line of its own.
constexpr size_t kMaxMarkdownBytes = 65'000, kMaxNotesBytes = 12'000, kMaxNoteBytes = 1'000;
constexpr char kMarkdownHeading[] = "### Review\n\n";

std::string NamesOf(const Result& result, bool Reviewer::*property) {
  std::vector<std::string> names;
  for (const Reviewer& one : result.members) {
    if (one.*property) names.push_back(one.name);
  }
  return Join(names, ", ");
}

std::string WhoReadWhat(const Result& result) {
  const size_t files = result.read.size() + result.change.skipped.size();
  if (result.refused) return "No member was asked, because the review could not pass.";
  if (result.rounds.empty()) {
    return Concat("Nothing to review in ", result.change.title,
                  files == 0 ? ": the change is empty." : ": all files are skipped.");
  }
  const std::string readers = NamesOf(result, &Reviewer::answered);
  const uint32_t committee = result.rounds.front()->query.committee;
  return Concat(result.findings.empty() && result.complete() ? "No findings. " : "",
                committee > 0 && result.rounds.size() > 1 ? Concat("Committees of ", committee)
                : readers.empty()                         ? "The council"
                                                          : readers,
                " read ", result.read.size(), " of ", FormatCount(files, "file"));
}

// Another review would cost money, so the commands show the stored rounds.
std::string CommandsForFolded(const Result& result, const Invocation& invocation) {
  std::vector<std::string> commands;
  for (const SharedProof& proof : result.rounds) {
    if (!FoldedInWords(FindingsOf(*proof)).empty())
      commands.push_back(ExplainCommand(*proof, invocation));
  }
  return Join(commands, "; ");
}

// Dismissed findings have their own note.
std::string FoldedOf(const Result& result) {
  FindingList list;
  for (const Finding& one : result.findings) {
    if (!one.dismissed) list.findings.push_back(one);
  }
  return FoldedInWords(list);
}

std::string LabelOf(const Finding& one) {
  const std::string round = ", earlier finding of round " + one.round.Hex().substr(0, 8);
  return Concat("id ", one.id, one.earlier ? round : "", one.dismissed ? ", dismissed" : "");
}

std::string WhyIncomplete(const Result& result) {
  const std::string missing = NamesOf(result, &Reviewer::missing);
  if (result.cancelled) return "it was cancelled.";
  if (!result.change.committed_keys.empty()) return "a commit seems to add a key.";
  if (!result.omitted.empty())
    return "an earlier --members has left out " + ListOfModels(result.omitted) + ".";
  if (!missing.empty()) return "findings or scores of " + missing + " are missing.";
  return result.change.wrong_base.empty() ? "some files were not read." : result.change.wrong_base;
}

void AddDismissals(const Result& result, std::vector<std::string>& notes) {
  for (const Finding& one : result.findings) {
    if (!one.reworded) continue;
    notes.push_back(Concat("New words at the dismissed ", one.place.file, ":", one.place.line,
                           " (id ", one.id, "): ", one.text));
  }
  if (const auto count = std::ranges::count_if(result.findings, &Finding::dismissed); count > 0) {
    notes.push_back(
        Concat("Dismissed: ", FormatCount(count, "finding"), "; see --all and --undismiss"));
  }
}

void AddEarlierFindings(const Result& result, std::vector<std::string>& notes) {
  const auto is_open = [](const Finding& one) { return one.earlier && one.unfolded; };
  const auto count = std::ranges::count_if(result.findings, is_open);
  if (count == 0) return;
  notes.push_back(Concat("Still open in unchanged files: ", FormatCount(count, "earlier finding"),
                         "; after a repair elsewhere, run the review with --again"));
}

std::string AdviceOnCommit(const CommittedKeys& keys, const std::string& doubt) {
  if (keys.is_shared) {
    return Concat(". The commit is already shared",
                  doubt.empty() ? ", but this remote lacks it" : ". ", doubt);
  }
  return Concat(
      ", and a push would send it even after its removal in a later commit. To edit the commit, "
      "check out its branch, and run: git rebase -i --rebase-merges ",
      keys.is_root ? "--root" : keys.commit.substr(0, kCommitDigits) + "^");
}

std::vector<std::string> NotesOfKeys(const Change& change) {
  constexpr size_t kMaxNotes = 20;
  std::vector<std::string> notes, further;
  for (const CommittedKeys& one : change.committed_keys) {
    const std::string place =
        one.path.empty() ? "its message" : Concat(one.path, " (line ", one.line, ")");
    if (notes.size() == kMaxNotes) {
      further.push_back(place);
      continue;
    }
    notes.push_back(Concat("Commit ", one.commit.substr(0, kCommitDigits),
                           " seems to add a key to ", place,
                           AdviceOnCommit(one, change.doubt_about_remote),
                           ". If it is no secret, run: decentctl review --dismiss ", one.id));
  }
  if (further.empty()) return notes;
  notes.push_back(Concat("Keys seem to be in ", change.committed_keys.size(),
                         " places. In the others, a commit adds one to: ", Join(further, ", ")));
  return notes;
}

// The notes that are known before the first round.
std::vector<std::string> NotesOfChange(const Result& result) {
  constexpr size_t kMaxUnselected = 20;  // the user knows the others
  std::vector<std::string> notes = Joined(NotesOfKeys(result.change), result.change.notes);
  std::map<std::string, std::vector<std::string>> skipped;
  for (SkippedFile file : result.change.skipped) {
    std::ranges::replace(file.reason, '_', ' ');
    skipped[file.reason].push_back(file.path);
  }
  for (auto& [reason, paths] : skipped) {
    if (paths.size() > kMaxUnselected && ContainsAny(reason, {"excluded", "outside"})) {
      paths[kMaxUnselected] = Concat("and ", paths.size() - kMaxUnselected, " more");
      paths.resize(kMaxUnselected + 1);
    }
    notes.push_back(Concat("Skipped (", reason, "): ", Join(paths, ", ")));
  }
  if (result.change.from_git && result.parts > 0)
    notes.push_back("Compared: " + result.change.title);
  if (result.reused_parts > 0) {
    notes.push_back(Concat("Reused: ", result.reused_parts, " of ",
                           FormatCount(result.parts, "part"), "; --again asks anew"));
  }
  return notes;
}

Json ChangeAsJson(const Result& result) {
  Json skipped = Json::array();
  for (const auto& [path, reason] : result.change.skipped) {
    skipped.push_back({{"file", path}, {"reason", reason}});
  }
  return {{"compared", result.change.title},
          {"files", result.read},
          {"skipped_files", skipped},
          {"parts", result.parts},
          {"reused_parts", result.reused_parts}};
}

// The last three notes sum up the review, so they always stay.
std::string NotesAsMarkdown(const std::vector<std::string>& notes) {
  std::string out;
  size_t omitted = 0;
  for (size_t i = 0; i < notes.size(); ++i) {
    if (out.size() > kMaxNotesBytes && i + 3 < notes.size()) {
      ++omitted;
      continue;
    }
    // A note can begin with a path, and "# " would then begin a heading.
    const std::string line = PrintableLine(notes[i]);
    const char* start = std::isalpha(static_cast<unsigned char>(line[0])) != 0 ? "\n" : "\nFile ";
    Append(out, start, InertMarkdown(Utf8Prefix(line, kMaxNoteBytes)),
           line.size() > kMaxNoteBytes ? " ...\n" : "\n");
  }
  if (omitted > 0) Append(out, "\nNot shown: ", FormatCount(omitted, "note"), ".\n");
  return PrintableText(out);
}

}  // namespace

std::vector<std::string> NotesOf(const Result& result) {
  std::vector<std::string> notes;
  if (!result.complete()) notes.push_back("The review is incomplete: " + WhyIncomplete(result));
  notes.insert(notes.end(), result.causes.begin(), result.causes.end());
  for (const Reviewer& one : result.members) {
    if (one.cut_findings == 0) continue;
    notes.push_back(Concat("Cut: ", FormatCount(one.cut_findings, "finding"), " of ", one.name,
                           ", beyond its ", limits::kMaxFindings, " most severe ones."));
  }
  AddEarlierFindings(result, notes);
  AddDismissals(result, notes);
  for (std::string& note : NotesOfChange(result)) notes.push_back(std::move(note));
  notes.push_back(WhoReadWhat(result));
  return notes;
}

std::string AsText(const Result& result, const Options& options, const Screen& screen,
                   const Invocation& invocation) {
  const MemberNames names =
      result.rounds.empty() ? MemberNames() : MemberNames(RoundReport(*result.rounds.front()));
  Result labelled = result;
  for (Reviewer& one : labelled.members) one.name = names(one.name);
  std::vector<std::string> notes = NotesOf(labelled);
  if (!result.rounds.empty()) {
    const char* dot = Symbol(" · ", " | ");
    Append(notes.back(), dot, DescribeBill(result.bill), dot, "signatures ok");
  }
  std::string out;
  const ShownFindings shown = options.all ? ShownFindings::kAll : ShownFindings::kUnfolded;
  for (const Finding& one : result.findings)
    out += DescribeFinding(one, LabelOf(one), shown, names, screen);
  if (const std::string folded = FoldedOf(result); !folded.empty() && !options.all) {
    notes.insert(notes.begin(), Concat(folded, ": ", CommandsForFolded(result, invocation)));
  }
  for (const std::string& note : notes) out += screen.Entry("-- ", PrintableLine(note));
  return out;
}

std::string AsMarkdown(const Result& result, const Options& options) {
  constexpr size_t kFrameBytes = 400;  // of the heading, the fold and the note of omissions
  // People read comments, so the members have the names of their models.
  const MemberNames names =
      result.rounds.empty() ? MemberNames() : MemberNames(&result.rounds.front()->roster);
  Result labelled = result;
  for (Reviewer& one : labelled.members) one.name = names.WithName(one.name);
  const std::string notes = NotesAsMarkdown(NotesOf(labelled));
  std::ranges::stable_partition(labelled.findings, &Finding::unfolded);
  std::string out = kMarkdownHeading, folded;
  size_t omitted = 0;
  for (Finding& one : labelled.findings) {
    if (one.dismissed && !options.all) continue;
    Append(one.text, " (", LabelOf(one), ")");
    const std::string item = PrintableText(FindingMarkdown(one));
    const size_t bytes = out.size() + folded.size() + item.size() + notes.size() + kFrameBytes;
    if (omitted > 0 || bytes > kMaxMarkdownBytes) {
      ++omitted;
    } else {
      (one.unfolded || options.all ? out : folded) += item;
    }
  }
  if (!folded.empty()) {
    Append(out, "\n<details><summary>", FoldedOf(result), "</summary>\n\n", folded,
           "\n</details>\n");
  }
  if (omitted > 0) {
    Append(out, "\nNot shown: ", FormatCount(omitted, "finding"),
           ", beyond the size of a comment. The other formats have all.\n");
  }
  return out + notes;
}

std::string FailureAsMarkdown(const std::string& errors) {
  const std::string cause = errors.empty() ? "It was cancelled." : errors;
  return kMarkdownHeading + NotesAsMarkdown({"The review has failed.", std::string(Trim(cause))});
}

Json FindingAsJson(const Finding& finding, bool with_texts) {
  Json json = FindingsJson({{finding}}, with_texts).front();
  json.update({{"id", finding.id}, {"dismissed", finding.dismissed}, {"places", Json::array()}});
  if (finding.earlier) json["earlier_round"] = finding.round.Hex();
  for (const CodePlace& place : finding.places) {
    json["places"].push_back({{"file", place.file}, {"line", place.line}});
  }
  return json;
}

Json AsJson(const Result& result, bool with_texts) {
  Json findings = Json::array(), rounds = Json::array();
  for (const Finding& one : result.findings) findings.push_back(FindingAsJson(one, with_texts));
  for (const SharedProof& proof : result.rounds) rounds.push_back(proof->round.Hex());
  Json json = {{"complete", result.complete()},
               {"findings", findings},
               {"members", ReviewersJson({{}, result.members})},
               {"omitted_members", ChoiceAsJson(result.omitted)}};
  json.update(ChangeAsJson(result));
  json.update({{"notes", NotesOf(result)},
               {"rounds", rounds},
               {"total_tokens", result.bill.total_tokens()},
               {"cost_usd", OrNull(result.bill.usd())},
               {"cost_known", result.bill.cost_known}});
  return json;
}

std::string WithFiles(const std::string& estimate, const Result& result, bool json) {
  if (json) {
    Json committees = ParseJson<Json>(estimate);
    for (Json& one : committees) one.update(ChangeAsJson(result));
    return DumpJson(committees);
  }
  std::string out = estimate + "\nFILES\n";
  for (const std::string& path : result.read) Append(out, PrintableLine(path), "\n");
  if (!result.change.wrong_base.empty())
    Append(out, "-- The review would be incomplete: ", PrintableLine(result.change.wrong_base),
           "\n");
  for (const std::string& note : NotesOfChange(result))
    Append(out, "-- ", PrintableLine(note), "\n");
  return out;
}

}  // namespace decentd::review
