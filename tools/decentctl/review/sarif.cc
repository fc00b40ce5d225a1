// A review in the Static Analysis Results Interchange Format, version 2.1.0 (OASIS).
#include <algorithm>
#include <array>
#include <cctype>
#include <map>
#include <set>

#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "node/base/text/inert_markdown.h"
#include "node/base/text/squeezed.h"
#include "node/base/text/text.h"
#include "node/base/text/url.h"
#include "node/questions/report/review_words.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/review/review.h"

namespace decentd::review {
namespace {

constexpr char kSarifRule[] = "finding";

Json SarifLocation(const CodePlace& place) {
  const std::string uri =
      PercentEncoded(place.file, [](char c) { return IsPlainInUrl(c) || c == '/'; });
  Json location;
  location["physicalLocation"]["artifactLocation"]["uri"] = uri;
  Json region = {{"startLine", place.line}, {"endLine", place.line}};
  if (place.end_column > place.start_column)
    region.update({{"startColumn", place.start_column}, {"endColumn", place.end_column}});
  location["physicalLocation"]["region"] = region;
  return location;
}

// In a message, brackets make a link (section 3.11.6), and braces a placeholder (3.11.5).
Json SarifMessage(const std::string& text) {
  std::string escaped;
  for (const char c : text) {
    if (c == '[' || c == ']' || c == '\\') escaped += '\\';
    escaped.append(c == '{' || c == '}' ? 2 : 1, c);
  }
  return {{"text", escaped}};
}

// Programs such as reviewdog prefer `markdown`, and post it without removing SARIF's escapes. So
// braces become entities, which have no effect within a span of code.
Json MessageOfFinding(const Finding& one) {
  const std::string text =
      Concat(one.text, " (", CountsOf(one), one.places.empty() ? "; at no particular line" : "",
             one.earlier ? "; earlier finding of round " + one.round.Hex().substr(0, 8) : "", ")");
  std::string line = PrintableLine(text);
  if (ContainsAny(line, {"{", "}"})) std::ranges::replace(line, '`', '\'');
  Json message = SarifMessage(text);
  message["markdown"] =
      Concat("**", SeverityName(one.severity),
             "**: ", absl::StrReplaceAll(InertMarkdown(line), {{"{", "&#123;"}, {"}", "&#125;"}}));
  return message;
}

// GitHub shows only a result's first location, so each file gets a result. It rejects all results
// if one lacks a file or a line.
std::vector<CodePlace> PrimaryPlaces(const Finding& finding, const Result& result) {
  std::vector<CodePlace> places;
  std::set<std::string> files;
  for (const CodePlace& place : finding.places) {
    if (files.insert(place.file).second) places.push_back(place);
  }
  if (places.empty()) places.push_back({{result.change.files.front().path, 1, ""}, finding.text});
  return places;
}

Json SarifResult(const Finding& one, const CodePlace& place, const std::string& fingerprint) {
  constexpr std::array kLevels{"note", "warning", "error"};
  Json json = {{"ruleId", kSarifRule},
               {"level", kLevels[static_cast<size_t>(one.severity)]},
               {"message", MessageOfFinding(one)},
               {"locations", Json::array({SarifLocation(place)})},
               {"partialFingerprints",
                {{"codeHash/v1", fingerprint}, {"primaryLocationLineHash", fingerprint}}},
               {"properties", FindingAsJson(one, /*with_texts=*/false)}};
  for (const CodePlace& other : one.places) {
    if (other.id != place.id) json["relatedLocations"].push_back(SarifLocation(other));
  }
  if (one.dismissed) json["suppressions"][0]["kind"] = "external";
  return json;
}

Json SarifResults(const Result& result, const Options& options) {
  Json results = Json::array();
  std::map<std::string, int> occurrences;
  for (const Finding& one : result.findings) {
    if (!one.unfolded && !options.all) continue;
    for (const CodePlace& place : PrimaryPlaces(one, result)) {
      // From the code, because a model's words and the line's number differ in the next review.
      const std::string print =
          Sha256(Concat(place.file, "\n", Squeezed(place.code))).Hex().substr(0, 32);
      results.push_back(SarifResult(one, place, Concat(print, ":", ++occurrences[print])));
    }
  }
  return results;
}

}  // namespace

Json AsSarif(const Result& result, const Options& options) {
  const Json rule = {
      {"id", kSarifRule},
      {"shortDescription", SarifMessage("A finding of a council of language models")},
      {"fullDescription",
       SarifMessage(
           "Several language models have reviewed the change, and have checked all findings.")},
      {"help", SarifMessage("A finding of several members is more often real than that of one. "
                            "Check it before you change the code.")}};
  Json invocation = {{"executionSuccessful", result.complete()}};
  for (const std::string& note : NotesOf(result)) {
    invocation["toolExecutionNotifications"].push_back(
        {{"level", result.complete() ? "note" : "warning"}, {"message", SarifMessage(note)}});
  }
  Json run;
  run["tool"]["driver"] = {
      {"name", "decentctl"}, {"version", DECENTD_VERSION}, {"rules", Json::array({rule})}};
  run["invocations"] = Json::array({invocation});
  run["properties"]["compared"] = result.change.title;
  run["columnKind"] = "utf16CodeUnits";
  run["results"] = SarifResults(result, options);
  return {{"$schema", "https://json.schemastore.org/sarif-2.1.0.json"},
          {"version", "2.1.0"},
          {"runs", Json::array({run})}};
}

}  // namespace decentd::review
