// The only changes to the text of a file before it is sent: its encoding, and marks for its keys.
#include <algorithm>
#include <utility>

#include "crypto/digest.h"
#include "node/documents/decoder.h"
#include "node/text/encoding.h"
#include "node/text/text.h"
#include "tools/decentctl/commands/review/change.h"
#include "tools/decentctl/commands/review/source_keys.h"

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

// ISO-2022 is valid UTF-8 too.
bool NeedsDecoding(std::string_view bytes) {
  return !IsValidUtf8(bytes) || ContainsAny(bytes, {"\x1B$"});
}

// Converts the lines of one side. A change can convert the file, so each side has its own encoding.
// `bytes`: of the lines with `mark`, and of the context.
absl::Status DecodeSide(const std::string& bytes, char mark, const std::string& encoding,
                        ChangedFile& file, Change& change) {
  const std::string replaced = mark == '+' ? " +" : "-";
  if (!NeedsDecoding(TextOfLines(file, replaced))) return absl::OkStatus();
  absl::StatusOr<Document> read = DecodeText(bytes, encoding);
  if (absl::IsInvalidArgument(read.status())) {
    return InvalidArgument(file.path, " ", read.status().message());
  }
  if (read.ok() && std::ranges::count(read->content, '\n') != std::ranges::count(bytes, '\n')) {
    read = absl::OutOfRangeError("has other lines in this encoding; save it as UTF-8");
  }
  if (!read.ok()) {
    if (mark == '+' && NeedsDecoding(TextOfLines(file, "+"))) {
      change.skipped.push_back({file.path, "partly_read"});
    }
    change.notes.push_back(Concat(file.path, " ", read.status().message(), kAdviseEncoding));
    return absl::OkStatus();
  }
  for (const DocumentWarning& warning : read->warnings) {
    if (mark == '+') change.notes.push_back(Concat(file.path, " ", warning.message));
  }
  std::string_view rest = read->content;
  for (DiffLine& line : file.lines) {
    if (line.mark != ' ' && line.mark != mark) continue;
    const std::string_view text = TakeLine(rest);
    if (replaced.find(line.mark) != replaced.npos) line.text = text;
  }
  return absl::OkStatus();
}

absl::Status DecodeFile(const std::string& encoding, ChangedFile& file, Change& change) {
  for (std::string& line : file.header) {
    if (!IsValidUtf8(line)) line = OneLine(line, line.size());
  }
  if (!NeedsDecoding(TextOfLines(file, " +-@"))) return absl::OkStatus();
  absl::Status status = DecodeSide(TextOfLines(file, " -"), '-', encoding, file, change);
  status.Update(DecodeSide(TextOfLines(file, " +"), '+', encoding, file, change));
  for (DiffLine& line : file.lines) {
    if (!IsValidUtf8(line.text)) line.text = line.mark == '@' ? "" : FromWindows1252(line.text);
  }
  return status;
}

void MaskFile(ChangedFile& file) {
  const bool is_excerpt = IsExcerpt(file);
  file.version =
      Sha256(file.deleted ? "-" + TextOfLines(file, "-") : "+" + TextOfLines(file, " +")).Hex();
  const std::string text = TextOfLines(file, " +-@");
  const std::string masked = WithoutKeys(text, key_forms::LiteralKeys(text, is_excerpt));
  if (masked == text) return;
  const std::string for_ids = WithoutKeys(text, key_forms::TokenKeys(text, is_excerpt));
  std::string_view rest = masked, rest_for_ids = for_ids;
  std::string originals;
  for (size_t i = 0; i < file.lines.size(); ++i) {
    std::string& line = file.lines[i].text;
    const std::string_view sent = TakeLine(rest), for_id = TakeLine(rest_for_ids);
    if (for_id != line) originals += line;
    if (for_id != sent) file.lines_for_ids[i] = for_id;
    line = sent;
  }
  file.has_marks = true;
  if (!originals.empty()) file.masked = Sha256(originals).Hex();
}

std::string SendableBackground(const std::string& bytes) {
  const absl::StatusOr<Document> read = DecodeText(bytes);
  const std::string text = read.ok() ? read->content : FromWindows1252(bytes);
  return WithoutKeys(text, key_forms::LiteralKeys(text));
}

}  // namespace

absl::Status MakeSendable(Change& change, const std::string& encoding) {
  std::set<std::string> with_keys;
  for (ChangedFile& file : std::exchange(change.files, {})) {
    if (const std::string reason = WhyLeftOut(file); !reason.empty()) {
      const bool hides_key = reason == "data" && !AddedKeys(file).empty();
      if (hides_key) change.notes.push_back(NoteOfAddedKey(file.path));
      change.skipped.push_back({file.path, hides_key ? "not_read" : reason});
      continue;
    }
    if (absl::Status decoded = DecodeFile(encoding, file, change); !decoded.ok()) return decoded;
    MaskFile(file);
    if (file.has_marks) with_keys.insert(file.path);
    change.files.push_back(std::move(file));
  }
  if (!with_keys.empty()) change.notes.push_back("Keys are masked in: " + Join(with_keys, ", "));
  change.messages = SendableBackground(change.messages);
  for (auto& [folder, text] : change.rules) text = SendableBackground(text);
  return absl::OkStatus();
}

}  // namespace decentd::review
