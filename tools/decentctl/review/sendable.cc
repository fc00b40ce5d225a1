// The only changes to the text of a file before it is sent: its encoding, and marks for its keys.
#include <algorithm>
#include <utility>

#include "crypto/digest.h"
#include "node/base/text/encoding.h"
#include "node/base/text/text.h"
#include "tools/decentctl/review/change.h"
#include "tools/decentctl/secrets/source_keys.h"

namespace decentd::review {
namespace {

// The lines with these marks, each with a line feed.
std::string TextOfLines(const DiffFile& file, std::string_view marks) {
  std::string text;
  for (const DiffLine& line : file.lines) {
    if (marks.find(line.mark) != marks.npos) Append(text, line.text, "\n");
  }
  return text;
}

// Converts the lines of one side. A change can convert the file, so a side in UTF-8 stays.
// `bytes`: of the lines with `mark`, and of the context.
void DecodeSide(const std::string& bytes, char mark, const std::string& encoding, ChangedFile& file,
                Change& change) {
  const std::string replaced = mark == '+' ? " +" : "-";
  if (IsUtf8Text(TextOfLines(file, replaced))) return;
  const absl::StatusOr<DecodedText> read = DecodeText(bytes, encoding);
  if (!read.ok() || std::ranges::count(read->text, '\n') != std::ranges::count(bytes, '\n')) return;
  if (mark == '+' && !read->warning.empty()) {
    change.notes.push_back(Concat(file.path, " has damaged characters; they become \uFFFD"));
  }
  std::string_view rest = read->text;
  for (DiffLine& line : file.lines) {
    if (line.mark != ' ' && line.mark != mark) continue;
    const std::string_view text = TakeLine(rest);
    if (replaced.find(line.mark) != replaced.npos) line.text = text;
  }
}

void DecodeFile(const EncodingOption& encoding, ChangedFile& file, Change& change) {
  for (std::string& line : file.header) {
    if (!IsValidUtf8(line)) line = OneLine(line, line.size());
  }
  if (encoding && !encoding->empty()) {
    DecodeSide(TextOfLines(file, " -"), '-', *encoding, file, change);
    DecodeSide(TextOfLines(file, " +"), '+', *encoding, file, change);
  }
  uint32_t first_unread = 0;  // of the added lines
  for (DiffLine& line : file.lines) {
    if (IsValidUtf8(line.text)) continue;
    if (line.mark == '+' && first_unread == 0) first_unread = std::max(line.number, 1U);
    line.text = line.mark == '@' ? "" : WithReplacementCharacters(line.text);
  }
  if (first_unread == 0) return;
  change.skipped.push_back({file.path, "partly_read"});
  change.notes.push_back(Concat(
      file.path, ":", first_unread, " is not UTF-8, so the members cannot read all of it. Save it ",
      "as UTF-8", encoding ? ", or pass its --encoding, such as windows-1252" : ""));
}

void LearnKeysOf(const DiffFile& file, KnownKeys& keys) {
  keys.Add(key_forms::LiteralKeys(TextOfLines(file, " +-@"), OriginOf(file)));
}

void MaskFile(const KnownKeys& keys, ChangedFile& file) {
  file.version =
      Sha256(file.deleted ? "-" + TextOfLines(file, "-") : "+" + TextOfLines(file, " +")).Hex();
  const std::string text = TextOfLines(file, " +-@");
  const std::string masked = keys.Masked(text, file.path);
  KnownKeys tokens;
  tokens.Add(key_forms::TokenKeys(text, IsExcerpt(file)));
  const std::string for_ids = tokens.Masked(text);
  if (masked == text && for_ids == text) return;
  std::string_view rest = masked, rest_for_ids = for_ids;
  std::string originals;
  for (size_t i = 0; i < file.lines.size(); ++i) {
    std::string& line = file.lines[i].text;
    const std::string_view sent = TakeLine(rest), for_id = TakeLine(rest_for_ids);
    if (for_id != line) originals += line;
    if (for_id != sent) file.lines_for_ids[i] = for_id;
    line = sent;
  }
  file.has_marks = masked != text;
  if (!originals.empty()) file.masked = Sha256(originals).Hex();
}

// Members report a new key in the files that they read. In these files, it is a gap of the review.
void SkipUnsent(const ChangedFile& file, const std::string& reason, Change& change) {
  const SkippedFile gap{file.path, "not_read"};
  if (std::ranges::count(change.skipped, gap) > 0) return;  // for another version
  const bool hides_key = (reason == "data" || file.is_tracked_secret) &&
                         !std::ranges::includes(change.dismissed_keys[file.path], AddedKeys(file));
  if (!hides_key) return change.skipped.push_back({file.path, reason});
  std::erase(change.skipped, SkippedFile{file.path, reason});
  change.skipped.push_back(gap);
  change.notes.push_back(
      Concat("The change seems to add a key to ", file.path,
             ". Remove it from git and from each commit, or --exclude the file."));
}

// One file can name a key that another file or a message only uses, so all texts share their keys.
void MaskChange(KnownKeys keys, const EncodingOption& encoding, Change& change) {
  for (const DiffFile& file : change.files) LearnKeysOf(file, keys);
  std::set<std::string> with_keys;
  for (ChangedFile& file : change.files) {
    MaskFile(keys, file);
    if (file.has_marks) with_keys.insert(file.path);
  }
  if (!with_keys.empty()) change.notes.push_back("Keys are masked in: " + Join(with_keys, ", "));
  // These come last, because the reuse of a part must not depend on the messages.
  const auto mask_background = [&](std::string& text) {
    const auto read = DecodeText(text, EncodingAmongTexts(text, encoding).value_or(""));
    text = read.ok() ? read->text : WithReplacementCharacters(text);
    keys.Add(key_forms::LiteralKeys(text));
    text = keys.Masked(text);
  };
  for (auto& [folder, text] : change.rules) mask_background(text);
  mask_background(change.messages);
}

}  // namespace

void MakeSendable(Change& change, const EncodingOption& encoding) {
  KnownKeys of_secret_files;
  for (ChangedFile& file : std::exchange(change.files, {})) {
    if (const std::string reason = WhyLeftOut(file); !reason.empty()) {
      if (reason == "secret" || reason == "maybe_secret") LearnKeysOf(file, of_secret_files);
      SkipUnsent(file, reason, change);
      continue;
    }
    DecodeFile(encoding, file, change);
    file.key_places = PlacesOfCertainKeys(file);
    change.files.push_back(std::move(file));
  }
  MaskChange(std::move(of_secret_files), encoding, change);
}

}  // namespace decentd::review
